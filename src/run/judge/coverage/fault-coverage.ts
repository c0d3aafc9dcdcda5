/**
 * Checks the coverage of faults: every requested fault must take effect, be healed, and overlap with client operations.
 */
import type { Operation } from 'knossos-ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { joinNames, pluralize } from '../../../core/format.ts';
import { instant } from '../../../core/time.ts';
import { type Statement, runLonger, toAdvice } from '../../../report/reasons.ts';
import { type Fault, isThreadStall } from '../../../environments/faults.ts';
import type { PlannedSchedule } from '../../plan/plan.ts';
import { scheduledFaults, timeLimitFor } from '../../plan/scheduled-faults.ts';
import { type MarkEvent, mainPhaseStart } from '../../history/marks.ts';
import { type Coverage, servedItem, unmet } from './coverage-item.ts';
import { checkAdminCoverage, isAdminCall, wasHitAtSite } from './admin-coverage.ts';
import { type LoggedFault, affectsCall, withinAnyFault } from '../../facts/fault-log.ts';
import { GroupHistory } from '../../facts/group-history.ts';
import { checkUpgradeCoverage } from './upgrades.ts';
import type { SystemCapabilities } from '../../../protocol/system-capabilities.ts';

export interface FaultCoverageInput {
  /** The names of the run's nemeses that inject faults. */
  readonly nemeses: readonly string[];
  /** Whether the run is conclusive even if no admin call has succeeded. Default: false. */
  readonly mayFailAdminCalls?: boolean;
  /** Whether the run is conclusive even if the store has refused a membership change. Default: false. */
  readonly mayRefuseMembership?: boolean;
  readonly operations: readonly Operation[];
  readonly faults: readonly LoggedFault[];
  readonly marks: readonly MarkEvent[];
  readonly schedule?: PlannedSchedule | undefined;
  /** The requested faults that cannot start until the store reports a leader, such as `kill:primary`. Default: none. */
  readonly primaryTargets?: readonly string[];
  /**
   * The requested faults that target a specific role, node or group, such as `kill:n2`. Each must be injected at least
   * once. Default: none.
   */
  readonly namedTargets?: readonly string[];
  /** Default: none. */
  readonly advice?: SystemCapabilities['advice'];
}

export const isMembershipChange = ({ begin }: LoggedFault): boolean => begin.fault.kind === 'membership';

/**
 * Lists the coverage gaps that the environment has reported, such as a node whose assertion output could not be read.
 */
export const listEnvironmentGaps = (marks: FaultCoverageInput['marks']): readonly Coverage[] =>
  marks
    .flatMap(({ mark }) => (mark.mark === 'phase' ? (mark.coverageGaps ?? []) : []))
    .map((text) => ({ name: 'environment', met: false, text }));

export function checkFaultCoverage(input: FaultCoverageInput): readonly Coverage[] {
  const gaps = listEnvironmentGaps(input.marks);
  if (input.nemeses.length === 0) return gaps;
  const required = input.faults.filter((fault) => input.mayRefuseMembership !== true || !isMembershipChange(fault));
  const chosen = { ...input, faults: input.faults.filter(({ isOfSecondRecovery }) => isOfSecondRecovery !== true) };
  return [
    ...gaps,
    ...(input.schedule === undefined ? [] : [scheduleFollowed(chosen, input.schedule)]),
    ...checkAdminCoverage(chosen.faults, input.namedTargets ?? []).filter(
      ({ met }) => met || input.mayFailAdminCalls !== true,
    ),
    faultsInjected(chosen),
    ...targetsHit(chosen),
    ...checkUpgradeCoverage(input),
    faultsConfirmed(required.filter((fault) => !isAdminCall(fault))),
    faultsHealed(required),
    servedDuringFaults(input),
  ];
}

function scheduleFollowed({ faults, marks }: FaultCoverageInput, schedule: PlannedSchedule): Coverage {
  const name = 'schedule followed';
  const mainAt = mainPhaseStart(marks) ?? instant(0);
  const planned = scheduledFaults(schedule, mainAt);
  const injected = faults.filter(({ begin }) => begin.nemesis !== 'liveness').length;
  const count = `${injected} of the ${planned.length} faults in ${schedule.file} were injected`;
  if (injected < planned.length) {
    const advice = `The schedule needs an uninterrupted run with --time-limit ${timeLimitFor(schedule)}.`;
    const found = injected === 0 ? `None of the faults in ${schedule.file} was injected` : `Only ${count}`;
    return unmet(name, `${found}.`, { flag: 'time-limit', text: advice });
  }
  // Count the faults that lost more than half their length to a slow setup. A schedule's times may count from the start
  // of the run, but no fault can start before the main phase.
  const shortened = planned.filter(({ at, until }) => until > at && mainAt - at > until - mainAt).length;
  if (shortened === 0) return { name, met: true, text: `${count}.` };
  const text =
    `Setup took ${formatElapsed(mainAt)}, which cut ${shortened} of the ${planned.length} faults in ${schedule.file} ` +
    'to less than half their length. Add "timesFrom": "main-phase" to the file, so that its times count from the end of setup.';
  return { name, met: false, text };
}

function faultsInjected({ nemeses, faults, marks, schedule, primaryTargets = [] }: FaultCoverageInput): Coverage {
  const name = 'faults happened';
  const missing = nemeses.filter(
    (nemesis) =>
      !faults.some(
        (one) => one.begin.nemesis === nemesis && (one.proof.held || (isAdminCall(one) && wasHitAtSite(one, faults))),
      ),
  );
  // Check faults such as `kill:primary` separately. They may wait forever for a leader while `kill:one` is injected, so
  // one confirmed kill does not show that the leader was hit.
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
    const advice = { flag: 'time-limit', text: 'Check that the nodes report their role, or run longer.' } as const;
    return unmet(name, `${text} ${waiting} waits until a node reports that it is the leader.`, advice);
  }
  // Advise a longer run only if a nemesis never attempted its fault and the run has no schedule. Other coverage items
  // explain failed attempts and incomplete schedules.
  const isTried = missing.every((nemesis) => faults.some(({ begin }) => begin.nemesis === nemesis));
  return isTried || schedule !== undefined
    ? unmet(name, text)
    : unmet(name, text, runLonger('lower --nemesis-interval'));
}

function targetsHit({ faults, namedTargets = [] }: FaultCoverageInput): readonly Coverage[] {
  if (namedTargets.length === 0) return [];
  const missed = namedTargets.filter(
    (target) => !faults.some(({ begin }) => `${begin.nemesis}:${begin.variant}` === target),
  );
  const name = 'targets hit';
  if (missed.length === 0)
    return [{ name, met: true, text: `Every named target got a fault (${namedTargets.join(', ')}).` }];
  const advice = runLonger('lower --nemesis-interval', 'name fewer targets');
  return [unmet(name, `No ${missed.join(' or ')} fault was injected.`, advice)];
}

function faultsConfirmed(faults: readonly LoggedFault[]): Coverage {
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

function faultsHealed(faults: readonly LoggedFault[]): Coverage {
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
 * Checks that clients were served during faults. A correct store may be unavailable during faults that are short or
 * leave no majority. But if a majority had a leader for long enough and still no operation succeeded, the clients
 * probably never reached that leader, so failover was not tested.
 */
function servedDuringFaults(input: FaultCoverageInput): Coverage {
  const name = servedItem;
  if (isServed(input)) return { name, met: true, text: 'Operations succeeded during faults.' };
  const [missed] = missedLeaders(input);
  if (missed === undefined)
    return {
      name,
      met: true,
      text: 'Not required: during the faults, no node was seen leading a connected majority for two operation timeouts.',
    };
  const text = 'Clients may give up before they find the leader: raise --attempt-timeout, or check how they fail over.';
  return unmet(
    name,
    `No operation succeeded during any fault, although ${missed.node} led a connected majority for at least ${formatElapsed(missed.length)}.`,
    { flag: 'attempt-timeout', text },
    ...toAdvice(input.advice?.failover),
  );
}

/**
 * Returns a remark if no operation succeeded during any fault. Omits the remark if the coverage check already reports
 * the problem.
 */
export function unservedRemarks(input: FaultCoverageInput): readonly Statement[] {
  const hadFault = input.faults.some((fault) => fault.proof.held && !isAdminCall(fault));
  // Add no remark if a fault hit a single disk call or message, because such a fault is meant to test only recovery.
  if (input.faults.some(affectsCall)) return [];
  if (!hadFault || isServed(input) || missedLeaders(input).length > 0) return [];
  const text = 'If the system should stay available during faults, make the faults longer.';
  const advice = [{ flag: 'nemesis-interval', text } as const, ...toAdvice(input.advice?.failover)];
  return [{ text: 'No operation succeeded during any fault, so only recovery was tested.', advice }];
}

function isServed({ operations, faults }: FaultCoverageInput): boolean {
  const isDuringFault = withinAnyFault(faults);
  return operations.some((operation) => operation.type === 'ok' && isDuringFault(operation));
}

/**
 * Returns the periods in which no operation succeeded, although a connected majority had a leader. Ignores a period if
 * no operation completed in it. `length` is in nanoseconds.
 */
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

/** Returns a remark if faults were injected, but some replication group was not affected by any of them. */
export function unreachedRemarks(
  { faults, marks }: FaultCoverageInput,
  nodes: readonly string[],
): readonly Statement[] {
  const missed = new GroupHistory(marks)
    .report(nodes, faults)
    .flatMap((group) => (group.faults.length === 0 ? [group.name] : []));
  if (faults.length === 0 || missed.length === 0) return [];
  const text = `No fault reached the ${missed.length === 1 ? 'group' : 'groups'} ${joinNames(missed)}.`;
  return [{ text, advice: [{ flag: 'time-limit', text: 'To test every group, run longer or choose other targets.' }] }];
}

/** Returns the nodes that did not rejoin the cluster in time after a membership change. */
export const listUnreturned = (faults: readonly LoggedFault[]): readonly string[] =>
  faults.flatMap(({ begin: { fault }, healed }) => (fault.kind === 'membership' && !healed.held ? fault.node : []));

/** Returns a remark for each node that did not rejoin, unless the coverage check already reports it. */
export const membershipRemarks = ({ faults, mayRefuseMembership }: FaultCoverageInput): readonly string[] =>
  (mayRefuseMembership === true ? listUnreturned(faults) : []).map(
    (node) => `${node} did not rejoin in time after a membership change, so the final checks left it out.`,
  );

export const describeWriters = (writers: readonly string[]): string =>
  `${joinNames(writers)} accept writes, and each reads those of the others`;

/** Returns a remark for each group that turned out to have several writers. */
export const leaderlessRemarks = ({ marks }: FaultCoverageInput): readonly string[] =>
  marks.flatMap(({ mark }) =>
    mark.mark === 'leaderless'
      ? `${mark.group === undefined ? 'The store' : `The group ${mark.group}`} has no leader: ${describeWriters(mark.writers)}.`
      : [],
  );

/** The minimum length of a fault that is expected to cause a failover, in nanoseconds. */
const minFaultLength = 1e9;
/**
 * How long after a fault a takeover may still be detected, in nanoseconds. A new leader is only seen at the next
 * inspection.
 */
const detectionDelay = 2e9;

/**
 * Returns a remark if failover went untested: faults hit the leader for long enough, but no other node took over.
 * Returns null otherwise, and for systems that do not report a leader. Each replication group is considered separately.
 *
 * `shortFaults` only decides which flag the advice names. It is set for a run on real nodes whose `--fault-pattern` is
 * not `long`.
 */
export function failoverRemark(
  faults: readonly LoggedFault[],
  marks: readonly MarkEvent[],
  nodes: readonly string[],
  shortFaults?: { readonly pattern: string; readonly pace: number },
): Statement | null {
  const history = new GroupHistory(marks);
  const groups = new Set(marks.flatMap(({ mark }) => (mark.mark === 'leader' ? [mark.group] : [])));
  const untested = [...groups].flatMap((group) => {
    const membersAt = (at: number): readonly string[] =>
      nodes.filter((node) => group === undefined || history.groupsOf(node, at).includes(group));
    const lengths = findFaultsWithoutFailover(faults, marks, group, membersAt);
    return lengths.length === 0 ? [] : [{ group, lengths }];
  });
  if (untested.length === 0) return null;
  const lengths = untested.flatMap((one) => one.lengths);
  const names = untested.flatMap(({ group }) => group ?? []);
  const where = names.length === 0 ? '' : ` in ${joinNames(names)}`;
  const hit = lengths.length === 1 ? 'a fault hit the leader for' : `${lengths.length} faults hit the leader for up to`;
  const flags =
    shortFaults === undefined
      ? '--nemesis-interval, or endAt in a schedule'
      : `--fault-pattern ${shortFaults.pattern},timeout=TIME, with a TIME above ${formatElapsed(shortFaults.pace)}`;
  return {
    text: `Failover was not tested${where}: ${hit} ${(Math.max(...lengths) / 1e9).toFixed(1)} s, but no other node took over.`,
    advice: [
      {
        flag: shortFaults === undefined ? 'nemesis-interval' : 'fault-pattern',
        text: `If you expect a failover, make the faults longer (${flags}).`,
      },
    ],
  };
}

/**
 * Returns the length of each fault that made the group's leader unavailable, in nanoseconds. Omits faults shorter than
 * `minFaultLength`. Returns an empty list if any fault caused a failover.
 */
function findFaultsWithoutFailover(
  faults: readonly LoggedFault[],
  marks: readonly MarkEvent[],
  group: string | undefined,
  membersAt: (at: number) => readonly string[],
): readonly number[] {
  const leaders = marks.flatMap(({ index, at, mark }) =>
    mark.mark === 'leader' && mark.group === group ? [{ index, at, node: mark.node }] : [],
  );
  const lengths: number[] = [];
  for (const { requested, begunAt, endedAt, proof, begin } of faults) {
    const leader = leaders.findLast(({ index }) => index < requested)?.node;
    if (leader === undefined || !proof.held || !isUnavailable(leader, begin.fault, membersAt(begunAt))) continue;
    const end = endedAt ?? marks.at(-1)?.at ?? begunAt;
    if (leaders.some(({ index, at, node }) => index > requested && at <= end + detectionDelay && node !== leader))
      return [];
    if (end - begunAt >= minFaultLength) lengths.push(end - begunAt);
  }
  return lengths;
}

/**
 * Whether the fault takes the node out of the cluster: it is down, removed, or cannot exchange messages with a
 * majority.
 */
export function isUnavailable(node: string, fault: Fault, nodes: readonly string[]): boolean {
  if (nodes.length < 2 || isThreadStall(fault)) return false;
  // If all nodes are down, no node can take over.
  if (
    (fault.kind === 'kill' || fault.kind === 'pause') &&
    nodes.every((member) => fault.nodes.some((one) => one === member))
  )
    return false;
  if (fault.kind === 'kill' || fault.kind === 'pause') return fault.nodes.some((one) => one === node);
  if (fault.kind === 'membership') return fault.node === node && fault.leads !== true && fault.adds !== true;
  if (fault.kind !== 'partition') return false;
  const cut = new Set<string>(fault.cut.flatMap(([from, to]) => (from === node ? [to] : to === node ? [from] : [])));
  return nodes.filter((member) => !cut.has(member)).length * 2 <= nodes.length;
}

/**
 * A run with its faults. `damaged` lists the nodes that need not recover, because their data was corrupted, they had
 * a valid reason to refuse to start, or they did not rejoin after a membership change.
 */
export type InjectedRun = FaultCoverageInput & { readonly damaged: readonly string[] };
