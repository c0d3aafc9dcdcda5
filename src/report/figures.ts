/** Computes the key metrics of a run, and aggregates them over many runs. */
import type { RunReport } from './run-report.ts';
import type { Figures } from './run-summary.ts';

export function computeFigures({
  counts,
  durations,
  faults,
}: Pick<RunReport, 'counts' | 'durations' | 'faults'>): Figures {
  const during = faults.flatMap(({ served, during: { ok, fail, info } }) =>
    served === undefined ? [{ ok, all: ok + fail + info }] : [served.reads, served.writes],
  );
  const recoveries = faults.flatMap(({ writes }) => (writes.againAfter === null ? [] : [writes.againAfter]));
  return {
    operations: counts.operations,
    ok: counts.ok,
    worked: durations.run,
    served: { ok: sum(during.map(({ ok }) => ok)), all: sum(during.map(({ all }) => all)) },
    recovery: recoveries.length === 0 ? null : Math.max(...recoveries),
  };
}

export function combineFigures(all: readonly Figures[]): Figures {
  const recoveries = all.flatMap(({ recovery }) => recovery ?? []);
  return {
    operations: sum(all.map(({ operations }) => operations)),
    ok: sum(all.map(({ ok }) => ok)),
    worked: sum(all.map(({ worked }) => worked)),
    served: { ok: sum(all.map(({ served }) => served.ok)), all: sum(all.map(({ served }) => served.all)) },
    recovery: recoveries.length === 0 ? null : recoveries.reduce((one, other) => Math.max(one, other)),
  };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
