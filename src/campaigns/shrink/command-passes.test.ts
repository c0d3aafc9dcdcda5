import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { instant } from '../../core/time.ts';
import type { Script } from '../../run/plan/script.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, heal, inject, kill, scriptOf } from '../../run/testing/scripts.ts';
import type { FailedTrial, TrialRunner } from '../trials/candidate.ts';
import { commandPasses } from './command-passes.ts';
import { type Problem, Search, Trials } from './search.ts';

const second = 1e9;

/** A round takes 100 s. Its kill follows its quiet point within a millisecond. */
const round = (number: number, command: string) => {
  const start = 100 * number * second;
  return [
    call(start, 'runCommand', command),
    call(start + second, 'readDump'),
    inject(start + 1.001 * second, number, kill('n1')),
    heal(start + 2 * second, number),
    call(start + 3 * second, 'readDump'),
  ];
};

const listSteps = ({ actions }: Script) =>
  actions.map((one) => (one.type !== 'call' ? one.type : one.f === 'readDump' ? 'dump' : one.value));

/** The command `sort` must be followed by a dump, a kill and another dump. */
const fails = (script: Script): boolean => /sort.*dump.*inject.*dump/.test(JSON.stringify(listSteps(script)));

const toFailure = (script: Script, object?: string): FailedTrial => ({
  script,
  flatScript: null,
  trace: '',
  visibleAt: script.end.at,
  calls: script.actions.flatMap(({ type }) => (type === 'call' ? 'effect' : [])),
  unconfirmed: [],
  found: { kind: 'finding', finding: 'liveness' },
  object,
  scenarios: [],
  roles: [],
});

async function shrink(object?: string): Promise<{ script: Script; tried: Script[] }> {
  const script = scriptOf({
    actions: [call(second, 'readDump'), ...round(1, 'push'), ...round(2, 'sort'), ...round(3, 'pop')],
    end: { at: instant(304 * second) },
  });
  const tried: Script[] = [];
  const runner: TrialRunner = async ({ plan: { pattern } }) => {
    if (pattern.kind !== 'script') throw new Error('A trial must play a script');
    tried.push(pattern.script);
    return { steps: 1, work: 1, failed: fails(pattern.script) ? toFailure(pattern.script, object) : null };
  };
  const problem: Problem = {
    plan: fakeTest().plan,
    failure: { kind: 'violation', claim: 'linearizable' },
    allows: () => true,
    trials: new Trials([runner], { work: Infinity, timeUsed: () => 0 }),
    pace: second,
    isSlow: true,
    onChange: () => {},
  };
  const candidate = { nodes: [nodeId('n1')], concurrency: 1, script };
  const search = new Search(problem, candidate, { failed: toFailure(script, object), steps: 1 });
  for (const pass of commandPasses({ generator: () => () => null }).coarse) await pass(search);
  return { script: search.best.script, tried };
}

it('the coarse passes leave only the steps that the failure needs', async () => {
  expect(listSteps((await shrink()).script)).toEqual(['dump', 'sort', 'dump', 'inject', 'heal', 'dump']);
});

it('the time of the removed steps is removed with them', async () => {
  const [, ...steps] = (await shrink()).script.actions;
  expect(steps.at(-1)!.at - steps[0]!.at).toBeLessThan(10 * second);
});

it('the last fault is tried alone, at a distance from the quiet point before it', async () => {
  const first = (await shrink()).tried.find((script) => listSteps(script).includes('inject'))!;
  expect(listSteps(first)).toEqual(['dump', 'push', 'sort', 'pop', 'dump', 'inject', 'heal', 'dump']);
  expect(first.actions[5]!.at - first.actions[4]!.at).toBeGreaterThan(0.4 * second);
});

it('the commands that name the differing object are tried before any fault is removed', async () => {
  const steps = (await shrink('sort')).tried.map(listSteps).find((one) => !one.includes('push'))!;
  expect(steps.filter((step) => step !== 'dump' && step !== 'heal')).toEqual(['inject', 'sort', 'inject', 'inject']);
});
