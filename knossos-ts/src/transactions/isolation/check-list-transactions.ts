import { HistoryError } from '../../history/history-error.ts';
import type { HistoryEvent } from '../../history/operation.ts';
import { isList, showValue } from '../../history/value.ts';
import { EventColumns } from '../../intake/event-columns.ts';
import {
  offenderSearchTimeout,
  timeLimitReached,
  type TransactionAnalysis,
  type TransactionOptions,
  type TransactionVerdict,
} from '../analysis.ts';
import { transactionModels, type TransactionModel } from '../models.ts';
import { withoutRealTime } from '../without-real-time.ts';
import { isolationAnalysis, judgeLists, type JudgedLists } from './check-lists.ts';
import { Accusing, JudgedPrefixes, proofAgainst } from './first-impossible.ts';
import { levelPositions } from './known-history.ts';
import { levelOf } from './levels.ts';
import { streamedLists } from './list-history.ts';
import { ListTransactions } from './list-transactions.ts';

/** @throws HistoryError when the history is malformed, or contains anything but reads of lists and appends. */
export function checkListTransactions(
  events: Iterable<HistoryEvent>,
  options: TransactionOptions,
): TransactionAnalysis {
  const begun = performance.now();
  const lists = new ListTransactions();
  const isArray = Array.isArray(events);
  const columns = new EventColumns(
    isArray ? (events as readonly HistoryEvent[]) : undefined,
    { ties: options.ties ?? 'concurrent' },
    lists,
  );
  if (isArray) columns.advance(Infinity);
  else for (const event of events) columns.add(event);
  return checkListColumns(lists, columns, options, begun);
}

/** Like `checkListTransactions`, for events that `lists` has already read. The time limit counts from `started`. */
export function checkListColumns(
  lists: ListTransactions,
  columns: EventColumns,
  { initial = null, milliseconds = 60_000 }: TransactionOptions,
  begun: number,
): TransactionAnalysis {
  if (lists.obstacle !== undefined) {
    const index = columns.idOf(lists.obstacle.transaction);
    throw new HistoryError(`Event ${index}: expected transactions over lists, found ${lists.obstacle.what}`, { index });
  }
  const history = { ...streamedLists(lists, columns), positions: levelPositions(columns) };
  if (initial !== null && !(isList(initial) && initial.length === 0))
    throw new HistoryError(`Lists must start empty, but the initial value is ${showValue(initial)}`);
  const deadline = begun + milliseconds;
  const judged = judgeLists(history, () => performance.now() > deadline);
  const isolation = isolationAnalysis(history, judged);
  const isLate = offenderSearchTimeout(begun, deadline);
  const prefixes = new JudgedPrefixes(history);
  const verdicts = new Map(transactionModels.map((model) => [model, verdictOf(model, prefixes, judged, isLate)]));
  const analysis = { verdicts, transactions: judged.happened, milliseconds: performance.now() - begun, isolation };
  return columns.hasRealTime ? analysis : withoutRealTime(analysis);
}

const detail = {
  time: timeLimitReached,
  ambiguous: 'an element was appended twice to the same list, so its version order is unknown',
} as const;

function verdictOf(
  model: TransactionModel,
  prefixes: JudgedPrefixes,
  judged: JudgedLists,
  isLate: () => boolean,
): TransactionVerdict {
  const level = levelOf[model];
  const verdict = judged.levels.get(level);
  if (verdict === true) return { valid: true };
  const proof = verdict === false ? proofAgainst(level, judged) : undefined;
  const reason = judged.isUnclear ? 'ambiguous' : 'time';
  if (proof === undefined) return { valid: 'unknown', reason, detail: detail[reason] };
  const accusing = new Accusing(prefixes, level, proof);
  for (const _ of accusing.search()) if (isLate()) break;
  const { anomaly, sentence, operations, cycle, verified, impossible } = accusing.accuse();
  return {
    valid: false,
    counterexample: { model, anomaly, sentence, operations, impossible, cycle, verified },
  };
}
