/** Finds an interrupted matrix, and checks that it can be resumed with the current flags. */
import { UsageError } from '../core/errors.ts';
import { currentFlagName, upgradeTitle } from '../harness/plan/aliases.ts';
import type { CommandRecord, MatrixProgress } from '../report/run-summary.ts';

export type MatrixRecord = CommandRecord & { readonly matrix: MatrixProgress };

const isUnfinished = (record: CommandRecord): record is MatrixRecord =>
  record.matrix !== undefined && record.matrix.left.length > 0;

/**
 * Returns the newest matrix with remaining cells. `flags` holds the cell-selecting flags that the user typed, which are
 * optional when resuming. Throws a UsageError if there is no such matrix, or if a flag differs from its stored value.
 */
export function findInterrupted(
  records: readonly CommandRecord[],
  flags: MatrixProgress['asked'],
  store: string,
): MatrixRecord {
  const found = records.findLast(isUnfinished);
  if (found === undefined)
    throw new UsageError(`There is no interrupted matrix in ${store}. Remove --resume, or choose another --store.`);
  for (const [flag, value] of Object.entries(flags)) {
    const before = found.matrix.asked[flag];
    if (JSON.stringify(before) !== JSON.stringify(value))
      throw new UsageError(
        `The interrupted matrix from ${found.startedAt} has ${formatFlag(flag, before)}, not ${formatFlag(flag, value)}. ` +
          'Remove the flag to resume it, or remove --resume to start a new matrix.',
      );
  }
  return found;
}

const formatFlag = (flag: string, value: unknown): string =>
  value === undefined
    ? `no --${currentFlagName(flag)}`
    : [value]
        .flat()
        .map((one) => `--${currentFlagName(flag)} ${typeof one === 'string' ? one : JSON.stringify(one)}`)
        .join(' ');

/** Throws a UsageError if the same flags select different cells, because harness or the configuration has changed. */
export function requireSameCells({ matrix, startedAt }: MatrixRecord, cells: readonly string[]): void {
  const [stored, current] = [matrix.cells.map(upgradeTitle), cells.map(upgradeTitle)];
  const removed = stored.find((cell) => !current.includes(cell));
  const added = current.find((cell) => !stored.includes(cell));
  // Cells are identified by index, so the counts must match too.
  if (removed === undefined && added === undefined && cells.length === matrix.cells.length) return;
  const difference =
    removed !== undefined
      ? `${removed} was removed`
      : added !== undefined
        ? `${added} was added`
        : 'some were duplicates';
  throw new UsageError(
    `The interrupted matrix from ${startedAt} had different cells: ${difference}. Remove --resume to start a new matrix.`,
  );
}
