/** The part of the coverage gate about faults: all requested faults took effect, were healed, and met some clients. */
import type { Operation } from 'knossos-ts';
import { pluralize } from '../../core/format.ts';
import { inSeconds, instant, nanoseconds } from '../../core/time.ts';
import type { CoverageItem } from '../../report/run-report.ts';
import type { PlannedSchedule } from '../plan/plan.ts';
import { scheduledFaults, timeLimitFor } from '../plan/scheduled-faults.ts';
import { type MarkEvent, mainPhaseStart } from '../results/marks.ts';
import { type LoggedFault, withinSome } from './fault-log.ts';

export interface FaultCoverageInput {
  /** The names of the nemeses of the run that inject faults. */
  readonly nemeses: readonly string[];
  readonly operations: readonly Operation[];
  readonly faults: readonly LoggedFault[];
  readonly marks: readonly MarkEvent[];
  readonly schedule?: PlannedSchedule | undefined;
  /** The variants that wait for the leader of a store, such as `kill:primary`. Default: none. */
  readonly primaryTargets?: readonly string[];
}

export function faultCoverage(input: FaultCoverageInput): readonly CoverageItem[] {
  if (input.nemeses.length === 0) return [];
  return [
    ...(input.schedule === undefined ? [] : [scheduleFollowed(input, input.schedule)]),
    faultsHappened(input),
    faultsProven(input),
    faultsHealed(input),
    servedDuringFaults(input),
  ];
}

function scheduleFollowed({ faults, marks }: FaultCoverageInput, schedule: PlannedSchedule): CoverageItem {
  const name = 'schedule followed';
  const mainAt = mainPhaseStart(marks) ?? instant(0);
  const planned = scheduledFaults(schedule, mainAt);
  const injected = faults.filter(({ begin }) => begin.nemesis !== 'liveness').length;
  const count = `${injected} of the ${planned.length} faults in ${schedule.file} were injected`;
  if (injected < planned.length) {
    const advice = `The schedule needs an uninterrupted run with --time-limit ${timeLimitFor(schedule)}.`;
    const found = injected === 0 ? `None of the faults in ${schedule.file} was injected` : `Only ${count}`;
    return { name, met: false, text: `${found}. ${advice}` };
  }
  // No fault starts before the main phase. That shortens faults whose times count from the start of the run.
  const shortened = planned.filter(({ at, until }) => until > at && mainAt - at > until - mainAt).length;
  if (shortened === 0) return { name, met: true, text: `${count}.` };
  const text =
    `Setup took ${secondsText(mainAt)}, which cut ${shortened} of the ${planned.length} faults in ${schedule.file} ` +
    'to less than half their length. Add "timesFrom": "main-phase" to the file, so that its times count from the end of setup.';
  return { name, met: false, text };
}

function faultsHappened({ nemeses, faults, marks, schedule, primaryTargets = [] }: FaultCoverageInput): CoverageItem {
  const name = 'faults happened';
  const missing = nemeses.filter(
    (nemesis) => !faults.some(({ begin, proof }) => begin.nemesis === nemesis && proof.held),
  );
  // Without a leader, other variants of the same nemesis may still have been injected.
  const hadLeader = marks.some(({ mark }) => mark.mark === 'leader');
  const waiting = primaryTargets.find(
    (target) =>
      !faults.some(({ begin }) => `${begin.nemesis}:${begin.variant}` === target) &&
      (!hadLeader || missing.some((nemesis) => target.startsWith(`${nemesis}:`))),
  );
  if (missing.length === 0 && waiting === undefined) {
    return { name, met: true, text: `${pluralize(faults.length, 'fault')} injected (${nemeses.join(', ')}).` };
  }
  const text = `No ${missing.join(' or ') || waiting} fault was confirmed.`;
  if (waiting !== undefined) {
    const advice = `${waiting} waits until a node reports that it is the leader. Check that the nodes report their role, or run longer.`;
    return { name, met: false, text: `${text} ${advice}` };
  }
  // Other items explain faults that failed, and scheduled faults that were left out.
  const isTried = missing.every((nemesis) => faults.some(({ begin }) => begin.nemesis === nemesis));
  const advice = isTried || schedule !== undefined ? '' : ' Run longer, or lower --nemesis-interval.';
  return { name, met: false, text: `${text}${advice}` };
}

function faultsProven({ faults }: FaultCoverageInput): CoverageItem {
  const name = 'faults proven';
  const bad = faults.find(({ proof }) => !proof.held);
  if (bad === undefined)
    return { name, met: true, text: `${faults.length} of ${pluralize(faults.length, 'fault')} took effect.` };
  return {
    name,
    met: false,
    text: `Fault ${bad.begin.id} (${bad.begin.targets}) was not confirmed: ${bad.proof.text}`,
  };
}

function faultsHealed({ faults }: FaultCoverageInput): CoverageItem {
  const name = 'faults healed';
  const bad = faults.find(({ healed }) => !healed.held);
  if (bad === undefined)
    return { name, met: true, text: `${faults.length} of ${pluralize(faults.length, 'fault')} healed.` };
  return {
    name,
    met: false,
    text: `Fault ${bad.begin.id} (${bad.begin.targets}) did not heal cleanly: ${bad.healed.text}`,
  };
}

/**
 * A correct store may serve nobody during faults that are short or leave no majority. If a majority had a leader for long
 * enough and still no call succeeded, the clients probably never reached that leader, so the failover was not tested.
 */
function servedDuringFaults(input: FaultCoverageInput): CoverageItem {
  const name = 'served during faults';
  if (isServed(input)) return { name, met: true, text: 'Operations succeeded during faults.' };
  const [missed] = missedLeaders(input);
  if (missed === undefined)
    return {
      name,
      met: true,
      text: 'Not required: during the faults, no node was seen leading a connected majority for two operation timeouts.',
    };
  const text =
    `No operation succeeded during any fault, although ${missed.node} led a connected majority for at least ` +
    `${secondsText(missed.length)}. Clients may give up before they find the leader: raise --attempt-timeout, or check how they fail over.`;
  return { name, met: false, text };
}

/** The remark for a run that passes this part of the gate although no operation succeeded during its faults. */
export function unservedRemarks(input: FaultCoverageInput): readonly string[] {
  if (!input.faults.some(({ proof }) => proof.held) || isServed(input) || missedLeaders(input).length > 0) return [];
  return [
    'No operation succeeded during any fault, so only recovery was tested. If the system should stay available during faults, make the faults longer.',
  ];
}

function isServed({ operations, faults }: FaultCoverageInput): boolean {
  const isDuringFault = withinSome(faults);
  return operations.some((operation) => operation.type === 'ok' && isDuringFault(operation));
}

/** The periods with a leader in a connected majority, in which calls failed and none succeeded. `length`: nanoseconds. */
const missedLeaders = ({
  marks,
  operations,
}: FaultCoverageInput): readonly { readonly node: string; readonly length: number }[] =>
  marks.flatMap(({ at, mark }) => {
    if (mark.mark !== 'led-majority') return [];
    const ended = operations.filter(({ completedAt }) => completedAt > mark.since && completedAt <= at);
    return ended.length > 0 && ended.every(({ type }) => type !== 'ok')
      ? { node: mark.node, length: at - mark.since }
      : [];
  });

const secondsText = (time: number): string => `${Number(inSeconds(nanoseconds(time)).toPrecision(3))} s`;
