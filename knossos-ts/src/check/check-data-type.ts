/**
 * Checks a history against a custom data type. The check runs in the calling thread, because a data type contains
 * functions, which cannot be sent to a worker.
 */
import type { DataType } from '../data-types/data-type.ts';
import type { Part } from '../data-types/parts.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { pairWithTies } from '../intake/pair-operations.ts';
import type { Analysis, Verdict } from '../verdict.ts';
import { probe } from './data-type-mistakes.ts';
import { partsWithUnreadable } from './interpret-operations.ts';
import { KeyTask, unknown, notStarted, Rounds, type Limits } from './key-task.ts';
import { MergeAudit } from './merge-audit.ts';
import { defaultBudget, type SyncCheckOptions } from './options.ts';
import { buildAnalysis } from './summary.ts';
import { checkUntilViolation } from './until-violation.ts';
import { unlessTimeUp, createWatch } from './watch.ts';

const clock = (): number => performance.now();

export interface DataTypeOptions extends Pick<SyncCheckOptions, 'budget' | 'ties' | 'witness'> {
  /**
   * Whether to decide every key and to shrink every counterexample thoroughly. Default false: once a key is violated,
   * the other keys and the counterexamples get a small budget, and a key that exceeds it is `unknown`.
   */
  readonly exhaustive?: boolean;
}

/**
 * Checks each key of the history with the search engine. If the data type throws, the verdict of that key is `unknown`.
 * If trial calls reveal a mistake in the data type's `step` or `key` function, every verdict that depends on the
 * mistake is `unknown` too.
 * @throws HistoryError if a malformed event is read before the time runs out.
 */
export function checkDataType(
  history: Iterable<HistoryEvent>,
  dataType: DataType<unknown>,
  options: DataTypeOptions = {},
): Analysis {
  const started = clock();
  const { milliseconds, bytes } = { ...defaultBudget, ...options.budget };
  const limits = { deadline: started + milliseconds, bytes, clock };
  const watch = createWatch(() => clock() >= limits.deadline);
  const read = unlessTimeUp(() => pairWithTies(history, options.ties ?? 'concurrent', watch));
  if (read === undefined) {
    const summary = 'undecided: stopped while reading the history';
    return { verdict: unknown('time', summary), keys: [], summary, tied: 0, milliseconds: clock() - started };
  }
  const { operations: all, tied } = read;
  const parts = partsWithUnreadable(dataType, all);
  const { witness, exhaustive = false } = options;
  const taskOptions = { witness, isCustom: true, shrinksBriefly: !exhaustive };
  const audit = new MergeAudit(dataType);
  const createTask = ({ key, operations }: Part): KeyTask => new KeyTask(audit.dataType, key, operations, taskOptions);
  const { always: mistake, ofViolation } = probe(dataType, all);
  const tasks = mistake === undefined ? parts.map(createTask) : [];
  const verdicts = (exhaustive ? checkAll : checkUntilViolation)(tasks, limits);
  const keys = parts.map(({ key, operations }, number) => {
    const found = mistake === undefined ? (verdicts[number] ?? notStarted('time')) : unknown('error', mistake);
    const own = { ...limits, work: tasks[number]?.lastWork ?? 0 };
    const cause = found.valid === false ? ofViolation?.(operations) : undefined;
    const verdict =
      cause !== undefined
        ? unknown('error', cause)
        : found.valid === false
          ? audit.confirm(operations, found, own)
          : found;
    return { key, operations: operations.length, verdict, engine: 'search' as const };
  });
  return buildAnalysis(keys, tied, clock() - started);
}

function checkAll(tasks: readonly KeyTask[], limits: Limits): readonly Verdict[] {
  const verdicts: Verdict[] = [];
  const rounds = new Rounds(limits, (number, verdict) => {
    verdicts[number] = verdict;
    tasks[number]?.releaseSearch();
  });
  for (const _ of rounds.start(tasks.map((task, number) => ({ number, task }))));
  for (const _ of rounds.finish());
  return verdicts;
}
