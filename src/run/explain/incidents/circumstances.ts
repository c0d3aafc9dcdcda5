/**
 * Adds the circumstances of a failure to its sentence, such as `while n1 was cut off from n2 and n3`. The wording states
 * only what happened at the same time, never a cause.
 */
import { type Operation, effectsOf } from 'knossos-ts';
import { type Link, haltsNodes, isMessageFault } from '../../../environments/faults.ts';
import { readRoles } from '../../../nemesis/target-label.ts';
import { findSides } from '../../../nemesis/grudge.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { describeMessageProblem } from '../../../core/messages.ts';
import { capitalize, joinNames } from '../../../core/format.ts';
import { type Disruption, covers } from '../../../report/timeline.ts';
import type { LoggedFault } from '../../judge/fault-log.ts';

/** The maximum number of faults in one clause. A longer clause would bury the main sentence. */
const maxFaults = 2;

/**
 * Returns a clause that describes the first few `faults` that are still active at time `at`. Packet faults are often
 * active for most of a run, so they are named only if there is no other fault.
 */
export function describeCircumstances(faults: readonly LoggedFault[], at: number): string | undefined {
  const clauses = describeActive(faults.filter(isMajor), at).slice(0, maxFaults);
  return clauses.length > 0 ? [...new Set(clauses)].join(' and ') : describeActive(faults, at)[0];
}

const isMajor = ({ begin }: LoggedFault): boolean => begin.fault.kind !== 'packets';

const describeActive = (faults: readonly LoggedFault[], at: number): readonly string[] =>
  faults.filter(({ endedAt }) => endedAt === null || endedAt > at).flatMap((fault) => describeFault(fault, at) ?? []);

/**
 * Limits a kill or a pause to the nodes that it kept down or paused at time `at`. Drops the fault if there were none.
 */
export const asOf = (
  faults: readonly LoggedFault[],
  at: number,
  disruptions: readonly Disruption[],
): readonly LoggedFault[] =>
  faults.flatMap((fault) => {
    const { begin } = fault;
    if (!haltsNodes(begin.fault)) return fault;
    const held = disruptions.filter((one) => one.fault === begin.id && covers(one, at)).map(({ node }) => node);
    return held.length === 0 ? [] : { ...fault, begin: { ...begin, nodes: held } };
  });

/** Puts the circumstances before the sentence, or after it if they are only a packet fault. */
export function withCircumstances(sentence: string, faults: readonly LoggedFault[], at: number): string {
  const clause = describeCircumstances(faults, at);
  if (clause === undefined) return sentence;
  return describeActive(faults.filter(isMajor), at).length === 0
    ? `${sentence.replace(/\.$/, '')}, ${clause}.`
    : `${capitalize(clause)}, ${decapitalize(sentence)}`;
}

/**
 * Prefixes `sentence` with the last fault that hit a single message before `at`, however long ago that was. Returns
 * undefined if there was no such fault.
 */
export function afterMessageFault(sentence: string, faults: readonly LoggedFault[], at: number): string | undefined {
  const last = faults.findLast(
    ({ begin, proof, begunAt }) => isMessageFault(begin.fault) && proof.held && begunAt <= at,
  );
  return last && `${capitalize(describeFault(last, at) ?? '')}, ${decapitalize(sentence)}`;
}

/** An operation that takes at least this many nanoseconds is slow enough to mention. */
const minSlowLatency = 1e8;

/**
 * If the offending operation was slow, appends a sentence that says when it returned, and whether one of `faults` ended
 * while it was pending. The checker's own sentence gives times only up to the invocation.
 */
export function withLateReturn(sentence: string, offending: Operation, faults: readonly LoggedFault[]): string {
  const { f, invokedAt, completedAt } = offending;
  if (completedAt - invokedAt < minSlowLatency) return sentence;
  const ended = faults.find(({ endedAt }) => endedAt !== null && endedAt > invokedAt && endedAt <= completedAt);
  const { target } = effectsOf(offending);
  const name = target === 'transaction' ? target : target === 'register' || target === 'any' ? f : `call to ${f}`;
  // Name the process if the sentence may describe operations other than the read that revealed the anomaly.
  const needsProcess = target === 'transaction' || (target === 'any' && !sentence.includes(f));
  const noun = needsProcess ? `${name} of process ${offending.process}` : name;
  const latency = formatElapsed(completedAt - invokedAt);
  if (ended === undefined) return `${sentence} The ${noun} returned ${latency} after it was invoked.`;
  const { kind } = ended.begin.fault;
  const fault = kind === 'kill' ? 'outage' : kind === 'partition' || kind === 'pause' ? kind : 'fault';
  return `${sentence} The ${noun} returned ${latency} after it was invoked, once the ${fault} had ended.`;
}

/**
 * Describes a fault that is active at time `at`, in nanoseconds since the start of the run. Returns null if the fault
 * is only a request to the system, with no lasting effect to describe.
 */
export function describeFault(fault: LoggedFault, at: number): string | null {
  const { begin } = fault;
  const nodes = joinWithRoles(begin.nodes, begin.targets);
  const isOne = begin.nodes.length === 1;
  const was = isOne ? 'was' : 'were';
  switch (begin.fault.kind) {
    case 'partition':
      return describePartition(begin, begin.fault.cut, at < fault.active.from && fault.proof.held);
    case 'kill':
      if (begin.fault.graceful === true)
        return `while ${nodes} ${was} ${begin.fault.upgrade === true ? 'down for an upgrade' : 'stopped'}`;
      return `while ${nodes} ${was} ${begin.fault.power === true ? 'without power' : 'down after a kill'}`;
    case 'pause':
      return begin.fault.thread === undefined
        ? `while ${nodes} ${was} paused`
        : `while a thread of ${nodes} was stalled`;
    case 'clock':
      return `while the ${isOne ? 'clock' : 'clocks'} of ${nodes} ${was} wrong`;
    case 'packets': {
      const interference = { delay: 'delayed', loss: 'lost', duplicate: 'duplicated', reorder: 'reordered' } as const;
      if (begin.fault.weather.type === 'message') return `after ${describeMessageProblem(begin.fault.weather)}`;
      const { type } = begin.fault.weather;
      return `while packets were ${type === 'hold' ? 'held back' : type === 'rate' ? 'slowed down' : interference[type]}`;
    }
    case 'disk':
      return `while the ${isOne ? 'disk' : 'disks'} of ${nodes} ${was} failing`;
    case 'corrupt':
      return `while the data of ${nodes} was being corrupted`;
    case 'admin':
      return `during a call of ${begin.fault.name} on ${nodes}`;
    case 'membership':
      break;
  }
  return begin.fault.hasty === true || begin.fault.leads === true
    ? null
    : `while ${nodes} was removed from the cluster`;
}

/** `isStarting` means that the partition was requested but not yet confirmed. */
function describePartition(
  { nemesis, nodes, targets }: LoggedFault['begin'],
  cut: readonly Link[],
  isStarting: boolean,
): string {
  const cutOff = (some: readonly string[], others: string): string =>
    `while ${joinWithRoles(some, targets)} ${some.length === 1 ? 'was' : 'were'}${isStarting ? ' being' : ''} cut off from ${others}`;
  if (nemesis === 'liveness') return cutOff(nodes, 'the others');
  const sides = findSides(cut);
  if (sides === null) return `during the partition ${targets}`;
  const to = joinWithRoles(sides.to, targets);
  return sides.isSymmetric
    ? cutOff(sides.from, to)
    : `while ${joinWithRoles(sides.from, targets)} could not reach ${to}`;
}

/** Lists nodes with the roles that a fault's label gives them: `n1 (primary) and n2`. */
function joinWithRoles(nodes: readonly string[], label: string): string {
  const roles: ReadonlyMap<string, string> = readRoles(label);
  return joinNames(nodes.map((node) => (roles.has(node) ? `${node} (${roles.get(node)})` : node)));
}

/** Lowercases the first letter if the sentence starts with an ordinary word rather than a name. */
const decapitalize = (sentence: string): string =>
  /^(?:Process|Processes|Replica|Replicas|Operation|Transaction|Only|Every|All|No|Nothing|The|A|An|With|Of|Two|Three) /.test(
    sentence,
  )
    ? sentence.charAt(0).toLowerCase() + sentence.slice(1)
    : sentence;
