import type { SeedResult } from '../seed-result.ts';
import { type SeedTotals, mergeTotals, emptyTotals, toTotals } from '../seeds/seed-totals.ts';

export const addUp = (results: readonly SeedResult[]): SeedTotals =>
  results.map(toTotals).reduce(mergeTotals, emptyTotals);
