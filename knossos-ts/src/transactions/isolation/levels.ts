/**
 * Isolation levels (Adya 1999; Daudjee & Salem 2004 for sessions). Each of four levels has three forms: plain, with the
 * order of each process (`strong-session-`), and with real time (`strong-`). A stronger level or form implies the weaker
 * ones. The strong form of serializable is strict serializability.
 */

import type { TransactionModel } from '../models.ts';

/** The base levels, weakest first. */
const bases = ['read-uncommitted', 'read-committed', 'snapshot-isolation', 'serializable'] as const;
type Base = (typeof bases)[number];

/** The prefixes of the three forms, weakest first. */
const forms = ['', 'strong-session-', 'strong-'] as const;

export type IsolationLevel =
  | Base
  | `strong-session-${Base}`
  | `strong-${Exclude<Base, 'serializable'>}`
  | 'strict-serializable';

/** The form and base of a level, as indices that count from the weakest. */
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

export const rankOf: ReadonlyMap<IsolationLevel, Rank> = new Map(ranks);

/** All levels, strongest first. Each level comes after all levels that imply it. */
export const isolationLevels: readonly IsolationLevel[] = ranks.map(([level]) => level).toReversed();

export const levelAt = (rank: Rank): IsolationLevel =>
  (ranks[rank.form * bases.length + rank.base] as (typeof ranks)[number])[0];

/** Whether level `one` is at least as strong as level `other`. */
export function impliesLevel(one: IsolationLevel, other: IsolationLevel): boolean {
  const [stronger, weaker] = [rankOf.get(one), rankOf.get(other)];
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

/** Returns the strongest levels that hold if `verdict` is true, or the weakest violated levels if it is false. */
export function extremes(levels: ReadonlyMap<IsolationLevel, LevelVerdict>, verdict: boolean): IsolationLevel[] {
  const all = isolationLevels.filter((level) => levels.get(level) === verdict);
  const isCovered = (one: IsolationLevel, other: IsolationLevel): boolean =>
    one !== other && (verdict ? impliesLevel(other, one) : impliesLevel(one, other));
  return all.filter((one) => !all.some((other) => isCovered(one, other)));
}

/** Whether the level is one of the three forms of serializability. */
export const isSerializable = (level: IsolationLevel): boolean => impliesLevel(level, 'serializable');

export const usesRealTime = (level: IsolationLevel): boolean => rankOf.get(level)?.form === 2;
