/**
 * Tracks which cells of a matrix have run, were skipped or remain. The command record stores this, so that an
 * interrupted matrix can be resumed.
 */
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { CommandRecord, Gap, MatrixProgress, RunSummary, Shard } from '../../report/run-summary.ts';

export interface MatrixPlan {
  /** The flags that `--resume` needs to continue the matrix. `Progress` saves them without interpreting them. */
  readonly asked: MatrixProgress['asked'];
  readonly failsOnSkip?: boolean | undefined;
  /** The titles of all cells. */
  readonly cells: readonly string[];
  /** The indexes of the cells that are assigned to this machine, including those that it skips. */
  readonly own: readonly number[];
  readonly shard: Shard | null;
  /** Explains why a cell has not run, and gives the command that runs it. */
  readonly whyLeft: (cell: number) => Pick<Gap, 'sentence' | 'repeat'>;
}

export class Progress {
  readonly #plan: MatrixPlan;
  readonly #earlier: CommandRecord | null;
  readonly #rows = new Map<number, RunSummary>();
  readonly #skipped = new Map<number, CommandRecord['skipped'][number]>();

  /** `earlier` is the record of the interrupted matrix when resuming, and null otherwise. */
  constructor(plan: MatrixPlan, earlier: CommandRecord | null) {
    this.#plan = plan;
    this.#earlier = earlier;
    for (const [index, row] of earlier?.rows.entries() ?? []) {
      const cell = earlier?.matrix?.rows[index];
      if (cell !== undefined) this.#rows.set(cell, row);
    }
  }

  /** The indexes of the cells that have yet to run. */
  get left(): readonly number[] {
    return this.#plan.own.filter((cell) => !this.#rows.has(cell) && !this.#skipped.has(cell));
  }

  add(cell: number, row: RunSummary): void {
    this.#rows.set(cell, row);
  }

  skip(cell: number, reason: string): void {
    this.#skipped.set(cell, { title: this.#plan.cells[cell] ?? '', reason });
  }

  /**
   * The exit code: 1 for any violation or finding; otherwise 2 if a result is undecided or missing, or if nothing was
   * run; otherwise 0.
   */
  get exitCode(): number {
    const codes = [...this.#rows.values()].map(({ exitCode }) => exitCode);
    if (codes.includes(1)) return 1;
    return codes.length === 0 || codes.includes(2) || this.#gaps().length > 0 ? 2 : 0;
  }

  /**
   * Lists the missing results: one for each cell that has yet to run and, with `--fail-on-skip`, one for all skipped
   * cells together.
   */
  #gaps(): readonly Gap[] {
    const { failsOnSkip, cells, whyLeft } = this.#plan;
    const left = this.left.map((cell): Gap => ({ title: cells[cell] ?? '', brief: 'not run', ...whyLeft(cell) }));
    if (failsOnSkip !== true || this.#skipped.size === 0) return left;
    const sentence =
      `--fail-on-skip was given, and the matrix skipped ${pluralize(this.#skipped.size, 'cell')}. ` +
      'Fix the reason given for each, or select only supported cells, for example with --nemesis.';
    return [...left, { title: 'skipped cells', brief: 'not allowed', sentence, repeat: null }];
  }

  /** Adds the progress to a command record, in cell order. */
  readonly complete = (record: CommandRecord): CommandRecord => {
    const { asked, cells, shard } = this.#plan;
    const rows = inOrder(this.#rows);
    const skipped = inOrder(this.#skipped);
    return {
      ...record,
      ...(this.#earlier === null ? {} : { id: this.#earlier.id, startedAt: this.#earlier.startedAt }),
      seconds: record.seconds + (this.#earlier?.seconds ?? 0),
      rows: rows.map(([, row]) => row),
      skipped: skipped.map(([, one]) => one),
      gaps: this.#gaps(),
      ...(shard === null ? {} : { shard }),
      matrix: {
        asked,
        cells,
        rows: rows.map(([cell]) => cell),
        skipped: skipped.map(([cell]) => cell),
        left: this.left,
      },
    };
  };
}

const inOrder = <T>(cells: ReadonlyMap<number, T>): readonly (readonly [number, T])[] =>
  [...cells].toSorted(([one], [other]) => one - other);

export type MatrixRecord = CommandRecord & { readonly matrix: MatrixProgress };

/**
 * Throws a UsageError if the stored flags now select different cells. That happens when the harness or the
 * configuration has changed.
 */
export function requireSameCells({ matrix, startedAt }: MatrixRecord, cells: readonly string[]): void {
  const removed = matrix.cells.find((cell) => !cells.includes(cell));
  const added = cells.find((cell) => !matrix.cells.includes(cell));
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
