import { expect, it } from 'vitest';
import { operationsIn } from 'knossos-ts';
import { nodeNames } from '../../core/ids.ts';
import type { Observation } from '../../core/observations.ts';
import { qualifyHolding } from '../../report/checks.ts';
import { accountForChecks } from './check-accounts.ts';

/** Each outcome is that of the only read of its key. */
function account(outcomes: readonly ('ok' | 'fail')[], observations: readonly Observation[] = []) {
  const events = outcomes
    .flatMap((type, key) => (['invoke', type] as const).map((one) => ({ type: one, key: `k${key}` })))
    .map((event, index) => ({ ...event, index, time: index, process: 0, f: 'read', value: null }));
  const clients = { nodes: nodeNames(1), concurrency: 1 };
  return accountForChecks({ operations: operationsIn(events), finalFrom: -1, clients }, observations);
}

it('a model that holds says that final reads are missing, and only then', () => {
  const late = { kind: 'late-final-reads' } as const;
  expect(
    [account(['ok', 'ok']), account([]), account(['ok', 'fail']), account(['ok'], [late])].map(qualifyHolding),
  ).toEqual(['', '', ', but 1 of 2 final reads did not succeed', ', but the final reads did not finish']);
});

it('a tour is complete, abandoned, or has no account', () => {
  expect(account([])).toEqual([]);
  expect(account([], [{ kind: 'finished-tour', cuts: 2 }])).toEqual([{ name: 'tour' }]);
  expect(account([], [{ kind: 'abandoned-tour', because: 'no-leader', cuts: 0 }])).toEqual([
    { name: 'tour', gap: 'status showed no single leader' },
  ]);
});
