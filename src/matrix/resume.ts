/** Continues a matrix that was interrupted, from the record that it saved after every cell. */
import { UsageError } from '../core/errors.ts';
import { currentFlagName, upgradeTitle } from '../harness/plan/aliases.ts';
import type { CommandRecord, MatrixProgress } from '../report/run-summary.ts';

export type MatrixRecord = CommandRecord & { readonly matrix: MatrixProgress };

const isUnfinished = (record: CommandRecord): record is MatrixRecord =>
  record.matrix !== undefined && record.matrix.left.length > 0;

/**
 * The newest matrix with cells left. `typed`: the flags of this command that choose cells; they may be left out. Throws a
 * UsageError if there is no such matrix, or if a flag has another value.
 */
export function unfinishedIn(
  records: readonly CommandRecord[],
  typed: MatrixProgress['asked'],
  store: string,
): MatrixRecord {
  const found = records.findLast(isUnfinished);
  if (found === undefined)
    throw new UsageError(`No matrix in ${store} was interrupted. Leave --resume out, or choose another --store.`);
  for (const [flag, value] of Object.entries(typed)) {
    const before = found.matrix.asked[flag];
    if (JSON.stringify(before) !== JSON.stringify(value))
      throw new UsageError(
        `The matrix that was interrupted on ${found.startedAt} has ${wordOf(flag, before)}, not ${wordOf(flag, value)}. ` +
          'Leave the flag out to continue it, or leave --resume out to begin another one.',
      );
  }
  return found;
}

const wordOf = (flag: string, value: unknown): string =>
  value === undefined
    ? `no --${currentFlagName(flag)}`
    : [value]
        .flat()
        .map((one) => `--${currentFlagName(flag)} ${typeof one === 'string' ? one : JSON.stringify(one)}`)
        .join(' ');

/** Throws a UsageError if the same flags mean other cells by now, because harness or the configuration has changed. */
export function refuseOtherCells({ matrix, startedAt }: MatrixRecord, cells: readonly string[]): void {
  const [stored, current] = [matrix.cells.map(upgradeTitle), cells.map(upgradeTitle)];
  const gone = stored.find((cell) => !current.includes(cell));
  const added = current.find((cell) => !stored.includes(cell));
  // Cells are found by their places.
  if (gone === undefined && added === undefined && cells.length === matrix.cells.length) return;
  const difference =
    gone !== undefined
      ? `${gone} is gone`
      : added !== undefined
        ? `${added} was added`
        : 'some of them were there twice';
  throw new UsageError(
    `The matrix that was interrupted on ${startedAt} had other cells: ${difference}. Begin a new one without --resume.`,
  );
}
