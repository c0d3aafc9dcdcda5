/**
 * Adds the circumstances of a failure to its sentence, such as `while n1 was cut off from n2 and n3`. The wording states
 * only what happened at the same time, never a cause.
 */
import { type Operation, effectsOf } from 'knossos-ts';
import { haltsNodes, isMessageFault } from '../../../environments/faults.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { capitalize } from '../../../core/format.ts';
import { commandFunctions } from '../../../core/store-commands.ts';
import { type Disruption, covers } from '../../../report/timeline.ts';
import { describeFault } from '../../facts/fault-clauses.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';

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
  // A dump or a race takes long by design, because harness waits for the data to settle.
  if (completedAt - invokedAt < minSlowLatency || commandFunctions.includes(f)) return sentence;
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

/** Lowercases the first letter if the sentence starts with an ordinary word rather than a name. */
const decapitalize = (sentence: string): string =>
  /^(?:Process|Processes|Replica|Replicas|Operation|Transaction|Only|Every|All|No|Nothing|The|A|An|With|Of|Two|Three) /.test(
    sentence,
  )
    ? sentence.charAt(0).toLowerCase() + sentence.slice(1)
    : sentence;
