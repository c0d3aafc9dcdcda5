/** Builds histories of the workload `commands` from a few steps, and judges them. */
import type { Operation } from 'knossos-ts';
import { judgeCommands } from '../commands/verdict.ts';

export const second = 1e9;
const support = {
  syntax: { generator: () => () => null },
  unguardedGenerator: () => () => null,
  isService: false,
  hasPosition: true,
  hasAtomicCommands: true,
  hasVerify: true,
  hasOwnScript: false,
  mayDiffer: {},
  readFile: () => ({ commands: [], skipped: [] }),
};
export const difference = { object: 'a', type: 'list', facet: 'items', values: ['[1]', '[2]'] };

export const command = (output: unknown = 'accepted', more = {}) => ({
  f: 'runCommand',
  input: 'push a 1',
  output,
  ...more,
});
export const rejected = (isAtomic: boolean) => command({ rejected: 'no', isAtomic });
export const internal = command({ rejected: 'page 7 of "t" is corrupt', isAtomic: false, isInternal: true });
export const timedOut = command(null, { type: 'info' });
export const stop = (more = {}) => ({ fault: { label: 'stop n1', nemesis: 'stop', restarted: ['n1'], ...more } });
export const stopAll = stop({ restarted: ['n1', 'n2'] });

export function dump(items: string, more = {}) {
  const point = {
    end: 'agreed',
    nodes: ['n1', 'n2'],
    abstained: [],
    absent: [],
    groups: 1,
    differences: [],
    changes: [],
  };
  return { f: 'readDump', input: {}, output: { ...point, digests: { a: { type: '"list"', items } }, ...more } };
}

export const changed = dump('[2]', { changes: [difference] });

export type Step = Partial<Record<'output' | 'fault', unknown> & { f: string; type: string; seconds: number }>;

/** Builds a history in which one command, dump or fault starts every 100 seconds, and returns its verdict. */
export function judge(steps: readonly Step[], context = {}, hooks = {}) {
  const timed = steps.map((step, index) => ({ ...step, index, at: 100 * index * second }));
  const operations = timed
    .filter(({ fault }) => fault === undefined)
    .map(({ index, at, output, ...step }) => ({
      id: index,
      process: 0,
      key: null,
      type: 'ok',
      node: 'n1',
      called: 2 * index,
      returned: step.type === 'info' ? Infinity : 2 * index + 1,
      invokedAt: at,
      completedAt: at + (step.seconds ?? 1) * second,
      output: step.f === 'readDump' ? { since: at, ...(output as object) } : output,
      ...step,
    }));
  const faults = timed
    .filter(({ fault }) => fault !== undefined)
    .map(({ at, fault }) => ({
      variant: '',
      nodes: ['n1'],
      begunAt: at,
      healingAt: at + second,
      endedAt: at + 2 * second,
      isCovered: true,
      mayDelay: false,
      ...(fault as object),
    }));
  const run = {
    nodes: ['n1', 'n2'],
    faults,
    options: {},
    mayStayDown: () => false,
    crashedAt: Infinity,
    isScript: true,
    timeout: 15 * second,
  };
  return judgeCommands(
    { ...support, syntax: { ...support.syntax, ...hooks } },
    operations as Operation[],
    { ...run, ...context } as never,
  );
}

export const start = [dump('[]'), command(), dump('[1]')];
export const diverged = { differences: [{ ...difference, nodes: ['n1', 'n2'] }] };
