/** Packs as many operations of a run as fit into its page. */
import { type Window, chooseOperations } from './choose.ts';
import { pack } from './pack.ts';
import type { WholeRun } from './run-operations.ts';

export interface Budget {
  readonly characters: number;
  /** The maximum number of rows. Browsers limit the height of an element. */
  readonly operations: number;
}

export interface Fitted {
  readonly packed: string;
  readonly shown: number;
  /** Whether all failed, indeterminate and marked operations, and all operations inside a window, are included. */
  readonly isComplete: boolean;
}

/** Packs the operations within a budget. `windows` are the intervals of the incidents. */
export function fit(run: WholeRun, windows: readonly Window[], budget: Budget): Fitted {
  const { operations: all } = run;
  let shown = Math.min(all.length, budget.operations);
  for (;;) {
    const chosen = shown === all.length ? null : chooseOperations(all, windows, shown);
    const packed = pack(chosen === null ? run : { ...run, operations: run.pick(chosen.indexes) });
    if (packed.length <= budget.characters || shown === 0) {
      return { packed, shown, isComplete: chosen?.isComplete ?? true };
    }
    // Notable operations take more space than others, so the estimate may be too high and need another round.
    shown = Math.floor(shown * Math.min(0.9, (0.98 * budget.characters) / packed.length));
  }
}
