/**
 * Decides what a missing reply from a healthy store means. A command that must be quick breaks rule 5. The time of a SQL
 * statement grows with its tables, so it counts as a hang only in a short script that runs on a few rows.
 */
import type { Operation } from 'knossos-ts';
import type { Json } from '../../src/core/json.ts';
import {
  type CommandSyntax,
  type DumpRequest,
  type QuietPoint,
  mayBeSlow,
  readDump,
  runCommand,
} from '../../src/core/store-commands.ts';
import { seconds } from '../../src/core/time.ts';
import type { RunContext } from '../../src/generators/workload.ts';

/** A hang lasts at least `min`, and `factor` times as long as all other commands of its run together. */
const hangTime = { min: seconds(15), factor: 100 };

export interface Silence {
  readonly command: Operation;
  /**
   * - `overdue`: the command must be quick.
   * - `hang`: the data was too small to explain the wait, or a second run will check that.
   * - `possible-hang`: its time grows with the data, which may explain the silence.
   * - `slow`: it may rightly take any time.
   */
  readonly kind: 'overdue' | 'hang' | 'possible-hang' | 'slow';
  /** For how long it must get no reply to count as a hang, in nanoseconds. */
  readonly minWait: number;
}

const durationOf = ({ invokedAt, completedAt }: Operation): number => completedAt - invokedAt;

/** `earlier` has all operations before the command. */
export function judgeSilence(
  command: Operation,
  earlier: readonly Operation[],
  run: RunContext,
  syntax: CommandSyntax,
): Silence {
  const others = earlier.filter(({ f }) => f === runCommand);
  const othersTime = others.reduce((sum, one) => sum + durationOf(one), 0);
  const minWait = Math.max(hangTime.min, hangTime.factor * othersTime);
  const as = (kind: Silence['kind']): Silence => ({ command, kind, minWait });
  const isExempt = ({ input }: Operation): boolean => mayBeSlow(syntax, input as Json);
  if (isExempt(command)) return as('slow');
  if (syntax.isSmallDump === undefined || syntax.mayBeSlow === false) return as('overdue');
  // The command may be queued behind an earlier one.
  if (others.at(-1)?.type === 'info') return as('slow');

  const dumps = earlier.filter(({ f, type }) => f === readDump && type === 'ok');
  const isPreliminary = dumps.some(({ input }) => (input as unknown as DumpRequest).givesUpAfter !== undefined);
  if (!run.isScript) return as(isPreliminary ? 'hang' : 'possible-hang');
  const dump = dumps.at(-1);
  if (dump === undefined || dump !== earlier.at(-1) || run.faults.length > 0) return as('possible-hang');
  const isSmall = (dump.output as unknown as QuietPoint).isSmall === true;
  const isProven = isSmall && durationOf(command) >= minWait && !others.some(isExempt);
  return as(isProven || isPreliminary ? 'hang' : 'possible-hang');
}
