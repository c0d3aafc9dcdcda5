/** Reconstructs the faults of a run from its history: when each was requested, confirmed and healed. */
import type { Operation } from 'knossos-ts';
import { type Fault, renameFault } from '../../environments/faults.ts';
import type { Interval } from '../../report/incident.ts';
import { type MarkEvent, type MarkOf, observationsIn } from '../history/marks.ts';
import { isStartFault } from '../plan/scheduled-faults.ts';
import { Spans } from './spans.ts';
import { isMemoryError, judgeExit } from '../../core/observed/exits.ts';
import { describeObservation } from '../../core/observed/observation-text.ts';
import { type ObservationOf, ofKind } from '../../core/observed/observations.ts';
import type { FaultEffect } from '../../core/observed/fault-effects.ts';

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
  /** The fault's effects on the nodes, such as a crash or lost data. `proof` and `healed` describe them as text. */
  readonly effects: readonly FaultEffect[];
  /** Set for the restarts and admin calls of a second recovery, which no nemesis or schedule has chosen. */
  readonly isOfSecondRecovery?: true;
  /** For a disk error, the nodes that have recovered from it, and when. */
  readonly recoveries?: readonly { readonly node: string; readonly at: number }[];
}

const missing = (text: string): { readonly held: boolean; readonly text: string } => ({ held: false, text });

export function faultLog(marks: readonly MarkEvent[]): readonly LoggedFault[] {
  const faults = new Map<number, LoggedFault>();
  let hasResumed = false;
  for (const { index, at, mark } of marks) {
    hasResumed ||= mark.mark === 'phase' && mark.phase === 'resume';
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
        effects: [],
        ...(hasResumed && { isOfSecondRecovery: true }),
      });
      continue;
    }
    if (mark.mark === 'observation' && mark.observation.kind === 'recovered-disk') {
      const { node, fault: id } = mark.observation;
      const error = faults.get(id);
      if (error !== undefined) faults.set(id, { ...error, recoveries: [...(error.recoveries ?? []), { node, at }] });
    }
    if (mark.mark !== 'begun' && mark.mark !== 'end' && mark.mark !== 'ended') continue;
    const fault = faults.get(mark.id);
    if (fault !== undefined) faults.set(mark.id, { ...fault, ...applyMark(fault, mark, index, at) });
  }
  for (const exit of ofKind(observationsIn(marks), 'exit')) {
    const fault = exit.fault === undefined ? findCallFault([...faults.values()], exit.at) : faults.get(exit.fault);
    if (fault !== undefined) faults.set(fault.begin.id, withReaction(fault, exit));
  }
  return [...faults.values()];
}

/** Returns the last fault that had affected a disk call by this time. A fault of the first start is recorded late. */
const findCallFault = (faults: readonly LoggedFault[], at: number): LoggedFault | undefined =>
  faults.findLast(
    ({ begin: { fault }, begunAt, effects }) =>
      fault.kind === 'disk' &&
      (begunAt <= at || isStartFault(fault)) &&
      effects.some(({ kind }) => kind === 'affected-call'),
  );

/**
 * Adds an exit to the effects of a fault, unless its node has already had the same or a worse one. An exit that `judgeExit`
 * excuses or fails is a crash. The exception is a deliberate exit after a disk fault, which is a correct way to handle it.
 */
function withReaction(fault: LoggedFault, observation: ObservationOf<'exit'>): LoggedFault {
  const { node, text, exit } = observation;
  const isAtDisk = fault.begin.fault.kind === 'disk';
  const isDeliberate = isAtDisk && exit.kind !== 'assertion' && !isMemoryError(exit);
  const kind = !isDeliberate && judgeExit(exit, ['crash']) === 'fails' ? 'crashed' : 'exited';
  if (fault.effects.some((one) => one.node === node && (one.kind === kind || one.kind === 'crashed'))) return fault;
  const effects = [...fault.effects, { kind, node, text: describeObservation(observation) } as const];
  // Healing a disk fault restarts its nodes, and reports that. Healing a fault at a message has nothing to report.
  const healed = isAtDisk ? fault.healed : { ...fault.healed, text: text.split('\n', 3).join(' ') };
  return { ...fault, healed, effects };
}

function applyMark(
  { active, effects: earlier }: LoggedFault,
  mark: MarkOf<'begun' | 'end' | 'ended'>,
  index: number,
  at: number,
): Partial<LoggedFault> {
  if (mark.mark === 'end') return { healRequested: index, active: { ...active, to: at } };
  const answer = { held: mark.held, text: mark.text };
  const effects = [...earlier, ...(mark.effects ?? [])];
  return mark.mark === 'begun'
    ? { confirmed: index, proof: answer, effects, active: { ...active, from: at } }
    : { healConfirmed: index, endedAt: at, healed: answer, effects };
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

/** Returns the faults that may explain an event at the time `at`. Nodes that had recovered by then are removed from each disk error. */
export const listLastingFaults = (faults: readonly LoggedFault[], at: number = Infinity): readonly Fault[] =>
  faults.flatMap(({ begin: { fault }, recoveries }) => {
    if (recoveries === undefined) return fault;
    const hasRecovered = (node: string): boolean => recoveries.some((one) => one.node === node && one.at < at);
    return renameFault(fault, (node) => (hasRecovered(node) ? null : node)) ?? [];
  });

/** Returns the nodes whose data these faults have corrupted. */
export const corruptedIn = (faults: readonly LoggedFault[]): readonly string[] => [
  ...new Set(faults.flatMap(({ begin: { fault } }) => (fault.kind === 'corrupt' ? fault.nodes : []))),
];

/** Whether the fault hit a single disk call or message. If so, the text of `proof` names that call or message. */
export const affectsCall = ({ effects }: LoggedFault): boolean => effects.some(({ kind }) => kind === 'affected-call');

const overlap = (one: Interval, other: Interval): boolean => one.from <= other.to && other.from <= one.to;
const faultInterval = ({ begunAt, endedAt }: LoggedFault): Interval => ({ from: begunAt, to: endedAt ?? Infinity });

export const isActiveIn = (fault: LoggedFault, window: Interval): boolean => overlap(faultInterval(fault), window);
