/**
 * The identity of a failure: what went wrong, without the run's keys, nodes, values and times. Grouping, shrinking, replays
 * and known failures all compare identities with `matches`. An identity does not name a bug, because different bugs often
 * fail in the same way.
 */
import { type NodeWarning, warningKinds } from '../core/observed/node-warnings.ts';
import { modelNoun } from './labels.ts';

type Fields = Violation | Finding | Case;

export type FailureId = Fields & {
  /** The symptom under which version 1.0 recorded the same failure, if it differs. */
  readonly alias?: Fields;
};

/** A violated claim. Here and below, the fields run from coarse to fine. */
interface Violation {
  readonly kind: 'violation';
  readonly claim: string;
  /** Set if a live node was presumed dead, which breaks the system's assumptions, and `--claim` enforced the model anyway. */
  readonly hasFalseSuspicion?: true;
  /** Set if acknowledged data was lost or changed, and not merely read late. */
  readonly changesData?: true;
  /** Set if a read returned a value that no earlier write explains. */
  readonly isUnfounded?: true;
  /**
   * Tells apart the bugs of one run of the workloads `commands` and `races`: the type and facet of each difference between
   * replicas, or else the anomaly. All differences are listed, because their order depends on the leader.
   */
  readonly subjects?: readonly string[];
  /** The rule of the protocol that a node broke before the failure, such as `double-vote`. */
  readonly rule?: string;
  readonly anomaly?: string;
}

/** A stall, a crash or another finding. Its texts have no numbers, addresses or folders. */
interface Finding {
  readonly kind: 'finding';
  readonly finding: string;
  readonly rule?: string;
  /** The program's own error message, or the id of its assertion. */
  readonly message?: string;
  /** The source file from which the message comes. */
  readonly file?: string;
  /** The exit status, followed by the message or else by the last line of the output. */
  readonly error?: string;
  /** The position in the source, such as `systems/raft/node.ts:120:7`. */
  readonly location?: string;
}

/** The outcome of one case of a sweep, with the case's fault and site. */
interface Case {
  readonly kind: 'case';
  readonly outcome: string;
  readonly fault: string;
  readonly site: string;
}

/**
 * How closely two failures must agree, from the loosest to the strictest:
 *
 * - `kind`: the same claim, or the same finding. It suits runs with other seeds, in which one bug may show as a stale read
 *   or as a lost write.
 * - `harm`: in addition, lost data is still lost, no unwritten value appears, and a broken rule is still broken. It suits
 *   a shrunk or repeated run, which may reach a bug with other values.
 * - `symptom`: the fields that survive a rebuild are equal. Known failures and trends use it, and store only those fields.
 * - `build`: in addition, the anomaly, or the error and the line of a crash, are equal. It groups the runs of one command.
 */
export type Depth = 'kind' | 'harm' | 'symptom' | 'build';

/** Returns the fields of an identity that survive a rebuild. A broken rule replaces the anomaly, which is only its effect. */
export function toSymptom(id: FailureId): FailureId {
  if (id.kind === 'case') return { kind: id.kind, outcome: id.outcome, fault: id.fault, site: id.site };
  if (id.kind === 'finding') {
    const { kind, finding, message, file } = id;
    return { kind, finding, ...(message !== undefined && { message }), ...(file !== undefined && { file }) };
  }
  const { kind, claim, rule, changesData, anomaly } = id;
  return rule === undefined
    ? { kind, claim, ...(anomaly !== undefined && { anomaly }) }
    : { kind, claim, rule, ...(changesData && { changesData }) };
}

/** Returns a key that is equal for the identities that match at this depth. */
export function keyOf(id: FailureId, depth: 'symptom' | 'build'): string {
  const finer = id.kind === 'finding' ? [id.error, id.location] : id.kind === 'violation' ? [id.anomaly] : [];
  return JSON.stringify(depth === 'symptom' ? toSymptom(id) : [toSymptom(id), ...finer]);
}

const rankOf = (rule: string | undefined): number =>
  rule === undefined ? Infinity : warningKinds.indexOf(rule as NodeWarning['kind']);

/**
 * Whether the failure `found` is the failure `expected`. At the depth `harm`, `found` may show more: a stale read may turn
 * out to be a lost write, and a broken rule may turn out to follow from a more fundamental one.
 */
export function matches(found: FailureId, expected: FailureId, depth: Depth): boolean {
  if (depth === 'symptom' || depth === 'build' || found.kind === 'case' || expected.kind === 'case') {
    const fields = depth === 'build' ? depth : 'symptom';
    return keyOf(found, fields) === keyOf(expected, fields);
  }
  if (depth === 'harm' && rankOf(found.rule) > rankOf(expected.rule)) return false;
  if (found.kind === 'finding' && expected.kind === 'finding') {
    // A crash during a restart may be reported as an exit, or as a failure to restart.
    const isSameKind = [found, expected].every(isExit) || found.finding === expected.finding;
    // Either may match, because an edit moves the location, and different data changes the error text.
    return isSameKind && (found.error === expected.error || found.location === (expected.location ?? null));
  }
  if (found.kind !== 'violation' || expected.kind !== 'violation' || found.claim !== expected.claim) return false;
  if (depth === 'kind') return true;
  const [subject] = expected.subjects ?? [];
  return (
    found.hasFalseSuspicion === expected.hasFalseSuspicion &&
    (found.changesData === true || expected.changesData !== true) &&
    // Removing a write can leave a read of a value that was never written, which is another failure.
    (expected.isUnfounded === true || found.isUnfounded !== true) &&
    (subject === undefined || found.subjects?.includes(subject) === true)
  );
}

/** Returns the different symptoms of these failures. */
export const distinctSymptoms = (ids: readonly FailureId[]): readonly FailureId[] => [
  ...new Map(
    ids.map((id) => [keyOf(id, 'symptom'), { ...toSymptom(id), ...(id.alias && { alias: id.alias }) }]),
  ).values(),
];

/** A replacer for `JSON.stringify`, for the files that store symptoms. */
export const omitAlias = (key: string, value: unknown): unknown => (key === 'alias' ? undefined : value);

/**
 * Whether `known` has the symptom of every one of `ids`. False if there are none. Pass `matchesAliases` if version 1.0 may
 * have recorded `known`.
 */
export function areAllAmong(ids: readonly FailureId[], known: readonly FailureId[], matchesAliases = false): boolean {
  const isKnown = (id: FailureId): boolean => known.some((one) => matches(id, one, 'symptom'));
  return ids.length > 0 && ids.every((id) => isKnown(id) || (matchesAliases && isKnown(id.alias ?? id)));
}

/** The kinds of finding in which a process has ended, and only its own output can say why. */
export const exitFindings: readonly string[] = ['exit', 'no-restart'];

const isExit = (id: FailureId): boolean => id.kind === 'finding' && exitFindings.includes(id.finding);

/** Whether the symptom is an exit without a message. Any bug can cause one, so it is never like a known failure. */
export const isSilentExit = (one: FailureId): boolean =>
  one.kind === 'finding' && isExit(one) && one.message === undefined;

/** Returns a phrase such as `linearizability violated (stale read)`. It may contain a program's output. */
export function describeSymptom(id: FailureId): string {
  const one = toSymptom(id);
  if (one.kind === 'case') return `${one.outcome} after the fault "${one.fault}" at ${one.site}`;
  if (one.kind === 'finding') {
    const message = one.message === undefined ? (isSilentExit(one) ? ' without a message' : '') : `: ${one.message}`;
    return `${one.finding === 'liveness' ? 'stall' : one.finding}${message}${one.file === undefined ? '' : ` (${one.file})`}`;
  }
  const details = [
    one.rule ?? one.anomaly ?? 'no named anomaly',
    one.changesData === true ? 'data lost or changed' : [],
  ].flat();
  return `${modelNoun(one.claim)} violated (${details.join(', ')})`;
}
