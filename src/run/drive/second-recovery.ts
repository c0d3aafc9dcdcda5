/** Decides whether a run may take the next step of its second recovery. */
import { operationsIn } from 'knossos-ts';
import { exemptions } from '../../report/checks.ts';
import { findFinalPhase, marksOf } from '../history/marks.ts';
import { hasViolatedProperty } from '../judge/judge-run.ts';
import { loadOf } from '../plan/load.ts';
import type { RunState } from './run-state.ts';

/** If the run so far rules the step out, records why. */
export function mayRecoverAgain(run: RunState): boolean {
  if (run.interrupted) return false;
  const why =
    run.rulings.on('second-recovery').why ?? (isUnsettled(run) || hasFailed(run) ? 'earlier-problem' : undefined);
  if (why !== undefined) run.observe({ kind: 'skipped-second-recovery', why: exemptions[why] });
  return why === undefined;
}

const hasFailed = ({ test, journal }: RunState): boolean =>
  loadOf(test).endsAtFailure && hasViolatedProperty(test, journal.events);

/** Whether the final reads so far have missed an update. Only the last final reads are judged, and a restart may repair that. */
function isUnsettled({ test, journal }: RunState): boolean {
  const final = findFinalPhase(marksOf(journal.events));
  return final !== undefined && test.workload.settlement?.(operationsIn(journal.events), final.index).valid === false;
}
