import { expect, test } from 'vitest';
import { valid } from '../../reports/testing/runs.ts';
import { computeFigures } from '../report/figures.ts';
import { upgradeFigures } from './report-figures.ts';

const { run } = valid();
const { confirmed: _confirmed, served: _served, recovery: _recovery, ...fault } = run.faults[0]!;
const former = { ...fault, during: { ok: 7, fail: 2, info: 1 }, writes: { ok: 1, all: 3, againAfter: 5e6 } };

test('a current report stays as it is', () => {
  expect(upgradeFigures({ ...run })).toEqual(run);
});

test('an earlier report keeps the figures that its row in the index had', () => {
  const served = { reads: { ok: 20, all: 20 }, writes: { ok: 2, all: 4 }, waited: 1 };
  const report = upgradeFigures({ ...run, served: undefined, faults: [former, { ...former, served }] });
  expect(computeFigures(report)).toMatchObject({
    served: { ok: 29, all: 34 },
    servedWrites: { ok: 3, all: 7 },
    recovery: 5e6,
  });
});
