import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { CommandSyntax } from '../../src/core/store-commands.ts';
import type { RunContext } from '../../src/generators/workload.ts';
import { listSteps } from './steps.ts';

const run = { nodes: ['n1'], faults: [], options: {}, crashedAt: Infinity } as unknown as RunContext;
const syntax: CommandSyntax = { generator: () => () => null };

const command = (output: unknown, invokedAt: number): Operation =>
  ({ f: 'runCommand', type: 'ok', input: 'pop a', node: 'n1', output, invokedAt }) as Operation;

test('a long run without a script lists all of its commands', () => {
  const operations = Array.from({ length: 500 }, (_, index) => command('accepted', index));
  expect(listSteps(syntax, operations, run, undefined)).toEqual({ lines: operations.map(() => 'pop a') });
});

test('the hook script learns the broken rule, its error, and the reply to each command', () => {
  const offending = command({ rejected: 'corrupt', isAtomic: false, isInternal: true }, 2);
  const operations = [command('neutral', 0), command({ rejected: 'no', isAtomic: true }, 1), offending];
  const breach = { rule: 'internal', offending, node: 'n1', text: 'corrupt' } as const;
  const { script = '' } = listSteps({ ...syntax, script: JSON.stringify }, operations, run, breach);
  const step = { type: 'command', command: 'pop a', node: 'n1' };
  expect(JSON.parse(script)).toEqual({
    nodes: ['n1'],
    options: {},
    hasCrashed: false,
    rule: 'internal',
    error: 'corrupt',
    steps: [
      { ...step, reply: 'accepted', keepsDump: 'neutral' },
      { ...step, reply: 'rejected', keepsDump: 'rejected' },
      { ...step, isOffending: true },
    ],
  });
});
