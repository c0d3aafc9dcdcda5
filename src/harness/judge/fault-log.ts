/** The faults of a run, from its history: when each was ordered, proven, ordered to heal, and proven healed. */
import type { Operation } from 'knossos-ts';
import type { MarkEvent, MarkOf } from '../results/marks.ts';
import { Spans } from './spans.ts';

export interface LoggedFault {
  readonly begin: MarkOf<'begin'>;
  /** Indexes in the history; Infinity for events that never came. */
  readonly asked: number;
  readonly begun: number;
  readonly ending: number;
  readonly ended: number;
  /** Nanoseconds. */
  readonly begunAt: number;
  readonly endedAt: number | null;
  /** Between the proof of the fault and the order to heal it, in nanoseconds; Infinity for what never came. */
  readonly active: { readonly from: number; readonly to: number };
  readonly proof: { readonly held: boolean; readonly text: string };
  readonly healed: { readonly held: boolean; readonly text: string };
}

const missing = (what: string): { readonly held: boolean; readonly text: string } => ({ held: false, text: what });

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
    if (fault !== undefined) faults.set(mark.id, { ...fault, ...changeBy(fault, mark, index, at) });
  }
  return [...faults.values()];
}

function changeBy(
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

/** Whether the whole operation ran between the proof of the fault and the order to heal it. */
export const isWithin = (fault: LoggedFault, { called, returned }: Operation): boolean =>
  fault.proof.held && called > fault.begun && returned < fault.ending;

/** Whether an operation is within some fault, for many operations and faults. */
export function withinSome(faults: readonly LoggedFault[]): (operation: Operation) => boolean {
  const proven = faults.filter(({ proof }) => proof.held);
  const spans = new Spans(proven.map(({ begun, ending }) => ({ from: begun, to: ending })));
  return ({ called, returned }) => spans.has(called, returned);
}

/**
 * Whether an operation overlaps with some fault, from the order to begin it until the proof that it is healed; for many
 * operations and faults.
 */
export function touchedBySome(faults: readonly LoggedFault[]): (operation: Operation) => boolean {
  const spans = new Spans(faults.map(({ asked, ended }) => ({ from: asked, to: ended })));
  return ({ called, returned }) => spans.has(returned, called);
}
