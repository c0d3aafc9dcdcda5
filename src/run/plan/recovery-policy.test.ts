import { expect, it } from 'vitest';
import { milliseconds, seconds } from '../../core/time.ts';
import type { Fault } from '../../environments/faults.ts';
import { readRecoveryFacts } from '../facts/recovery-facts.ts';
import { calmCluster } from '../testing/calm-cluster.ts';
import { fakeTest } from '../testing/fake-test.ts';
import type { Test } from './plan.ts';
import { type RecoveryFacts, type RecoveryCheck, ruleOn } from './recovery-policy.ts';

const base = fakeTest();

function protocol(recovery: number, network = {}): Test {
  const claims: Test['system']['claims'] = (...given) =>
    base.system.claims(...given).map((claim) => ({ ...claim, recoversWithin: seconds(recovery) }));
  return { ...base, system: { ...base.system, claims }, plan: { ...base.plan, network } };
}

const store = (fields = {}, plan = {}) =>
  ({
    ...base,
    system: { ...base.system, kind: 'store', peek: () => {}, converges: true, anyMajorityServes: true, ...fields },
    plan: { ...base.plan, environment: 'sim', nemeses: ['partition'], stallTime: seconds(60), ...plan },
  }) as unknown as Test;

/** Returns the deadline of an enforced check in seconds, or else the mode and its reason. */
function rule(check: RecoveryCheck, test: Test, run: Partial<RecoveryFacts>) {
  const {
    mode,
    why,
    within = 0,
  } = ruleOn(check, test, { ...readRecoveryFacts(test, [], calmCluster), isLossy: false, ...run });
  return mode === 'enforced' ? within / 1e9 : `${mode}: ${why}`;
}

const after = (kind: string, trouble?: object) => ({ faults: [{ kind, nodes: ['n1'], trouble } as unknown as Fault] });

it.each<[string, Test, Partial<RecoveryFacts>, unknown, unknown]>([
  ['in simulation', protocol(9), {}, 9, 9],
  ['on a tolerable network', protocol(9, { loss: 0.05, slowest: milliseconds(300) }), {}, 9, 9],
  ['after a clock fault', protocol(9), after('clock'), 9, 9],
  ['on real nodes', protocol(9), { isRealTime: true }, 'noted: real-time', 'noted: real-time'],
  ['on a lossy network', protocol(9, { loss: 0.5 }), {}, 'noted: unreliable-network', 'noted: unreliable-network'],
  ['without a claim', base, {}, 'noted: unclaimed', 'noted: unclaimed'],
  ['that had the time to add a node back', protocol(10), { unhealed: 'membership' }, 'noted: unhealed', 10],
  ['that lacked that time', protocol(11), { unhealed: 'membership' }, 'noted: unhealed', 'noted: unhealed'],
  ['with an unhealed fault', protocol(10), { unhealed: 'other' }, 'noted: unhealed', 'noted: unhealed'],
])('rules on the readiness and the final reads of a protocol %s', (_, test, run, ...expected) => {
  expect([rule('readiness', test, run), rule('final-reads', test, run)]).toEqual(expected);
});

it.each<[string, Test, Partial<RecoveryFacts>, unknown[]]>([
  ['after a kill', store(), after('kill'), [60, 60, 180, 120]],
  ['after a slow disk', store(), after('disk', { type: 'slow' }), [60, 60, 180, 120]],
  ['after a crash at a disk call', store(), after('disk', { type: 'call', effect: 'power' }), [60, 60, 180, 120]],
  ['that recovers slowly', store(), { usualRecovery: seconds(50) }, [60, 60, 180, 200]],
  [
    'after a full disk',
    store(),
    after('disk', { type: 'full' }),
    ['skipped: disk-error', 'skipped: disk-error', 'noted: disk-error', 120],
  ],
  ['after a clock fault', store(), after('clock'), [60, 60, 180, 'skipped: clock']],
  [
    'after a finding',
    store(),
    { hasFindings: true },
    ['skipped: finding', 'skipped: finding', 'noted: finding', 'skipped: finding'],
  ],
  [
    'that may need a repair',
    store({ mayNeedRepair: true }),
    after('kill'),
    [60, 'skipped: crash', 'noted: crash', 120],
  ],
  [
    'that survives no crash',
    store({ survives: () => 'nothing' }),
    after('kill'),
    [60, 'skipped: crash', 'noted: crash', 'skipped: data-loss'],
  ],
  ['without partitions', store({}, { nemeses: ['kill'] }), {}, [60, 'skipped: no-partition', 180, 120]],
  ['without peek', store({ peek: undefined }), {}, [60, 60, 'skipped: no-peek', 120]],
  [
    'without declarations',
    store({ converges: false, anyMajorityServes: false }),
    { hasChangedLeader: true },
    [60, 'noted: undeclared', 'noted: undeclared', 120],
  ],
  [
    'without a recovery time',
    store({}, { stallTime: undefined }),
    {},
    ['noted: unclaimed', 'skipped: no-recovery-time', 'noted: no-recovery-time', 120],
  ],
])('rules on the progress, tour, convergence and durability of a store %s', (_, test, run, expected) => {
  const checks = ['progress', 'tour', 'convergence', 'durability'] as const;
  expect(checks.map((check) => rule(check, test, run))).toEqual(expected);
});
