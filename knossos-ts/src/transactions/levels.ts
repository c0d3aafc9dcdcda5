/**
 * Isolation levels (Adya 1999; Daudjee & Salem 2004 for sessions). Each of the four base levels has three forms: the
 * plain form, a form that also respects the order of each process (`strong-session-`), and a form that also respects
 * real time (`strong-`). A stronger level or form implies the weaker ones. The strong form of serializable is strict
 * serializability. Read atomic lies between read committed and snapshot isolation, and has only the plain form.
 */

import type { Evidence } from '../evidence.ts';
import type { Anomaly, TransactionEdge } from './anomalies.ts';
import type { TransactionModel } from './models.ts';

/** The base levels, weakest first. */
const bases = ['read-uncommitted', 'read-committed', 'snapshot-isolation', 'serializable'] as const;
type Base = (typeof bases)[number];

/** The prefixes of the three forms, weakest first. */
const forms = ['', 'strong-session-', 'strong-'] as const;

export type IsolationLevel =
  | Base
  | `strong-session-${Base}`
  | `strong-${Exclude<Base, 'serializable'>}`
  | 'strict-serializable'
  | 'read-atomic';

/** The form and base of a level, as indices into `forms` and `bases`. Read atomic lies between two bases. */
export interface Rank {
  readonly form: number;
  readonly base: number;
}

const ranks: readonly (readonly [IsolationLevel, Rank])[] = forms.flatMap((prefix, form) =>
  bases.map((name, base): [IsolationLevel, Rank] => {
    const level = `${prefix}${name}` as const;
    return [level === 'strong-serializable' ? 'strict-serializable' : level, { form, base }];
  }),
);

export const rankOf: ReadonlyMap<IsolationLevel, Rank> = new Map(ranks).set('read-atomic', { form: 0, base: 1.5 });

/** The levels that every check decides, strongest first. Each level comes after all levels that imply it. */
export const isolationLevels: readonly IsolationLevel[] = ranks.map(([level]) => level).toReversed();

/** `isolationLevels` plus `read-atomic`, which needs a separate pass and is decided only on request. */
export const allLevels: readonly IsolationLevel[] = isolationLevels.toSpliced(
  isolationLevels.indexOf('read-committed'),
  0,
  'read-atomic',
);

export const levelAt = (rank: Rank): IsolationLevel =>
  (ranks[rank.form * bases.length + rank.base] as (typeof ranks)[number])[0];

/** Whether level `one` is at least as strong as level `other`. */
export function impliesLevel(one: IsolationLevel, other: IsolationLevel): boolean {
  const stronger = rankOf.get(one);
  const weaker = rankOf.get(other);
  if (stronger === undefined || weaker === undefined) return false;
  return stronger.form >= weaker.form && stronger.base >= weaker.base;
}

/** The isolation level that is equivalent to each model. */
export const levelOf: { readonly [model in TransactionModel]: IsolationLevel } = {
  'strict-serializable': 'strict-serializable',
  'session-serializable': 'strong-session-serializable',
  serializable: 'serializable',
};

/** Whether a level holds; `unknown` if that could not be decided. */
export type LevelVerdict = boolean | 'unknown';

/**
 * Returns the levels that summarize one verdict:
 * - For `true`, the strongest levels that hold.
 * - For `false`, the weakest levels that are violated.
 */
function boundaryLevels(levels: ReadonlyMap<IsolationLevel, LevelVerdict>, verdict: boolean): IsolationLevel[] {
  const all = allLevels.filter((level) => levels.get(level) === verdict);
  const isCovered = (one: IsolationLevel, other: IsolationLevel): boolean =>
    one !== other && (verdict ? impliesLevel(other, one) : impliesLevel(one, other));
  return all.filter((one) => !all.some((other) => isCovered(one, other)));
}

/** Whether the level is one of the three forms of serializability. */
export const isSerializable = (level: IsolationLevel): boolean => impliesLevel(level, 'serializable');

export const usesRealTime = (level: IsolationLevel): boolean => rankOf.get(level)?.form === 2;

/** The result of checking all isolation levels. */
export interface IsolationAnalysis {
  /** The verdict of each level, strongest first. */
  readonly levels: ReadonlyMap<IsolationLevel, LevelVerdict>;
  /** The strongest levels that hold. */
  readonly holds: readonly IsolationLevel[];
  /** The weakest levels that are ruled out. */
  readonly breaks: readonly IsolationLevel[];
  /** The levels that could not be decided, strongest first. Absent if all were decided. */
  readonly undecided?: readonly IsolationLevel[];
  /** The anomalies found, most severe first. */
  readonly anomalies: readonly IsolationAnomaly[];
}

export function withLevels(
  verdicts: ReadonlyMap<IsolationLevel, LevelVerdict>,
  anomalies: readonly IsolationAnomaly[],
): IsolationAnalysis {
  const levels = new Map(
    allLevels.filter((level) => verdicts.has(level)).map((level) => [level, verdicts.get(level)!]),
  );
  const undecided = [...levels.keys()].filter((level) => levels.get(level) === 'unknown');
  const open = undecided.length === 0 ? {} : { undecided };
  return { levels, holds: boundaryLevels(levels, true), breaks: boundaryLevels(levels, false), ...open, anomalies };
}

export interface IsolationAnomaly extends Evidence<TransactionEdge> {
  readonly anomaly: Anomaly;
  /** The weakest level that the anomaly rules out. */
  readonly level: IsolationLevel;
  /**
   * A second cycle, present only if `cycle` relies on an assumption about which of two transactions wrote a key first.
   * This cycle follows from the opposite assumption. In both cycles, the edge descriptions state the assumed order.
   */
  readonly otherwise?: readonly TransactionEdge[];
}

/** Returns the anomalies that rule out the weakest levels. */
export const weakestAnomalies = ({ breaks, anomalies }: IsolationAnalysis): readonly IsolationAnomaly[] =>
  breaks.flatMap((level) => anomalies.find((one) => one.level === level) ?? []);
