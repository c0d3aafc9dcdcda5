/** Upgrades the saved results of a harness command from format 1, so that its rows match new runs of the same tests. */
import type { CommandRecord, Gap, MatrixProgress } from '../report/run-summary.ts';
import { upgradeCommand, upgradeFlags, upgradeSettings, upgradeTitle } from './names.ts';

export function upgradeRecord(stored: CommandRecord): CommandRecord {
  const rows = stored.rows.map((row) => ({
    ...row,
    title: upgradeSettings(row.title, row),
    set: upgradeSettings(row.set, row),
    plan: upgradeCommand(row.plan, row),
    repeat: upgradeCommand(row.repeat, row),
  }));
  if (stored.matrix === undefined) return { ...stored, rows };
  const { asked, cells } = stored.matrix;
  const matrix = { ...stored.matrix, asked: upgradeFlags(asked), cells: cells.map(upgradeTitle) };
  return { ...stored, rows, matrix, gaps: stored.gaps ?? listUnfinished(matrix) };
}

const listUnfinished = ({ left, cells }: MatrixProgress): readonly Gap[] =>
  left.map((index) => ({
    title: cells[index] ?? '',
    brief: 'not run',
    sentence: 'The matrix was interrupted.',
    repeat: null,
  }));
