/**
 * Decides whether a command's timeout on a healthy store is a violation. By default, every command must be quick. A SQL
 * statement, however, may just be slow on a large table. It is proven to hang only if it also times out on a few rows.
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

/**
 * How long a command must go unanswered to count as hung. The threshold is the total duration of all earlier commands,
 * multiplied by `factor`, but at least `min`.
 */
const hangTime = { min: seconds(15), factor: 100 };

export interface Silence {
  readonly command: Operation;
  /**
   * What the timeout means:
   * - `overdue`: a violation, because this command must always be quick.
   * - `hang`: a violation, because the store had too little data to explain the wait. While `harness explore` searches,
   *   a timeout that may be a hang gets this kind too, and a second run then confirms or rejects it.
   * - `possible-hang`: undecided, because the command may only be slow on this much data, as in SQL.
   * - `slow`: no violation, because even a correct store may take arbitrarily long for this command.
   */
  readonly kind: 'overdue' | 'hang' | 'possible-hang' | 'slow';
  /** How long the command must go unanswered to count as a hang, in nanoseconds. */
  readonly minWait: number;
}

const durationOf = ({ invokedAt, completedAt }: Operation): number => completedAt - invokedAt;

/** Classifies a command that timed out on a healthy store. `earlier` has all operations before that command. */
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
  // The previous command got no reply either. It may still be running, and this command may only be waiting for it.
  if (others.at(-1)?.type === 'info') return as('slow');

  const dumps = earlier.filter(({ f, type }) => f === readDump && type === 'ok');
  const { givesUpAfter, known } = (dumps[0]?.input ?? {}) as Partial<DumpRequest>;
  // A search (`known`) and a trial of shrinking (`givesUpAfter`) check a suspected hang afterward. A run with a crash
  // gets no such check, so it must not report an unproven hang.
  const isPreliminary = (givesUpAfter ?? known) !== undefined && run.findingAt === undefined;
  if (!run.isScript) return as(isPreliminary ? 'hang' : 'possible-hang');
  const dump = dumps.at(-1);
  if (dump === undefined || dump !== earlier.at(-1) || run.faults.length > 0) return as('possible-hang');
  const isSmall = (dump.output as unknown as QuietPoint).isSmall === true;
  const isProven = isSmall && durationOf(command) >= minWait && !others.some(isExempt);
  return as(isProven || isPreliminary ? 'hang' : 'possible-hang');
}
