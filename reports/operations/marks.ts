import { type Operation, staleReads } from 'knossos-ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { incidentsOf } from '../incidents.ts';
import type { Marks } from './columns.ts';

/** Finds the impossible and stale operations. `operations` must be all operations of the run, in invocation order. */
export const findMarks = (run: RunReport, operations: readonly Operation[]): Marks => ({
  impossible: new Set(
    incidentsOf(run).flatMap(({ evidence }) =>
      'impossible' in evidence ? [evidence.impossible, ...evidence.alsoImpossible.map(({ id }) => id)] : [],
    ),
  ),
  stale: new Set(staleReads(operations).map(({ operation }) => operation.id)),
});
