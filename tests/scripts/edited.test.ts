/** Scripts that were written or edited by hand, played against correct systems. */
import { expect, it } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import { instant, milliseconds, seconds } from '../../src/core/time.ts';
import type { PlanRequest } from '../../src/run/plan/expand.ts';
import { type Script, type ScriptedDisturbance, callsIn } from '../../src/run/plan/script.ts';
import { call, inject, kill, scriptOf } from '../../src/run/testing/scripts.ts';
import { type ObservedRun, observeRun, planTest, scriptedTest } from './runs.ts';

const start = seconds(2);
const end = { at: instant(seconds(3)) };

const play = async (fields: Partial<Script>, request: Partial<PlanRequest> = {}): Promise<ObservedRun> =>
  await observeRun(
    scriptedTest(planTest({ system: 'raft', nodeCount: 3, seed: 1, ...request }), scriptOf({ end, ...fields })),
  );

it('a call waits for its client, even beyond the end of the main phase', async () => {
  const actions = [call(end.at, 'write', 1), call(end.at, 'write', 2), call(end.at, 'read')];
  const { report, operations } = await play({ actions });
  expect(operations.map((event) => (JSON.parse(event) as unknown[]).slice(2).join(' '))).toEqual([
    'invoke write k1 1',
    'ok write k1 1',
    'invoke write k1 2',
    'ok write k1 2',
    'invoke read k1 ',
    'ok read k1 2',
  ]);
  expect(report.outcome.kind).toBe('valid');
});

it('calls that still wait for their client are dropped when a liveness phase ends', async () => {
  // Each read takes 60 ms. The phase requires nothing, so it ends after less than 2 s.
  const ending = { kind: 'liveness', healthy: nodeNames(3), required: [], faults: [] } as const;
  const actions = Array.from({ length: 50 }, () => call(end.at + 1, 'read'));
  const { recorder } = await play({ actions, ending }, { network: { delay: '30-30' } });
  expect(callsIn(recorder.script()).length).toBeLessThan(35);
});

it('a system whose votes are all lost after the main phase is not reported as stalled', async () => {
  const nodes = nodeNames(3);
  const fields = {
    actions: [call(start, 'write', 1), inject(seconds(2.5), 1, kill(...nodes))],
    ending: { kind: 'recover' },
  } as const;
  const disturbances = Array.from({ length: 600 }, (_, index) => end.at + index * milliseconds(100)).flatMap((at) =>
    nodes.flatMap((from) => nodes.map((to): ScriptedDisturbance => ({ kind: 'lost', from, to, type: 'pre-vote', at }))),
  );
  const { report } = await play({ ...fields, disturbances });
  expect([report.outcome.kind, ...report.outcome.reasons]).toMatchInlineSnapshot(`
    [
      "valid",
      "The cluster did not recover in time: term 1 has no leader.",
      "The final reads did not finish in time.",
      "A lack of progress is no finding in this run, because the script loses or delays too many messages after its main phase.",
    ]
  `);
});
