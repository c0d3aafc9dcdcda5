/**
 * Merges the verdicts of the keys. The result is false if any key is violated, otherwise unknown if any key is
 * undecided, and otherwise true.
 */
import { count, pluralize, listed } from '../wording.ts';
import { showKey } from '../history/value.ts';
import type { Operation } from '../history/operation.ts';
import type { Analysis, Counterexample, KeyVerdict, Verdict } from '../verdict.ts';

/** Merges the key verdicts into an analysis. `tied` is the number of events that share their time with another. */
export const buildAnalysis = (keys: readonly KeyVerdict[], tied: number, milliseconds: number): Analysis => {
  const summary = summarize(keys);
  return { verdict: merge(keys, summary), keys, summary, tied, milliseconds };
};

function merge(keys: readonly KeyVerdict[], summary: string): Verdict {
  let counterexample: Counterexample | undefined;
  let undecided: KeyVerdict | undefined;
  for (const key of keys) {
    const { verdict } = key;
    if (verdict.valid === false) counterexample = earlier(counterexample, verdict.counterexample);
    if (verdict.valid === 'unknown') undecided ??= key;
  }
  if (counterexample !== undefined) return { valid: false, counterexample };
  if (undecided?.verdict.valid !== 'unknown') {
    const [only] = keys;
    return keys.length === 1 && only?.verdict.valid === true ? only.verdict : { valid: true };
  }
  return { valid: 'unknown', reason: undecided.verdict.reason, detail: `${summary} (${explainUndecided(keys)})` };
}

/** Says why the first undecided key is undecided. Returns undefined if every key has a verdict. */
export function explainUndecided(keys: readonly KeyVerdict[]): string | undefined {
  for (const { key, verdict } of keys)
    if (verdict.valid === 'unknown') return key === null ? verdict.detail : `key ${showKey(key)}: ${verdict.detail}`;
  return undefined;
}

/**
 * Returns the counterexample whose offending operation completed first. Times are compared before positions, because a
 * large file is checked in parts, and positions from different parts are not comparable.
 */
export function earlier(one: Counterexample | undefined, other: Counterexample): Counterexample {
  if (one === undefined) return other;
  const first = findOffender(one);
  const second = findOffender(other);
  if (first === undefined || second === undefined) return first === undefined ? other : one;
  return (second.completedAt - first.completedAt || second.returned - first.returned) < 0 ? other : one;
}

const findOffender = ({ operations, impossible }: Counterexample): Operation | undefined =>
  operations.find(({ id }) => id === impossible);

function summarize(keys: readonly KeyVerdict[]): string {
  if (keys.length === 0) return 'no operations';
  const named = (valid: Verdict['valid']): string[] =>
    keys.filter(({ verdict }) => verdict.valid === valid).map(({ key }) => showKey(key));
  const violated = named(false);
  const undecided = named('unknown');
  if (keys.length === 1) {
    const result = violated.length > 0 ? 'violated' : undecided.length > 0 ? 'undecided' : 'passed';
    const key = keys[0]?.key ?? null;
    return key === null ? result : `${result} on key ${showKey(key)}`;
  }
  const untested = keys.filter((one) => one.untested && one.verdict.valid === true).map(({ key }) => showKey(key));
  const passed = keys.length - violated.length - undecided.length - untested.length;
  return [
    `${count(passed)} of ${pluralize(keys.length, 'key')} passed`,
    ...(violated.length > 0 ? [`violated on ${formatKeys(violated)}`] : []),
    ...(undecided.length > 0 ? [`undecided on ${formatKeys(undecided)}`] : []),
    ...(untested.length > 0 ? [`nothing succeeded on ${formatKeys(untested)}`] : []),
  ].join('; ');
}

const formatKeys = (keys: readonly string[]): string =>
  keys.length > 3 ? `${count(keys.length)} keys` : `${keys.length === 1 ? 'key' : 'keys'} ${listed(keys)}`;
