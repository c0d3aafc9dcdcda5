/**
 * The symptoms of a failure: what went wrong, without the seed's keys, nodes, values and times. They survive a rebuild,
 * but they do not identify a bug, because different bugs often have the same symptom.
 */
import { modelNoun } from './labels.ts';

export type FailureSymptom = Symptom & {
  /** The symptom under which version 1.0 recorded the same failure, if it differs. */
  readonly alias?: Symptom;
};

type Symptom =
  /**
   * A violated claim, with the protocol rule that a node broke, or else with the anomaly. `changesData` accompanies a
   * rule if acknowledged data was lost or changed, so that a stale read and a lost write always differ.
   */
  | {
      readonly kind: 'violation';
      readonly claim: string;
      readonly rule?: string;
      readonly changesData?: true;
      readonly anomaly?: string;
    }
  /** A stall, a crash or another finding. A crash has its message without numbers, and its source file if known. */
  | {
      readonly kind: 'finding';
      readonly finding: string;
      readonly message?: string;
      readonly file?: string;
    }
  /** The outcome of one case of a sweep, with the case's fault and site. */
  | { readonly kind: 'case'; readonly outcome: string; readonly fault: string; readonly site: string };

/** The fields of every kind of `Symptom`. */
const fields = [
  'kind',
  'claim',
  'rule',
  'changesData',
  'anomaly',
  'finding',
  'message',
  'file',
  'outcome',
  'fault',
  'site',
];

/** Returns a key that is equal for equal symptoms, whatever the order of their fields. */
export const symptomKey = (symptom: FailureSymptom): string => JSON.stringify(symptom, fields);

/** A replacer for `JSON.stringify`, for the files that store symptoms. */
export const omitAlias = (key: string, value: unknown): unknown => (key === 'alias' ? undefined : value);

export const distinctSymptoms = (symptoms: readonly FailureSymptom[]): readonly FailureSymptom[] => [
  ...new Map(symptoms.map((one) => [symptomKey(one), one])).values(),
];

/**
 * Whether `known` contains every one of `symptoms`. False if there are none. Pass `matchesAliases` if version 1.0 may
 * have recorded `known`.
 */
export function areAllAmong(
  symptoms: readonly FailureSymptom[],
  known: readonly FailureSymptom[],
  matchesAliases = false,
): boolean {
  const keys = new Set(known.map(symptomKey));
  const isKnown = (one: FailureSymptom): boolean =>
    keys.has(symptomKey(one)) || (matchesAliases && one.alias !== undefined && keys.has(symptomKey(one.alias)));
  return symptoms.length > 0 && symptoms.every(isKnown);
}

/** The kinds of finding in which a process has ended, and only its own output can say why. */
export const exitFindings: readonly string[] = ['exit', 'no-restart'];

/** Whether the symptom is an exit without a message. Any bug can cause one, so it is never like a known failure. */
export const isSilentExit = (one: FailureSymptom): boolean =>
  one.kind === 'finding' && exitFindings.includes(one.finding) && one.message === undefined;

/** Returns a phrase such as `linearizability violated (stale read)`. It may contain a program's output. */
export function describeSymptom(one: FailureSymptom): string {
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
