/** Describes a fault in a clause, such as `while n1 was paused`. Verdicts and incidents both quote these clauses. */
import { joinNames } from '../../core/format.ts';
import { describeMessageProblem } from '../../core/observed/messages.ts';
import type { Link } from '../../environments/faults.ts';
import { findSides } from '../../nemesis/grudge.ts';
import { readRoles } from '../../nemesis/target-label.ts';
import type { LoggedFault } from './fault-log.ts';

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
        : `while a thread of ${nodes} was paused`;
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
