/**
 * Tests coverage requirements with whole runs on a fake cluster. Runs that tested too little must not pass; similar
 * runs that tested enough must.
 */
import { describe, expect, it } from 'vitest';
import { type NodeId, nodeId, nodeNames } from '../core/ids.ts';
import { type Instant, instant, seconds } from '../core/time.ts';
import type { Fault } from '../environments/faults.ts';
import { finalReads } from '../generators/final-reads.ts';
import { between } from '../nemesis/grudge.ts';
import type { PlanRequest } from './plan/expand.ts';
import type { PlannedSchedule } from './plan/plan.ts';
import { run } from './run.ts';
import { marksOf } from './history/marks.ts';
import { type FakeBehaviour, fakeEnvironment } from './testing/fake-cluster.ts';
import { fakeTest } from './testing/fake-test.ts';

async function runFake(behaviour: FakeBehaviour, request: Partial<PlanRequest>) {
  const test = fakeTest(request);
  const workload = { ...test.workload, final: () => finalReads({ newest: 1, sample: 0, repeats: 10 }) };
  const { report, history } = await run({
    test: { ...test, workload: { ...workload, generator: (plan) => onKey(test.workload.generator(plan)) } },
    environment: fakeEnvironment(behaviour),
    resultsFolder: null,
    version: '9.9.9',
    program: 'harness',
    limits: { milliseconds: 10_000, bytes: 2 ** 28, workers: 0 },
    signal: new AbortController().signal,
  });
  const marks = marksOf(history);
  const markTimes = (name: string) =>
    marks.flatMap(({ at, mark }) => (mark.mark === name ? Math.round(at / 1e8) / 10 : []));
  return { report, verdict: [report.outcome.kind, ...report.outcome.reasons], timesOf: markTimes };
}

type Generator = ReturnType<typeof finalReads>;

/** Moves every call to key k1, because final reads look for keys named k1, k2 and so on. */
const onKey = (inner: Generator): Generator => ({
  next(context) {
    const step = inner.next(context);
    return step.kind === 'call' ? { ...step, call: { ...step.call, key: 'k1' }, rest: onKey(step.rest) } : step;
  },
});

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];
const sides = (...groups: NodeId[][]): Fault => ({ kind: 'partition', cut: between(groups) });
const cutOffN3 = sides([n1, n2], [n3]);

const makeSchedule = (fault: Fault, ...times: (readonly [number, number])[]): PlannedSchedule => ({
  file: 'faults.json',
  timesFrom: 'main-phase',
  faults: times.map(([at, until]) => ({
    nemesis: 'cut',
    variant: 'scheduled',
    targets: 'n3',
    nodes: [n3],
    fault,
    at: instant(seconds(at)),
    until: instant(seconds(until)),
  })),
});

describe('a schedule', () => {
  const slowStart: FakeBehaviour = {
    inspect: (_node, now) =>
      now < seconds(6) ? { ok: false, error: 'starting' } : { ok: true, value: { role: 'node' } },
  };

  it('counts from the start of the main phase', async () => {
    const { verdict, timesOf } = await runFake(slowStart, { schedule: makeSchedule(cutOffN3, [1, 3]) });
    expect([verdict, timesOf('begin'), timesOf('end')]).toEqual([['valid'], [7], [9]]);
  });

  it('counts from the start of the run without timesFrom, and is inconclusive if setup overlaps most of a fault', async () => {
    const schedule = { ...makeSchedule(cutOffN3, [1, 3], [7, 9]), timesFrom: undefined };
    const { verdict, timesOf } = await runFake(slowStart, { schedule });
    expect(timesOf('end')).toEqual([6, 9]);
    expect(verdict).toMatchInlineSnapshot(`
      [
        "inconclusive",
        "Setup took 6.02 s, which cut 1 of the 2 faults in faults.json to less than half their length. Add "timesFrom": "main-phase" to the file, so that its times count from the end of setup.",
      ]
    `);
  });

  it('keeps a fault active past the time limit, until its scheduled end', async () => {
    const { verdict, timesOf } = await runFake({}, { timeLimit: 5, schedule: makeSchedule(cutOffN3, [4, 8]) });
    expect([verdict, timesOf('end')]).toEqual([['valid'], [8]]);
  });

  it('is inconclusive if a fault starts after the time limit', async () => {
    const { verdict } = await runFake({}, { timeLimit: 5, schedule: makeSchedule(cutOffN3, [1, 2], [6, 7.5]) });
    expect(verdict).toMatchInlineSnapshot(`
      [
        "inconclusive",
        "Only 1 of the 2 faults in faults.json were injected. The schedule needs an uninterrupted run with --time-limit 8.",
      ]
    `);
  });

  it.each<[string, readonly [number, number], string]>([
    ['starts after the time limit', [6, 7], 'None of the faults in faults.json was injected.'],
    ['fills the whole run', [0, 5], 'Leave a gap without faults in the schedule, or raise --time-limit.'],
  ])('gets no advice about --nemesis-interval if it %s', async (_case, times, advice) => {
    const { report } = await runFake({}, { timeLimit: 5, schedule: makeSchedule(cutOffN3, times) });
    const texts = report.coverage.map(({ text }) => text).join('\n');
    expect(texts).toContain(advice);
    expect(texts).not.toContain('--nemesis-interval');
  });
});

describe('a run in which no operation succeeds during faults', () => {
  const refuses: FakeBehaviour['refuses'] = (_node, _now, active) => active.length > 0;
  const during = async (fault: Fault, length: number, more: FakeBehaviour = {}) => {
    const request = { timeLimit: 10, operationTimeout: 1, schedule: makeSchedule(fault, [3, 3 + length]) };
    return (await runFake({ refuses, ...more }, request)).verdict.filter((text) => !text.startsWith('Failover'));
  };
  const remark =
    'No operation succeeded during any fault, so only recovery was tested. If the system should stay available during faults, make the faults longer.';

  it('is inconclusive if a connected majority had a leader for two operation timeouts', async () => {
    expect(await during(cutOffN3, 3)).toMatchInlineSnapshot(`
      [
        "inconclusive",
        "No operation succeeded during any fault, although n1 led a connected majority for at least 2 s. Clients may give up before they find the leader: raise --attempt-timeout, or check how they fail over.",
      ]
    `);
  });

  it.each<[string, Fault, number, FakeBehaviour]>([
    ['the fault is short', cutOffN3, 1.5, {}],
    ['no majority is left', sides([n1], [n2], [n3]), 3, {}],
    ['the leader is in the minority', sides([n1], [n2, n3]), 3, {}],
    ['the system has no leader', cutOffN3, 3, { inspect: () => ({ ok: true, value: { role: 'replica' } }) }],
  ])('passes with a remark if %s', async (_case, fault, length, more) => {
    expect(await during(fault, length, more)).toEqual(['valid', remark]);
  });
});

describe('final reads', () => {
  const downUntil = (end: number): FakeBehaviour => ({
    refuses: (node: NodeId, now: Instant) => node === nodeId('n2') && now > seconds(4.9) && now < seconds(end),
  });
  const recoveryNote = ({ report }: Awaited<ReturnType<typeof runFake>>) =>
    report.coverage.find(({ name }) => name === 'served after healing')?.text;

  it('are retried until the node responds, and failed attempts are ignored', async () => {
    const result = await runFake(downUntil(12), {});
    expect([result.verdict, recoveryNote(result)]).toMatchInlineSnapshot(`
      [
        [
          "valid",
        ],
        "3 of 3 final reads succeeded.",
      ]
    `);
  });

  it('make the run inconclusive if one of them never succeeds', async () => {
    expect((await runFake(downUntil(1000), {})).verdict).toMatchInlineSnapshot(`
      [
        "inconclusive",
        "n2 last answered a call at 1 s, and 40 calls to it failed with: refused",
      ]
    `);
  });

  it('wait until a cluster without terms has a leader again', async () => {
    const inspect: FakeBehaviour['inspect'] = (node, now) => ({
      ok: true,
      value: { role: node === n1 && (now < seconds(4) || now > seconds(9)) ? 'leader' : 'follower' },
    });
    const [, , , final] = (await runFake({ inspect }, {})).timesOf('phase');
    expect(final).toBeGreaterThan(9);
  });
});
