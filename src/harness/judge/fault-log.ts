/** Reconstructs the faults of a run from its history: when each was requested, confirmed and healed. */
import type { Operation } from 'knossos-ts';
import type { MarkEvent, MarkOf } from '../results/marks.ts';
import { Spans } from './spans.ts';

export interface LoggedFault {
  readonly begin: MarkOf<'begin'>;
  /**
   * History indexes of the four steps: fault requested (`asked`), fault confirmed (`begun`), healing requested
   * (`ending`) and healing confirmed (`ended`). Infinity if the step never happened.
   */
  readonly asked: number;
  readonly begun: number;
  readonly ending: number;
  readonly ended: number;
  /** When the fault was requested and when its healing was confirmed, in nanoseconds. */
  readonly begunAt: number;
  readonly endedAt: number | null;
  /**
   * The period from the confirmation of the fault to the request to heal it, in nanoseconds. A bound is Infinity if
   * that step never happened.
   */
  readonly active: { readonly from: number; readonly to: number };
  readonly proof: { readonly held: boolean; readonly text: string };
  readonly healed: { readonly held: boolean; readonly text: string };
}

const missing = (text: string): { readonly held: boolean; readonly text: string } => ({ held: false, text: text });

export function faultLog(marks: readonly MarkEvent[]): readonly LoggedFault[] {
  const faults = new Map<number, LoggedFault>();
  for (const { index, at, mark } of marks) {
    if (mark.mark === 'begin') {
      faults.set(mark.id, {
        begin: mark,
        asked: index,
        begun: Infinity,
        ending: Infinity,
        ended: Infinity,
        begunAt: at,
        endedAt: null,
        active: { from: Infinity, to: Infinity },
        proof: missing('The run ended before the fault was confirmed.'),
        healed: missing('The run ended before the fault was healed.'),
      });
      continue;
    }
    if (mark.mark !== 'begun' && mark.mark !== 'end' && mark.mark !== 'ended') continue;
    const fault = faults.get(mark.id);
    if (fault !== undefined) faults.set(mark.id, { ...fault, ...applyMark(fault, mark, index, at) });
  }
  return [...faults.values()];
}

function applyMark(
  { active }: LoggedFault,
  mark: MarkOf<'begun' | 'end' | 'ended'>,
  index: number,
  at: number,
): Partial<LoggedFault> {
  if (mark.mark === 'end') return { ending: index, active: { ...active, to: at } };
  const answer = { held: mark.held, text: mark.text };
  return mark.mark === 'begun'
    ? { begun: index, proof: answer, active: { ...active, from: at } }
    : { ended: index, endedAt: at, healed: answer };
}

/** Whether the operation ran entirely between the confirmation of the fault and the request to heal it. */
export const isWithin = (fault: LoggedFault, { called, returned }: Operation): boolean =>
  fault.proof.held && called > fault.begun && returned < fault.ending;

/** Returns a predicate that tests `isWithin` against all faults in logarithmic time. */
export function withinAnyFault(faults: readonly LoggedFault[]): (operation: Operation) => boolean {
  const confirmed = faults.filter(({ proof }) => proof.held);
  const spans = new Spans(confirmed.map(({ begun, ending }) => ({ from: begun, to: ending })));
  return ({ called, returned }) => spans.has(called, returned);
}

/**
 * Returns a predicate that tests in logarithmic time whether an operation overlaps any fault. Here a fault lasts from
 * the request to inject it until its healing is confirmed.
 */
export function overlapsAnyFault(faults: readonly LoggedFault[]): (operation: Operation) => boolean {
  const spans = new Spans(faults.map(({ asked, ended }) => ({ from: asked, to: ended })));
  return ({ called, returned }) => spans.has(returned, called);
}
