import { expect, it } from 'vitest';
import { operationsIn } from 'knossos-ts';
import type { Observation } from '../../../core/observed/observations.ts';
import { describeSkipped, qualifyHolding, qualifyPass } from '../../../report/checks.ts';
import type { Test } from '../../plan/plan.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import { accountForChecks } from './check-accounts.ts';

/** Each outcome is that of the only read of its key. */
function account(
  outcomes: readonly ('ok' | 'fail')[],
  observations: readonly Observation[] = [],
  declared = {},
  peeked: readonly string[] = [],
  environment = 'sim',
) {
  const events = outcomes
    .flatMap((type, key) => (['invoke', type] as const).map((one) => ({ type: one, key: `k${key}` })))
    .map((event, index) => ({ ...event, index, time: index, process: 0, f: 'read', value: null }));
  const base = fakeTest({ nodeCount: 2, concurrency: '2' });
  const test = {
    ...base,
    system: { ...base.system, kind: 'store', peek: () => {}, ...declared },
    plan: { ...base.plan, stallTime: environment === 'sim' ? 1e9 : undefined, environment },
  } as unknown as Test;
  const marks = [
    { mark: 'phase', phase: 'liveness' } as const,
    ...observations.map((observation) => ({ mark: 'observation', observation }) as const),
    ...peeked.map((node) => ({ mark: 'peek', round: 1, node, values: {} }) as const),
  ].map((mark, index) => ({ mark, index, at: index }));
  return accountForChecks(test, { operations: operationsIn(events), faults: [], marks, damaged: [] }, -1);
}

it('a model that holds says that final reads are missing, and only then', () => {
  const late = { kind: 'late-final-reads' } as const;
  expect(
    [account(['ok', 'ok']), account([]), account(['ok', 'fail']), account(['ok'], [late])].map(qualifyHolding),
  ).toEqual(['', '', ', but 1 of 2 final reads did not succeed', ', but the final reads did not finish']);
});

it('a declared tour is complete, abandoned or skipped, and a pass mentions an abandoned one', () => {
  const endings: Observation[][] = [
    [{ kind: 'finished-tour', cuts: 2 }],
    [{ kind: 'abandoned-tour', because: 'no-leader', cuts: 0 }],
    [],
  ];
  const accounts = endings.map((ending) => account([], ending, { anyMajorityServes: true }));
  expect(accounts.flat()).toEqual([
    { name: 'tour' },
    { name: 'tour', gap: 'status showed no single leader' },
    { name: 'tour', skipped: 'tour', because: 'few-nodes' },
  ]);
  expect(accounts.map(qualifyPass)).toEqual(['', ' The check of anyMajorityServes was incomplete.', '']);
  expect(account([])).toEqual([]);
});

it.each<[string[], Observation[], object]>([
  [['n1', 'n2'], [], {}],
  [['n1'], [{ kind: 'uncompared-replicas', nodes: ['n2'] }], { gap: 'peek kept failing on n2' }],
  [['n1'], [], { skipped: 'comparison', because: 'unreached' }],
  [
    ['n1', 'n2'],
    [{ kind: 'differing-replicas', keys: ['k'], nodes: ['n2'], waited: 1 }],
    { skipped: 'comparison', because: 'unreached' },
  ],
])('convergence is complete only if all replicas were compared and judged: %j, %j', (peeked, observations, rest) => {
  expect(account([], observations, { converges: true }, peeked)).toEqual([{ name: 'convergence', ...rest }]);
});

it('a pass on real nodes names the declarations that it did not check', () => {
  expect(describeSkipped(account([], [], { converges: true, anyMajorityServes: true }, [], 'local'))).toEqual([
    'The run did not check anyMajorityServes or converges, because that needs --env sim and --recovery-time.',
  ]);
});
