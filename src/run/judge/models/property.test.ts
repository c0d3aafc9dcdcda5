import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { Property } from '../../../generators/workload.ts';
import { checkProperty } from './property.ts';

test.for([
  [{ isOverdue: true }, true, 'unknown'],
  [{ isOverdue: true }, false, false],
  [{}, true, false],
] as const)(
  'only an overdue update is excused if the run fell behind the real clock (%j)',
  ([more, fellBehind, valid]) => {
    const violation = { name: 'anomaly', sentence: '', offending: { id: 0 } as Operation, others: [], ...more };
    const property: Property = { name: 'eventual', check: () => ({ valid: false, summary: '', violation }) };

    expect(checkProperty({ property }, [], 0, fellBehind).property?.valid).toBe(valid);
  },
);
