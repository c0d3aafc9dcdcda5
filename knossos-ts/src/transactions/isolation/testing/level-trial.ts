/** Compares the isolation checker with brute force on one tiny list history. */
import { EventColumns } from '../../../intake/event-columns.ts';
import type { Random } from '../../../testing/seeded.ts';
import {
  isolationAnalysis,
  judgeLists,
  OffenderSearch,
  JudgedPrefixes,
  findProof,
  type Offense,
} from '../lists/check-lists.ts';
import { type IsolationAnomaly, impliesLevel, isolationLevels, rankOf, type IsolationLevel } from '../../levels.ts';
import { streamedLists, ListTransactions } from '../lists/list-transactions.ts';
import { isCommitted, isSerializable, isSnapshotIsolated } from './level-oracle.ts';
import { tinyHistory, type Shape, type TinyHistory, type TinyTransaction } from './tiny-histories.ts';

/** Returns, for each transaction, a bit set of the transactions that must precede it in this form of a level. */
function requiredOrder({ transactions, events }: TinyHistory, form: number): readonly number[] {
  const precedes = (one: TinyTransaction, other: TinyTransaction): boolean =>
    form > 0 &&
    one.returned < other.called &&
    (one.process === other.process || (form === 2 && events[one.returned]!.time < events[other.called]!.time));
  return transactions.map((other) =>
    transactions.reduce((set, one, position) => (precedes(one, other) ? set | (1 << position) : set), 0),
  );
}

/**
 * Decides a level by brute force. Returns undefined if the history has a direct anomaly that the level's formal
 * definition does not cover.
 */
export function isAllowed(
  level: IsolationLevel,
  history: TinyHistory,
  shape: Shape,
  { anomalies }: { readonly anomalies: readonly Pick<IsolationAnomaly, 'anomaly' | 'cycle'>[] },
): boolean | undefined {
  const { form, base } = rankOf.get(level)!;
  const before = requiredOrder(history, form);
  if (base === 3) return isSerializable(history, before, shape);
  if (base === 2) return isSnapshotIsolated(history, before, shape);
  const isOpen = anomalies.some(({ anomaly, cycle }) => (base === 1 ? anomaly === 'internal' : cycle.length === 0));
  return isOpen ? undefined : isCommitted(history, before, { shape, withReads: base === 1 });
}

/**
 * Whether the offending transaction is the first: the history must violate the level after that transaction has
 * returned, but not before.
 */
function isFirst({ impossible }: Offense, history: TinyHistory, form: number): boolean {
  const last = history.transactions.find(({ called }) => called === impossible)!;
  const isAllowedWithout = (isOpen: (one: TinyTransaction) => boolean): boolean => {
    const known = history.transactions.map((one): TinyTransaction =>
      one.type === 'ok' && isOpen(one) ? { ...one, type: 'info', returned: Infinity } : one,
    );
    const part = { ...history, transactions: known };
    return isSerializable(part, requiredOrder(part, form), 'list');
  };
  const isLater = ({ returned }: TinyTransaction): boolean => returned > last.returned;
  return !isAllowedWithout(isLater) && isAllowedWithout((one) => one === last || isLater(one));
}

/** Returns the names of the anomalies, or `valid`. @throws Error when the check and brute force disagree. */
export function tryListLevels(random: Random): readonly string[] {
  const history = tinyHistory(random, 'list');
  const lists = new ListTransactions();
  const columns = new EventColumns(history.events, { ties: 'ordered' }, lists);
  columns.advance(history.events.length);
  const transactions = streamedLists(lists, columns);
  const judged = judgeLists(transactions, () => false);
  const analysis = isolationAnalysis(transactions, judged);
  const fail = (what: string): never => {
    const lines = history.events.map(
      ({ index, process, type, value }) => `${index} p${process} ${type} ${JSON.stringify(value)}`,
    );
    const found = analysis.anomalies.map((one) =>
      JSON.stringify({ ...one, operations: one.operations.map(({ id }) => id) }),
    );
    throw new Error([what, ...lines, ...found].join('\n'));
  };
  for (const level of isolationLevels) {
    const expected = isAllowed(level, history, 'list', analysis);
    const found = analysis.levels.get(level);
    if (expected !== undefined && found !== expected) fail(`${level} is ${expected}, found ${found}`);
  }
  for (const { anomaly, verified } of analysis.anomalies) if (!verified) fail(`${anomaly} could not be verified`);
  for (const level of ['serializable', 'strong-session-serializable', 'strict-serializable'] as const) {
    if (analysis.levels.get(level) !== false) continue;
    const offenderSearch = new OffenderSearch(
      new JudgedPrefixes(transactions, () => false),
      level,
      findProof(level, judged)!,
    );
    for (const _ of offenderSearch.search());
    const offense = offenderSearch.result();
    if (!offense.verified || !isFirst(offense, history, rankOf.get(level)!.form))
      fail(`${level} blames ${offense.impossible}`);
  }
  for (const { anomaly, level } of analysis.anomalies)
    if (anomaly.startsWith('G2-item') && !impliesLevel(level, 'serializable')) fail(`${anomaly} for ${level}`);
  if (analysis.breaks.length > 0 && analysis.anomalies.length === 0) fail('nothing explains the violation');
  return analysis.anomalies.length === 0 ? ['valid'] : [...new Set(analysis.anomalies.map(({ anomaly }) => anomaly))];
}
