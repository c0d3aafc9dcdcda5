import { expect, it } from 'vitest';
import { instant, seconds } from '../../core/time.ts';
import { type RunPlan, type Test, scriptIn } from '../../run/plan/plan.ts';
import { faultsIn } from '../../run/plan/script.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, heal, inject, kill, scriptOf } from '../../run/testing/scripts.ts';
import { shrinkSimulation } from './shrink-simulation.ts';
import type { TrialRunner } from '../trials/candidate.ts';
import { listFailures } from '../../run/facts/failure-identity.ts';
import { matches } from '../../report/failure-id.ts';

const ms = 1e6;

const recorded = scriptOf({
  actions: [call(2000 * ms, 'write', 1), inject(3000 * ms, 1, kill('n1')), heal(4000 * ms, 1), call(9000 * ms, 'read')],
  end: { at: instant(9100 * ms) },
});

const identify = (anomaly?: string, rule?: string) =>
  listFailures({
    models: [{ model: 'linearizable', judged: true, valid: false }],
    findings: [],
    incidents: [{ promised: true, models: ['linearizable'], anomaly, warning: rule && { kind: rule } }],
  } as never)[0]!;

/** Shrinks a run that fails whenever it has a call, with an anomaly that depends on the number of calls. */
async function shrink(
  kind: 'protocol' | 'store',
  anomalies: readonly string[] = [],
  rules: readonly (string | undefined)[] = [],
) {
  const test = fakeTest();
  const plans: RunPlan[] = [];
  const runner: TrialRunner = async ({ plan, failure }) => {
    plans.push(plan);
    const script = scriptIn(plan) ?? recorded;
    const calls = script.actions.flatMap(({ type }) => (type === 'call' ? ['effect' as const] : []));
    const failed = {
      script,
      flatScript: null,
      trace: '',
      visibleAt: null,
      calls,
      unconfirmed: [],
      roles: [],
      scenarios: [],
      found: identify(anomalies[calls.length - 1], rules[calls.length - 1]),
    };
    return { steps: 1, work: 1, failed: calls.length > 0 && matches(failed.found, failure, 'harm') ? failed : null };
  };
  const result = await shrinkSimulation({
    test: { ...test, system: { ...test.system, kind } as Test['system'] },
    failure: identify(anomalies.at(-1)),
    from: null,
    runners: [runner],
    budget: { work: Infinity, timeUsed: () => 0 },
  });
  return { plans, shrunk: result?.shrunk };
}

it.each([
  ['protocol', true],
  ['store', false],
] as const)('whether a %s is tried with fewer nodes or less time to start is %s', async (kind, isTried) => {
  const { plans } = await shrink(kind);
  expect({
    fewerNodes: plans.some(({ nodes }) => nodes.length < fakeTest().plan.nodes.length),
    earlierStart: plans.some((plan) => (scriptIn(plan)?.actions[0]?.at ?? Infinity) < 2000 * ms),
  }).toEqual({ fewerNodes: isTried, earlierStart: isTried });
});

it('does not shrink a lost update to a read of a value never written', async () => {
  const { shrunk } = await shrink('protocol', ['read of a value never written', 'lost update']);
  expect([shrunk?.after.operations, shrunk?.anomaly]).toEqual([2, undefined]);
});

it('does not shrink a lost write to a stale read', async () => {
  const { shrunk } = await shrink('protocol', ['stale read', 'lost write']);
  expect([shrunk?.after.operations, shrunk?.anomaly]).toEqual([2, undefined]);
});

it('records both names if a stale read turns out to be a lost write', async () => {
  const { shrunk } = await shrink('protocol', ['lost write', 'stale read']);
  expect([shrunk?.after.operations, shrunk?.anomaly]).toEqual([1, { before: 'stale read', after: 'lost write' }]);
});

it.each([
  [undefined, 2],
  ['replaced-commit', 2],
  ['minority-commit', 1],
  ['double-vote', 1],
] as const)('keeps a broken rule if the smaller run has the rule %s', async (rule, operations) => {
  const { shrunk } = await shrink('protocol', [], [rule, 'minority-commit']);
  expect(shrunk?.after.operations).toBe(operations);
});

/** Shrinks a store's run of eight scenarios. Each has one fault, and a script fails only with all of its faults. */
async function shrinkFailovers(short: { readonly rule: string | undefined; readonly isRepeatable: boolean }) {
  const test = fakeTest();
  const all = Array.from({ length: 8 }, (_, index) => ({
    name: String(index),
    startedAt: instant(index),
    draws: {},
    stalls: [],
  }));
  const runner: TrialRunner = async ({ plan, failure }) => {
    const scenarios = plan.pattern.kind === 'failovers' ? (plan.pattern.scenarios ?? all) : [];
    // The cluster of a short run is ready sooner.
    const readyAt = (scenarios === all ? 2000 : 1000) * ms;
    const actions = scenarios.map((_, id) => inject(readyAt + id, id, kill('n1')));
    const script = scriptIn(plan) ?? scriptOf({ seed: plan.seed, actions, end: { at: instant(3000 * ms) } });
    const isShort = script.seed !== test.plan.seed;
    const fails =
      faultsIn(script).length === (isShort ? 1 : 8) && (short.isRepeatable || !isShort || scenarios.length > 0);
    const details = {
      flatScript: null,
      trace: '',
      visibleAt: null,
      calls: [],
      unconfirmed: [],
      roles: [],
    };
    const found = identify(undefined, isShort ? short.rule : 'minority-commit');
    const recurs = fails && matches(found, failure, 'harm');
    return { steps: 1, work: 1, failed: recurs ? { ...details, script, scenarios, found } : null };
  };
  const result = await shrinkSimulation({
    test: {
      ...test,
      plan: { ...test.plan, pattern: { kind: 'failovers', pace: seconds(1) } },
      system: { ...test.system, kind: 'store' } as Test['system'],
    },
    failure: { kind: 'violation', claim: 'linearizable' },
    from: null,
    runners: [runner],
    budget: { work: 300, timeUsed: () => 0 },
  });
  return [result?.shrunk?.before.faults, result?.shrunk?.after.faults];
}

it.each([
  ['replaces the original', { rule: 'minority-commit', isRepeatable: true }, 1],
  ['is dropped if its script passes', { rule: 'minority-commit', isRepeatable: false }, 8],
  ['is dropped if it lacks the broken rule', { rule: undefined, isRepeatable: true }, 8],
] as const)('a run with fewer scenarios %s', async (_, short, faults) => {
  expect(await shrinkFailovers(short)).toEqual([8, faults]);
});
