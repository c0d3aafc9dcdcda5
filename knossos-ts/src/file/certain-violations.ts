/**
 * Decides whether a violation of a detected model is certain. A history does not record what the store guarantees, so a
 * violation counts only if the history also violates every common variant of the model.
 *
 * That takes a second check. The counterexample of the first check cannot decide it: an anomaly that a variant allows
 * may precede one that none allows, and the time limit determines which of them the counterexample shows.
 */
import { toCounterexample } from '../check/anomaly-counterexample.ts';
import { buildAnalysis } from '../check/summary.ts';
import type { IsolationVerdict } from '../consistency/verdict.ts';
import { keysOf } from '../data-types/cells.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList, sameValue, valueKey } from '../history/value.ts';
import type { FileModel } from '../invariants/catalogue.ts';
import type { Counterexample, KeyVerdict, Verdict } from '../verdict.ts';
import { detectionDoubt, zeroDoubt } from './detection-doubts.ts';
import type { FileAnalysis } from './file-options.ts';
import type { Usages } from './model-choice.ts';
import {
  asksToShare,
  exclusiveHolds,
  indeterminate,
  lenientRegister,
  numericStatuses,
  reentrantLock,
  releaseByToken,
  type Rewrite,
} from './variants.ts';

/** Further checks of the same file. */
export interface Rechecks {
  /** Whether the time limit has passed, so that a check may have missed a violation. */
  readonly isLate: () => boolean;
  /**
   * Rewrites the history, and checks the result against the detected model. Returns undefined if the rewrite changes
   * nothing.
   */
  readonly rewritten: (createRewrite: () => Rewrite) => Promise<readonly KeyVerdict[] | undefined>;
  readonly totalQueue: () => Promise<readonly KeyVerdict[]>;
  readonly readUncommitted: () => Promise<IsolationVerdict | undefined>;
  readonly unwrittenRead: () => Promise<Verdict>;
  /**
   * Returns why a queue's violation is uncertain if its dequeues seem to return each message inside a wrapper, such as
   * a record with metadata. Otherwise returns undefined.
   */
  readonly envelope: () => Promise<string | undefined>;
}

/** Downgrades the violations of `analysis` to `unknown` unless they are certain. */
export async function keepCertainViolations(
  analysis: FileAnalysis,
  usages: Usages,
  rechecks: Rechecks,
): Promise<FileAnalysis> {
  const { model, detected, verdict } = analysis;
  if (verdict.valid !== false) return analysis;
  const certain = await findCertain(analysis, usages, rechecks);
  if (certain === undefined) return analysis;
  const doubt = (found: Counterexample): string | undefined => {
    if (detected === undefined) return zeroDoubt;
    return detected.fit === 'strict' ? enforceAdvice(model) : detectionDoubt(found, { model, ...usages });
  };
  const violated = analysis.keys.filter((one) => one.verdict.valid === false);
  const byKey = new Map(certain.map((found) => [valueKey(found.key), found]));
  // A variant of the model may group the keys differently, so the key of its counterexample may match none of the
  // violated keys.
  const regrouped = violated.some(({ key }) => byKey.has(valueKey(key))) ? undefined : certain[0];
  const owner = regrouped && (violated.find(({ key }) => isRelated(key, regrouped)) ?? violated[0]);
  const isLate = rechecks.isLate();
  const keys = analysis.keys.map((one): KeyVerdict => {
    if (one.verdict.valid !== false) return one;
    const found = one.verdict.counterexample;
    const why = doubt(found);
    if (why === undefined && certain.length > 0) return one;
    const counterexample = one === owner ? regrouped : byKey.get(valueKey(one.key));
    if (counterexample !== undefined) return { ...one, verdict: { valid: false, counterexample } };
    const late = isLate ? 'The time limit was reached before a recheck could confirm that; raise --for. ' : '';
    const detail = `${found.sentence} ${late}${why ?? `${variantDoubt(model)} ${enforceAdvice(model)}`}`;
    return { ...one, verdict: { valid: 'unknown', reason: 'error', detail } };
  });
  return { ...analysis, ...buildAnalysis(keys, analysis.tied, analysis.milliseconds) };
}

const variantDoubt = (model: FileModel): string =>
  model === 'unordered-queue'
    ? 'A queue that may deliver late (--model total-queue) may allow that: only a drain, or --final-reads, shows that no value is left.'
    : `A common variant of ${model} may allow that.`;

const enforceAdvice = (model: FileModel): string =>
  `The model was detected automatically; if the store should satisfy it, use --model ${model}`;

/** Whether the counterexample may belong to this key or group of keys. */
function isRelated(group: Value, { key, operations }: Counterexample): boolean {
  const used = [key, ...(isList(key) ? key : []), ...operations.flatMap((one) => (one.f === 'txn' ? keysOf(one) : []))];
  return [group, ...(isList(group) ? group : [])].some((one) => used.some((other) => sameValue(one, other)));
}

const counterexamplesOf = (verdicts: readonly Verdict[]): readonly Counterexample[] =>
  verdicts.flatMap((verdict) => (verdict.valid === false ? [verdict.counterexample] : []));

const violationsOn = (keys: readonly KeyVerdict[]): readonly Counterexample[] =>
  counterexamplesOf(keys.map(({ verdict }) => verdict));

/**
 * Returns the violations that remain under every common variant of the model. Returns undefined if no variant differs
 * from the model on this history.
 */
async function findCertain(
  analysis: FileAnalysis,
  usages: Usages,
  rechecks: Rechecks,
): Promise<readonly Counterexample[] | undefined> {
  const { model, detected } = analysis;
  if (model === 'owned-lock') return findInOwnedLock(analysis, usages, rechecks);
  if (detected === undefined) return undefined;
  if (detected.fit === 'strict') return counterexamplesOf([await rechecks.unwrittenRead()]);
  if (detected.functions.includes('txn')) return findInTransactions(analysis, usages, rechecks);
  if (model === 'unordered-queue') return violationsOn(await rechecks.totalQueue());
  if (model === 'mutex')
    return findInLock(analysis, usages, rechecks, (isNamed) => {
      const lock = reentrantLock(isNamed);
      return (event) => (usages.lock.answersOk && isNilAcquire(event) ? lock({ ...event, type: 'fail' }) : lock(event));
    });
  const { upserts, emptyString, hasReadArguments } = usages;
  if (!upserts && emptyString === 'value' && !hasReadArguments) return undefined;
  const lenient = await rechecks.rewritten(() => lenientRegister(usages));
  return lenient && violationsOn(lenient);
}

/** Redis's `SET NX` answers OK for a grant, and nil for a refusal. */
const isNilAcquire = ({ type, f, value }: HistoryEvent): boolean => type === 'ok' && f === 'acquire' && value === null;

/**
 * Returns the violations that remain under two more lenient interpretations of a lock's history:
 * - The lock is reentrant. `variant(false)` rewrites the history for this case.
 * - There are several reentrant locks, and each operation's argument names its lock. `variant(true)` rewrites the
 *   history for this case.
 *
 * In both cases, an argument such as `:read` makes an acquire shared.
 */
async function findInLock(
  analysis: FileAnalysis,
  usages: Usages,
  rechecks: Rechecks,
  variant: (isNamed: boolean) => Rewrite,
): Promise<readonly Counterexample[] | undefined> {
  const lenient = (isNamed: boolean): Rewrite => {
    const exclusive = exclusiveHolds(({ value }) => asksToShare(value));
    const rewrite = variant(isNamed);
    return (event) => rewrite(exclusive(event));
  };
  const reentrant = await rechecks.rewritten(() => lenient(false));
  const found = reentrant && violationsOn(reentrant);
  if (found?.length === 0 || !usages.hasLockArguments) return found;
  const named = violationsOn((await rechecks.rewritten(() => lenient(true))) ?? []);
  // A counterexample without an acquire means that a release had an argument that no acquire had. In that case the
  // arguments are not lock names.
  const areNames = named.every(({ operations }) => operations.some(({ f }) => f === 'acquire'));
  return areNames ? named : (found ?? violationsOn(analysis.keys));
}

/**
 * Returns the violations of an owned lock that do not depend on what a result of 0 means: a fencing token or a refusal.
 * This check runs even if the user chose the model, because the model does not settle the meaning of 0.
 */
async function findInOwnedLock(
  analysis: FileAnalysis,
  usages: Usages,
  rechecks: Rechecks,
): Promise<readonly Counterexample[] | undefined> {
  const { hasZero, hasOtherTokens, hasUnmatchedRelease } = usages.lock;
  const one = !hasOtherTokens;
  if (analysis.detected === undefined) {
    const keys = hasZero ? await rechecks.rewritten(() => numericStatuses({ zero: true, one })) : undefined;
    return keys && violationsOn(keys);
  }
  // A text that was taken for an owner may also be a refusal.
  if (usages.lock.hasOwnersInResults) return [];
  const find = (zero: boolean) =>
    findInLock(analysis, usages, rechecks, (isNamed) => {
      const owners = releaseByToken();
      const statuses = numericStatuses({ zero, one });
      const lock = reentrantLock(isNamed);
      return (event) => lock(statuses(hasUnmatchedRelease ? owners(event) : event));
    });
  const found = await find(false);
  return hasZero && found?.length !== 0 ? find(true) : found;
}

/**
 * Returns the certain violations of a transactional history. The store may guarantee only a weak isolation level, so a
 * violation is certain only if even the weakest level forbids it.
 */
async function findInTransactions(
  analysis: FileAnalysis,
  usages: Usages,
  rechecks: Rechecks,
): Promise<readonly Counterexample[]> {
  const weakest = await rechecks.readUncommitted();
  if (weakest?.valid === false) {
    const { anomaly = 'no-order', operations, ...rest } = weakest.counterexample;
    const last = operations.findLast(({ type }) => type === 'ok') ?? operations.at(-1);
    if (last === undefined) return violationsOn(analysis.keys);
    return [toCounterexample(keysOf(last)[0] ?? null, { ...rest, anomaly, operations }, last.id)];
  }
  if (weakest?.valid !== true) {
    // The isolation checkers skip keys with repeated values and some kinds of operation, so look separately for
    // violations of the weakest level.
    const unwritten = counterexamplesOf([await rechecks.unwrittenRead()]);
    const weakestOnly = violationsOn(analysis.keys).filter(({ anomaly }) => anomaly?.level === 'read-uncommitted');
    if (unwritten.length + weakestOnly.length > 0) return [...unwritten, ...weakestOnly];
  }
  if (analysis.detected?.functions.length === 1) return [];
  const outside = await rechecks.rewritten(() => {
    // Make every transaction indeterminate, so that only operations outside transactions can cause a violation.
    const first = lenientRegister(usages);
    const second = indeterminate(() => true);
    return (event) => (event.f === 'txn' ? second(event) : first(event));
  });
  return violationsOn(outside ?? []);
}
