/** Tests what whole runs on a fake cluster excuse, and what `--fail-on` makes of that. */
import { describe, expect, it } from 'vitest';
import type { FailOn } from '../report/notices.ts';
import { run } from './run.ts';
import { type FakeBehaviour, fakeEnvironment } from './testing/fake-cluster.ts';
import { fakeTest } from './testing/fake-test.ts';

async function runFake(behaviour: FakeBehaviour, failOn?: readonly FailOn[]) {
  const { report } = await run({
    test: fakeTest({ timeLimit: 5, failOn }),
    environment: fakeEnvironment(behaviour),
    resultsFolder: null,
    version: '9.9.9',
    program: 'harness',
    limits: { milliseconds: 10_000, bytes: 2 ** 28, workers: 0 },
    signal: new AbortController().signal,
  });
  return report;
}

describe('two leaders in one term', () => {
  const behaviour: FakeBehaviour = {
    inspect: (node, now) => ({
      ok: true,
      value: { role: node === (now < 2e9 ? 'n1' : 'n2') ? 'leader' : 'follower', term: 1 },
    }),
  };
  const text = expect.stringMatching(/^n1 and n2 both led term 1\./);

  it.each([undefined, ['crash', 'down'] as const])('are excused with --fail-on %s', async (failOn) => {
    const { findings, excuses } = await runFake(behaviour, failOn);
    expect([findings, excuses]).toEqual([[], [{ kind: 'status', rule: 'multiple-leaders', text }]]);
  });

  it('fail the run with --fail-on status, which the command that repeats it keeps', async () => {
    const { outcome, excuses, command } = await runFake(behaviour, ['status']);
    expect([outcome.kind, outcome.reasons[0], excuses]).toEqual(['finding', text, undefined]);
    expect(command).toContain(' --fail-on status ');
  });
});

it('replicas that differ are excused, with a note that suggests declaring converges', async () => {
  const difference = { keys: ['a', 'b'], nodes: ['n3'] };
  const text = 'n3 still differed on 2 keys, such as a, 2 s after the last operation.';
  expect(
    await runFake({ finalObservations: [{ kind: 'differing-replicas', ...difference, waited: 2e9 }] }),
  ).toMatchObject({
    differingReplicas: difference,
    excuses: [{ kind: 'differing-replicas', text }],
    outcome: { kind: 'valid', reasons: [`${text} If the replicas must converge, declare converges: true.`] },
  });
});
