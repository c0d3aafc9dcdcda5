/** Says what was wrong with the cluster when something happened: `while n1 was cut off from n2 and n3`. */
import { capitalize } from '../../../core/format.ts';
import type { LoggedFault } from '../fault-log.ts';

/** More would hide the sentence that follows. */
const mostFaults = 2;

/**
 * The sentence with what was wrong at that time. `faults`: the likely causes, the most likely first; others are only named
 * if all were active. Packets that are late or lost are rarely the cause, so they come last, and only if nothing else was
 * wrong.
 */
export function inCircumstances(sentence: string, faults: readonly LoggedFault[], at: number): string {
  const [first, ...others] = faults.filter(({ begin }) => begin.fault.kind !== 'packets');
  if (first === undefined) {
    const [packets] = faults;
    return packets === undefined ? sentence : `${sentence.replace(/\.$/, '')}, ${circumstance(packets, at)}.`;
  }
  const active = [first, ...others].filter((fault) => !isOver(fault, at));
  const named = active.includes(first) ? active.slice(0, mostFaults) : [first];
  const clause = [...new Set(named.map((fault) => circumstance(fault, at)))].join(' and ');
  return `${capitalize(clause)}, ${startOf(sentence)}`;
}

const isOver = ({ endedAt }: LoggedFault, at: number): boolean => endedAt !== null && endedAt <= at;

/** `at`: nanoseconds since the run began. */
export function circumstance(fault: LoggedFault, at: number): string {
  const { begin } = fault;
  const over = isOver(fault, at);
  const nodes = namesOf(targetsOf(begin));
  const [was, had] = begin.nodes.length === 1 ? ['was', 'had'] : ['were', 'had'];
  switch (begin.fault.kind) {
    case 'partition':
      return cutOff(begin.targets, over, at < fault.active.from && fault.proof.held);
    case 'kill':
      if (begin.fault.power === true)
        return over ? `after ${nodes} ${had} lost power` : `while ${nodes} ${was} without power`;
      return over ? `after ${nodes} ${had} been killed and restarted` : `while ${nodes} ${was} down after a kill`;
    case 'pause':
      return over ? `after ${nodes} ${had} been paused` : `while ${nodes} ${was} paused`;
    case 'clock': {
      const clocks = begin.nodes.length === 1 ? `the clock of ${nodes}` : `the clocks of ${nodes}`;
      return over ? `after ${clocks} ${had} been wrong` : `while ${clocks} ${was} wrong`;
    }
    case 'packets': {
      const interference = { delay: 'delayed', loss: 'lost', duplicate: 'duplicated', reorder: 'reordered' } as const;
      const { type } = begin.fault.weather;
      const how = type === 'hold' ? 'held back' : type === 'rate' ? 'slowed down' : interference[type];
      return over ? `after packets had been ${how}` : `while packets were ${how}`;
    }
    case 'disk': {
      const disks = begin.nodes.length === 1 ? `the disk of ${nodes}` : `the disks of ${nodes}`;
      return over ? `after ${disks} had failed` : `while ${disks} ${was} failing`;
    }
    case 'membership':
      break;
  }
  if (begin.fault.hasty === true && begin.fault.leads !== true)
    return `after a request to ${begin.fault.adds === true ? 'add' : 'remove'} ${nodes}`;
  return begin.fault.leads === true ? `after ${nodes} had been made leader` : removed(nodes, over);
}

const removed = (nodes: string, over: boolean): string =>
  over ? `after ${nodes} had been removed and added again` : `while ${nodes} was removed from the cluster`;

/**
 * The sides of a plain partition are `n1 (primary) n2 | n3 n4 n5`, those of one that cuts one direction `n1 -/-> n2`. The
 * liveness phase names one side: `n3 for good`. `isBeginning`: it was ordered, and not yet proved.
 */
function cutOff(targets: string, over: boolean, isBeginning: boolean): string {
  const [, from = '', how, to = ''] = /^(.*?)(?: (\||-\/->) (.*)| for good)$/.exec(targets) ?? [];
  const [one, other] = [wordsOf(from), how === undefined ? ['the others'] : wordsOf(to)];
  if (one === null || other === null)
    return over ? `after the partition ${targets}` : `during the partition ${targets}`;
  const [left, right] = [namesOf(one), namesOf(other)];
  if (how === '-/->')
    return over ? `after ${left} had been unable to reach ${right}` : `while ${left} could not reach ${right}`;
  const verb = `${one.length === 1 ? 'was' : 'were'}${isBeginning ? ' being' : ''}`;
  return over ? `after ${left} had been cut off from ${right}` : `while ${left} ${verb} cut off from ${right}`;
}

/** The nodes, with remarks such as `(primary)` if `targets` lists nothing else. */
function targetsOf({ targets, nodes }: LoggedFault['begin']): readonly string[] {
  const words = wordsOf(targets) ?? [];
  const isSame = words.length === nodes.length && words.every((word, index) => word.split(' ')[0] === nodes[index]);
  return isSame ? words : nodes;
}

/** The nodes with their remarks, as in `n1 n2 (primary)`; null if there is something else. */
const wordsOf = (targets: string): readonly string[] | null =>
  /^[\w.:-]+(?: \([\w -]+\))?(?: [\w.:-]+(?: \([\w -]+\))?)*$/.test(targets) && !/^ring | - /.test(targets)
    ? (targets.match(/[\w.:-]+(?: \([\w -]+\))?/g) ?? null)
    : null;

/** `n1, n2 and n3`. */
export const namesOf = (names: readonly string[]): string =>
  names.length < 2 ? (names[0] ?? 'no node') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

/** Only ordinary words lose their capitalize, not names. */
const startOf = (sentence: string): string =>
  /^(?:Process|Replica|All|No|Nothing|The|A|An|With|Of|Two|Three) /.test(sentence)
    ? sentence.charAt(0).toLowerCase() + sentence.slice(1)
    : sentence;
