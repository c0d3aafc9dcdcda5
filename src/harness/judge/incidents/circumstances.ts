/** Describes the faults around an event as a clause, such as `while n1 was cut off from n2 and n3`. */
import { capitalize } from '../../../core/format.ts';
import type { LoggedFault } from '../fault-log.ts';

/** The maximum number of faults in one clause. A longer clause would bury the main sentence. */
const maxFaults = 2;

/**
 * Adds a clause about the faults at time `at` to the sentence. `faults` lists the suspects, most likely first. If the
 * first suspect has ended, it is the only fault named. Packet faults are rarely the cause, so they are named only if
 * there is no other suspect, and at the end of the sentence.
 */
export function withCircumstances(sentence: string, faults: readonly LoggedFault[], at: number): string {
  const [first, ...others] = faults.filter(({ begin }) => begin.fault.kind !== 'packets');
  if (first === undefined) {
    const [packets] = faults;
    return packets === undefined ? sentence : `${sentence.replace(/\.$/, '')}, ${describeFault(packets, at)}.`;
  }
  const active = [first, ...others].filter((fault) => !hasEnded(fault, at));
  const named = active.includes(first) ? active.slice(0, maxFaults) : [first];
  const clause = [...new Set(named.map((fault) => describeFault(fault, at)))].join(' and ');
  return `${capitalize(clause)}, ${decapitalize(sentence)}`;
}

const hasEnded = ({ endedAt }: LoggedFault, at: number): boolean => endedAt !== null && endedAt <= at;

/** Describes one fault as seen at time `at`, in nanoseconds since the start of the run. */
export function describeFault(fault: LoggedFault, at: number): string {
  const { begin } = fault;
  const ended = hasEnded(fault, at);
  const nodes = joinNames(annotatedNodes(begin));
  const [was, had] = begin.nodes.length === 1 ? ['was', 'had'] : ['were', 'had'];
  switch (begin.fault.kind) {
    case 'partition':
      return describePartition(begin.targets, ended, at < fault.active.from && fault.proof.held);
    case 'kill':
      if (begin.fault.power === true)
        return ended ? `after ${nodes} ${had} lost power` : `while ${nodes} ${was} without power`;
      return ended ? `after ${nodes} ${had} been killed and restarted` : `while ${nodes} ${was} down after a kill`;
    case 'pause':
      return ended ? `after ${nodes} ${had} been paused` : `while ${nodes} ${was} paused`;
    case 'clock': {
      const clocks = begin.nodes.length === 1 ? `the clock of ${nodes}` : `the clocks of ${nodes}`;
      return ended ? `after ${clocks} ${had} been wrong` : `while ${clocks} ${was} wrong`;
    }
    case 'packets': {
      const interference = { delay: 'delayed', loss: 'lost', duplicate: 'duplicated', reorder: 'reordered' } as const;
      const { type } = begin.fault.weather;
      const how = type === 'hold' ? 'held back' : type === 'rate' ? 'slowed down' : interference[type];
      return ended ? `after packets had been ${how}` : `while packets were ${how}`;
    }
    case 'disk': {
      const disks = begin.nodes.length === 1 ? `the disk of ${nodes}` : `the disks of ${nodes}`;
      return ended ? `after ${disks} had failed` : `while ${disks} ${was} failing`;
    }
    case 'membership':
      break;
  }
  if (begin.fault.hasty === true && begin.fault.leads !== true)
    return `after a request to ${begin.fault.adds === true ? 'add' : 'remove'} ${nodes}`;
  return begin.fault.leads === true ? `after ${nodes} had been made leader` : describeRemoval(nodes, ended);
}

const describeRemoval = (nodes: string, ended: boolean): string =>
  ended ? `after ${nodes} had been removed and added again` : `while ${nodes} was removed from the cluster`;

/**
 * Describes a partition. `targets` is `n1 (primary) n2 | n3 n4 n5` for a symmetric partition, `n1 -/-> n2` for a
 * one-way partition, and `n3 for good` in the liveness phase. `isStarting` means that the partition was requested but
 * not yet confirmed.
 */
function describePartition(targets: string, ended: boolean, isStarting: boolean): string {
  const [, from = '', how, to = ''] = /^(.*?)(?: (\||-\/->) (.*)| for good)$/.exec(targets) ?? [];
  const [one, other] = [parseNodeList(from), how === undefined ? ['the others'] : parseNodeList(to)];
  if (one === null || other === null)
    return ended ? `after the partition ${targets}` : `during the partition ${targets}`;
  const [left, right] = [joinNames(one), joinNames(other)];
  if (how === '-/->')
    return ended ? `after ${left} had been unable to reach ${right}` : `while ${left} could not reach ${right}`;
  const verb = `${one.length === 1 ? 'was' : 'were'}${isStarting ? ' being' : ''}`;
  return ended ? `after ${left} had been cut off from ${right}` : `while ${left} ${verb} cut off from ${right}`;
}

/**
 * Returns the affected nodes. If `targets` lists exactly these nodes, their annotations such as `(primary)` are kept.
 */
function annotatedNodes({ targets, nodes }: LoggedFault['begin']): readonly string[] {
  const words = parseNodeList(targets) ?? [];
  const isSame = words.length === nodes.length && words.every((word, index) => word.split(' ')[0] === nodes[index]);
  return isSame ? words : nodes;
}

/**
 * Splits a list such as `n1 n2 (primary)` into nodes with their annotations. Returns null if the text is not such a
 * list.
 */
const parseNodeList = (targets: string): readonly string[] | null =>
  /^[\w.:-]+(?: \([\w -]+\))?(?: [\w.:-]+(?: \([\w -]+\))?)*$/.test(targets) && !/^ring | - /.test(targets)
    ? (targets.match(/[\w.:-]+(?: \([\w -]+\))?/g) ?? null)
    : null;

/** Joins names into `n1, n2 and n3`. */
export const joinNames = (names: readonly string[]): string =>
  names.length < 2 ? (names[0] ?? 'no node') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

/** Lowercases the first letter if the sentence starts with an ordinary word rather than a name. */
const decapitalize = (sentence: string): string =>
  /^(?:Process|Processes|Replica|Replicas|Operation|Only|Every|All|No|Nothing|The|A|An|With|Of|Two|Three) /.test(
    sentence,
  )
    ? sentence.charAt(0).toLowerCase() + sentence.slice(1)
    : sentence;
