/**
 * Tests the `eventual` claim in complete runs against a fake store whose responses are correct but whose nodes may
 * diverge.
 */
import { expect, test } from 'vitest';
import type { Json } from '../../../core/json.ts';
import { instant, seconds } from '../../../core/time.ts';
import type { Claim } from '../../../protocol/claim.ts';
import type { RunReport } from '../../../report/run-report.ts';
import type { Test } from '../../plan/plan.ts';
import { run } from '../../run.ts';
import { type FakeBehaviour, fakeEnvironment } from '../../testing/fake-cluster.ts';
import { fakeTest, ledger } from '../../testing/fake-test.ts';

const operations = ['read', 'write', 'cas'];

function eventualTest(peeks: boolean, more: Partial<Claim>): Test {
  const plain = fakeTest();
  const decides = [...plain.workload.decides, { model: 'eventual', dataModel: 'cas-register', operations } as const];
  return {
    ...plain,
    system: { ...ledger, claims: () => [{ model: 'eventual', operations, assumes: {}, live: () => [], ...more }] },
    workload: { ...plain.workload, decides, ...(peeks ? { peeks } : {}) },
  };
}

const never = new AbortController().signal;

const reportOf = async (
  behaviour: FakeBehaviour = {},
  peeks = true,
  more: Partial<Claim> = {},
  signal = never,
): Promise<RunReport> => {
  const finished = await run({
    test: eventualTest(peeks, more),
    environment: fakeEnvironment(behaviour),
    resultsFolder: null,
    version: '1',
    program: 'harness',
    limits: { milliseconds: 10_000, bytes: 2 ** 26, workers: 0 },
    signal,
  });
  return finished.report;
};

test('holds if the nodes agree on a written value', async () => {
  const { outcome, convergence } = await reportOf();
  expect(outcome).toMatchObject({
    exitCode: 0,
    headline: 'Ledger passed: the history satisfies eventual consistency.',
  });
  expect(convergence).toMatchObject({ valid: true, keys: 1, nodes: 3, agreed: 1, lost: 0 });
});

test('is violated if one node has a different value, and the message names that node', async () => {
  const { outcome, models } = await reportOf({
    peek: (node) => ({ ok: true, value: node === 'n3' ? 1 : 2 }),
  });
  expect(outcome).toMatchObject({ exitCode: 1, headline: 'Ledger violated eventual consistency: diverged replicas.' });
  expect(models.find(({ model }) => model === 'eventual')?.refutation?.sentence).toBe(
    'Replicas diverged on key k: n1 ended with 2 and n3 with 1.',
  );
});

test('is violated if the nodes agree on a value that was never written', async () => {
  const { outcome } = await reportOf({ peek: () => ({ ok: true, value: 'rubbish' }) });
  expect(outcome.exitCode).toBe(1);
});

test('is unknown if a node does not respond', async () => {
  const silent = await reportOf({
    peek: (node) => (node === 'n2' ? { ok: false, error: 'it is down' } : { ok: true, value: null }),
  });
  expect(silent.outcome).toMatchObject({ kind: 'unknown', exitCode: 2 });
});

/** Makes n1 and n2 hold 2. The value of n3 depends on the seconds that have passed since the first peek. */
function lagging(valueAfter: (waited: number) => number): FakeBehaviour {
  let start: number | undefined;
  return { peek: (node, now) => ({ ok: true, value: node === 'n3' ? valueAfter((now - (start ??= now)) / 1e9) : 2 }) };
}

const agreeingAfter = (wait: number): FakeBehaviour => lagging((waited) => (waited < wait ? 1 : 2));

test.each([undefined, 90, 4800])(
  'waits out a claimed bound of %s s, or else three minutes, and no longer',
  async (bound) => {
    const claim = bound === undefined ? {} : { convergesWithin: () => seconds(bound) };
    const wait = bound ?? 180;
    expect((await reportOf(agreeingAfter(wait - 0.1), true, claim)).outcome.exitCode).toBe(0);
    const { outcome } = await reportOf(agreeingAfter(wait + 1), true, claim);
    expect(outcome.exitCode).toBe(1);
    expect(outcome.reasons[0]).toMatch(new RegExp(`waited ${wait}(\\.\\d)? s .* --recovery-time`));
  },
);

test('stops waiting soon after the nodes agree', async () => {
  expect((await reportOf(agreeingAfter(60))).durations.run).toBeLessThan(75);
});

test('polls less often as the wait grows', async () => {
  const times: number[] = [];
  await reportOf(
    lagging((waited) => (times.push(waited), 1)),
    true,
    { convergesWithin: () => seconds(3000) },
  );
  expect(times.filter((waited) => waited > 300).length).toBeLessThan(40);
});

test('keeps waiting while a node makes progress, and is unknown if the node never catches up', async () => {
  // Advance to another written value only every ten seconds, so that the values do not run out.
  const agreeing = ({ wait, end }: { wait: number; end: number }): FakeBehaviour =>
    lagging((waited) => (waited < wait ? 3 + Math.floor(waited / 10) : end));
  expect((await reportOf(agreeing({ wait: 240, end: 2 }))).outcome.exitCode).toBe(0);
  for (let wait = 191; wait <= 231; wait += 8)
    expect((await reportOf(agreeing({ wait, end: 1 }))).outcome.exitCode).toBe(1);
  const { outcome, models } = await reportOf(agreeing({ wait: 1e6, end: 2 }));
  expect(outcome).toMatchObject({ kind: 'unknown', exitCode: 2 });
  expect(models.find(({ model }) => model === 'eventual')?.summary).toContain(
    'replica n3 was still catching up at the last read',
  );
});

test('does not count the time during which the harness was suspended', async () => {
  const standstill = { from: instant(8e9), to: instant(308e9) };
  expect((await reportOf({ ...agreeingAfter(400), stall: standstill })).outcome.exitCode).toBe(0);
  expect((await reportOf({ ...agreeingAfter(1e6), stall: standstill })).outcome.exitCode).toBe(1);
});

test('is violated by a node that keeps changing to values that were never written', async () => {
  let made = 1_000;
  const { outcome, models } = await reportOf({ peek: (node) => ({ ok: true, value: node === 'n3' ? made++ : 2 }) });
  expect(outcome.exitCode).toBe(1);
  expect(models.find(({ model }) => model === 'eventual')?.refutation?.sentence).toMatch(
    /^Replica n3 ended with (\d+) for key k, but no operation ever tried to write \1\.$/,
  );
});

test('is unknown if the run is cut short during divergence, but still violated by a value that was never written', async () => {
  const cut = async (valueOf: (node: string) => Json): Promise<number> => {
    const abort = new AbortController();
    const peek: FakeBehaviour['peek'] = (node) => {
      abort.abort();
      return { ok: true, value: valueOf(node) };
    };
    return (await reportOf({ peek }, true, {}, abort.signal)).outcome.exitCode;
  };
  expect(await cut((node) => (node === 'n3' ? 1 : 2))).toBe(2);
  expect(await cut(() => 'rubbish')).toBe(1);
});

test('diverged replicas are an incident even if no claim forbids them', async () => {
  const { report } = await run({
    test: fakeTest(),
    environment: fakeEnvironment({ peek: (node) => ({ ok: true, value: node === 'n3' ? 1 : 2 }) }),
    resultsFolder: null,
    version: '1',
    program: 'harness',
    limits: { milliseconds: 10_000, bytes: 2 ** 26, workers: 0 },
    signal: never,
  });
  expect([report.outcome.exitCode, report.incidents]).toMatchObject([
    0,
    [{ sentence: 'Replicas diverged on key k: n1 ended with 2 and n3 with 1.', promised: false }],
  ]);
});

test('a set is judged by its final reads, without a long wait, if peek cannot read it', async () => {
  const plain = eventualTest(false, {});
  const { report, history } = await run({
    test: { ...plain, workload: { ...plain.workload, settlement: () => ({ valid: true, summary: '' }) } },
    environment: fakeEnvironment({ peek: () => ({ ok: false, error: 'wrong type' }) }),
    resultsFolder: null,
    version: '1',
    program: 'harness',
    limits: { milliseconds: 10_000, bytes: 2 ** 26, workers: 0 },
    signal: never,
  });
  expect(report.outcome.exitCode).toBe(0);
  expect(report.durations.run).toBeLessThan(10);
  expect(history.map(({ value }) => value)).toContainEqual({ mark: 'phase', phase: 'final', bound: 180e9 });
});
