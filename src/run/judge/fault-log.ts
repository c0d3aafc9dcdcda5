/** Reconstructs the faults of a run from its history: when each was requested, confirmed and healed. */
import type { Operation } from 'knossos-ts';
import type { MarkEvent, MarkOf } from '../results/marks.ts';
import { Spans } from './spans.ts';

export interface LoggedFault {
  readonly begin: MarkOf<'begin'>;
  /**
   * History indexes at which the fault was requested and confirmed, and at which its healing was requested and
   * confirmed. Infinity if the step never happened.
   */
  readonly requested: number;
  readonly confirmed: number;
  readonly healRequested: number;
  readonly healConfirmed: number;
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

const missing = (text: string): { readonly held: boolean; readonly text: string } => ({ held: false, text });

export function faultLog(marks: readonly MarkEvent[]): readonly LoggedFault[] {
  const faults = new Map<number, LoggedFault>();
  for (const { index, at, mark } of marks) {
    if (mark.mark === 'begin') {
      faults.set(mark.id, {
        begin: mark,
        requested: index,
        confirmed: Infinity,
        healRequested: Infinity,
        healConfirmed: Infinity,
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
  if (mark.mark === 'end') return { healRequested: index, active: { ...active, to: at } };
  const answer = { held: mark.held, text: mark.text };
  return mark.mark === 'begun'
    ? { confirmed: index, proof: answer, active: { ...active, from: at } }
    : { healConfirmed: index, endedAt: at, healed: answer };
}

/** Whether the operation ran entirely between the confirmation of the fault and the request to heal it. */
export const isWithin = (fault: LoggedFault, { called, returned }: Operation): boolean =>
  fault.proof.held && called > fault.confirmed && returned < fault.healRequested;

/** Returns a predicate that tests `isWithin` against all faults in logarithmic time. */
export function withinAnyFault(faults: readonly LoggedFault[]): (operation: Operation) => boolean {
  const injected = faults.filter(({ proof }) => proof.held);
  const spans = new Spans(injected.map((fault) => ({ from: fault.confirmed, to: fault.healRequested })));
  return ({ called, returned }) => spans.has(called, returned);
}

/**
 * Returns a predicate that tests in logarithmic time whether an operation overlaps any fault. Here a fault lasts from
 * the request to inject it until its healing is confirmed.
 */
export function overlapsAnyFault(faults: readonly LoggedFault[]): (operation: Operation) => boolean {
  const spans = new Spans(faults.map((fault) => ({ from: fault.requested, to: fault.healConfirmed })));
  return ({ called, returned }) => spans.has(returned, called);
}

/** Returns the nodes whose data these faults have corrupted. */
export const corruptedIn = (faults: readonly LoggedFault[]): readonly string[] => [
  ...new Set(faults.flatMap(({ begin: { fault } }) => (fault.kind === 'corrupt' ? fault.nodes : []))),
];

/** Returns the evidence of a fault that has affected a single disk call, or null. It starts with the node's name. */
export const findAffectedCall = ({
  begin: { fault, nodes },
  proof,
}: Pick<LoggedFault, 'begin' | 'proof'>): string | null =>
  fault.kind === 'disk' &&
  (fault.trouble.type === 'call' || fault.trouble.type === 'nearly-full') &&
  proof.held &&
  nodes.some((node) => proof.text.startsWith(node))
    ? proof.text
    : null;
