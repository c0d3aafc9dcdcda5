/** The options of `check` for a history file. */
import type { JsonText, Optional, Path, Seconds } from '../../core/options/option-values.ts';

export type HistoryOptions = Optional<{
  /** The data type or invariant of a history file. Default: detected. */
  model: string;
  /** The consistency models or isolation levels to check instead of linearizability. */
  models: readonly string[];
  /** The file format. Default: detected. */
  format: string;
  /** The initial value. Default: null. */
  init: JsonText;
  /** The time after which the check is undecided. */
  for: Seconds;
  /** How to treat events with equal timestamps. */
  ties: 'concurrent' | 'ordered';
  /** The file in which to write the report of a history file. */
  html: Path;
  /** Logs a valid order of the operations. */
  witness: boolean;
  /** Whether values are `[key value]` pairs. Default: detected. */
  independent: boolean;
  /** Lets a read of nil match any value. */
  nilReadsMatchAnything: boolean;
  /** Allows the accounts of the bank model to be overdrawn. */
  allowNegativeBalances: boolean;
  /** Treats the reads after the last update as final, for a set, a counter, a queue or the model `eventual`. */
  finalReads: boolean;
  /**
   * The fields of the history to ignore, because they are irrelevant to the verdict. Any other unused field is
   * reported, and can turn a violation into the verdict `unknown`.
   */
  ignoreFields: readonly string[];
  /** The Maelstrom workload that recorded the history, or `log`. */
  workload: string;
  /** The model to check, in place of a run's or a workload's own claims. A run's saved verdict stays as it is. */
  claim: string;
}>;
