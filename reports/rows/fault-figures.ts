/**
 * The three figures that say how a system fared under faults. The console, the page of a run and the index all take
 * their names, values and meanings from here.
 */
import { formatCount, formatPercent } from '../../src/core/format.ts';
import { formatElapsed } from '../../src/core/time-format.ts';
import type { Figures } from '../../src/report/run-summary.ts';

export interface FaultFigure {
  /** In lower case. */
  readonly name: string;
  /** A noun phrase that defines the figure. */
  readonly meaning: string;
  /** Returns null if the figure was not measured. */
  readonly format: (figures: Figures) => string | null;
  /** Returns the counts behind the value, if it has any. */
  readonly details?: (figures: Figures) => readonly string[];
}

const availability: FaultFigure = {
  name: 'availability',
  meaning:
    'the fraction of operations that succeeded during faults, from the confirmation of a fault until its healing',
  format: ({ served }) => (served.all === 0 ? null : formatPercent(served.ok, served.all)),
  details({ served, servedWrites: writes }) {
    const parts =
      writes === undefined
        ? { operations: served }
        : { reads: { ok: served.ok - writes.ok, all: served.all - writes.all }, writes };
    return Object.entries(parts).flatMap(([kind, { ok, all }]) =>
      all === 0 ? [] : `${formatCount(ok)} of ${formatCount(all)} ${kind}`,
    );
  },
};

const writeOutage: FaultFigure = {
  name: 'write outage',
  meaning: 'the longest time in which the clients kept calling and no write succeeded',
  format: (figures) => (figures.writeOutage === undefined ? null : formatElapsed(figures.writeOutage)),
};

const recovery: FaultFigure = {
  name: 'recovery',
  meaning: 'the longest time from the end of a healing until a value was written again',
  format: (figures) => (figures.recovery === null ? null : formatElapsed(figures.recovery)),
};

export const faultFigures: readonly FaultFigure[] = [availability, writeOutage, recovery];

export interface MeasuredFigure extends Pick<FaultFigure, 'name' | 'meaning'> {
  readonly value: string;
  readonly details: readonly string[];
}

export const listMeasured = (figures: Figures): readonly MeasuredFigure[] =>
  faultFigures.flatMap(({ name, meaning, format, details }) => {
    const value = format(figures);
    return value === null ? [] : { name, meaning, value, details: details?.(figures) ?? [] };
  });

/** Returns a sentence that defines the figure. */
export const defineFigure = ({ name, meaning }: Pick<FaultFigure, 'name' | 'meaning'>): string =>
  `The ${name} is ${meaning}.`;

/** Returns a clause for each measured figure, which says in brief what it means. */
export function describeFigures(figures: Figures): readonly string[] {
  const [served, outage, recovered] = faultFigures.map(({ format }) => format(figures));
  return [
    served && `availability during faults ${served} (${availability.details?.(figures).join(', ')})`,
    outage && `longest write outage ${outage}`,
    recovered && `recovery of writes at most ${recovered} after a healing`,
  ].filter((clause) => clause !== null && clause !== undefined);
}
