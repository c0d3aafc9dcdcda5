/** Computes the key metrics of a run, and aggregates them over many runs. */
import { lengthOf } from './outages.ts';
import type { RunReport, Served } from './run-report.ts';
import type { Figures } from './run-summary.ts';

export function computeFigures({
  counts,
  durations,
  faults,
  served,
  outages = {},
}: Pick<RunReport, 'counts' | 'durations' | 'faults' | 'served' | 'outages'>): Figures {
  const writeOutages = [outages, ...(outages.byGroup ?? [])].flatMap(({ writes }) => writes ?? []);
  return {
    operations: counts.operations,
    ok: counts.ok,
    worked: durations.run,
    served: addServed([served.reads, served.writes]),
    ...(served.writes.all > 0 && { servedWrites: served.writes }),
    ...(faults.length > 0 && writeOutages.length > 0 && { writeOutage: max(writeOutages.map(lengthOf)) }),
    recovery: longestRecovery(faults),
  };
}

export function combineFigures(all: readonly Figures[]): Figures {
  const writes = all.flatMap(({ servedWrites }) => servedWrites ?? []);
  const writeOutages = all.flatMap(({ writeOutage }) => writeOutage ?? []);
  return {
    operations: sum(all.map(({ operations }) => operations)),
    ok: sum(all.map(({ ok }) => ok)),
    worked: sum(all.map(({ worked }) => worked)),
    served: addServed(all.map(({ served }) => served)),
    ...(writes.length > 0 && { servedWrites: addServed(writes) }),
    ...(writeOutages.length > 0 && { writeOutage: max(writeOutages) }),
    recovery: longestRecovery(all),
  };
}

export const addServed = (all: readonly Served[]): Served => ({
  ok: sum(all.map(({ ok }) => ok)),
  all: sum(all.map((one) => one.all)),
});

function longestRecovery(all: readonly { readonly recovery: number | null }[]): number | null {
  const recoveries = all.flatMap(({ recovery }) => recovery ?? []);
  return recoveries.length === 0 ? null : max(recoveries);
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

const max = (numbers: readonly number[]): number => numbers.reduce((one, other) => Math.max(one, other));
