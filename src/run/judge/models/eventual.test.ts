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

/** Makes the three nodes converge after `wait` seconds. Polling rounds are 200 ms apart. */
function agreeingAfter(wait: number): FakeBehaviour {
  let left = (wait / 0.2) * 3;
  return { peek: (node) => ({ ok: true, value: left-- > 0 && node === 'n3' ? 1 : 2 }) };
}

test('waits as long as the claim allows, and no longer', async () => {
  const late = agreeingAfter(60);
  expect((await reportOf(late, true, { convergesWithin: () => seconds(90) })).outcome.exitCode).toBe(0);
  expect((await reportOf(agreeingAfter(60))).outcome.exitCode).toBe(1);
  expect((await reportOf(agreeingAfter(120), true, { convergesWithin: () => seconds(90) })).outcome.exitCode).toBe(1);
});

test('keeps waiting while a node makes progress, and is unknown if the node never catches up', async () => {
  const agreeing = ({ wait, end }: { wait: number; end: number }): FakeBehaviour => {
    let rounds = 0;
    // Advance to another written value only every five seconds, so that the values do not run out.
    const held = (): number => (++rounds * 0.2 < wait ? 3 + Math.floor((rounds * 0.2) / 5) : end);
    return { peek: (node) => ({ ok: true, value: node === 'n3' ? held() : 2 }) };
  };
  expect((await reportOf(agreeing({ wait: 60, end: 2 }))).outcome.exitCode).toBe(0);
  for (let wait = 41; wait <= 51; wait += 2)
    expect((await reportOf(agreeing({ wait, end: 1 }))).outcome.exitCode).toBe(1);
  const { outcome, models } = await reportOf(agreeing({ wait: 1e6, end: 2 }));
  expect(outcome).toMatchObject({ kind: 'unknown', exitCode: 2 });
  expect(models.find(({ model }) => model === 'eventual')?.summary).toContain(
    'replica n3 was still catching up at the last read',
  );
});

test('does not count the time during which the harness was suspended', async () => {
  const standstill = { from: instant(8e9), to: instant(68e9) };
  expect((await reportOf({ ...agreeingAfter(10), stall: standstill })).outcome.exitCode).toBe(0);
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

test('is not enforced if the claim allows more time than the harness waits', async () => {
  const { outcome, models } = await reportOf(agreeingAfter(1e6), true, { convergesWithin: () => seconds(4800) });
  expect(outcome).toMatchObject({ kind: 'inconclusive', exitCode: 2 });
  expect(models.find(({ model }) => model === 'eventual')).toMatchObject({
    judged: false,
    summary:
      'the 3 nodes agree on 0 of 1 key; not enforced, because these options allow replicas 4800 s to converge, ' +
      'which is longer than the harness waits',
  });
  const soon = await reportOf({}, true, { convergesWithin: () => seconds(4800) });
  expect(soon.outcome.exitCode).toBe(0);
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
