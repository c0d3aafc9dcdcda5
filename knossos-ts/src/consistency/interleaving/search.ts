/**
 * A depth-first search for a legal interleaving of the sessions. A configuration consists of a position in each session
 * and a state for each key. The search branches only on updates, because applying a legal read at once never rules out
 * an order. An indeterminate update is the last operation of its session, and may take effect later or never.
 */
import type { Watch } from '../../check/watch.ts';
import { Rejection, type DataType } from '../../data-types/data-type.ts';
import { groupBy } from '../../grouping.ts';
import type { Operation } from '../../history/operation.ts';
import { valueKey, type ValueKey } from '../../history/value.ts';
import { canDeferUpdates, derivePruning, type Pruning } from './pruning.ts';

export interface SearchLimits {
  readonly steps: number;
  readonly bytes: number;
  readonly watch: Watch;
}

/** A legal order, `none` if there is no such order, or the limit that was reached. */
export type SearchResult = readonly Operation[] | 'none' | 'steps' | 'bytes';

/** `session` and `key` are indices into the configuration. */
interface Move {
  readonly operation: Operation;
  readonly session: number;
  readonly key: number;
  readonly isRead: boolean;
  readonly pruning: Pruning;
}

/** The estimated memory for an entry of a set or a map, without its text. */
const bytesPerEntry = 100;

export class InterleavingSearch {
  readonly #dataType: DataType<unknown>;
  readonly #sessions: readonly (readonly Move[])[];
  /** The position in each session, followed by the number of each key's state. */
  readonly #configuration: Int32Array;
  readonly #states: unknown[] = [];
  readonly #stateNumbers = new Map<ValueKey, number>();
  /** The moves so far, each with the number of the state that it replaced. */
  readonly #trail: (readonly [Move, number])[] = [];
  readonly #applied = new Set<Operation>();
  #bytes = 0;

  /** `operations` must be normalized and in session order, without failed operations and indeterminate reads. */
  constructor(dataType: DataType<unknown>, operations: readonly Operation[]) {
    this.#dataType = dataType;
    const sessions = [...groupBy(operations, ({ process }) => process).values()];
    const keys = new Map<ValueKey, Pick<Move, 'key' | 'pruning'>>();
    for (const [name, ofKey] of groupBy(operations, ({ key }) => valueKey(key)))
      keys.set(name, { key: sessions.length + keys.size, pruning: derivePruning(dataType, ofKey) });
    this.#sessions = sessions.map((own, session) =>
      own.map((operation) => {
        const isRead = dataType.readOnly?.(operation) === true;
        return { operation, session, isRead, ...keys.get(valueKey(operation.key))! };
      }),
    );
    this.#configuration = new Int32Array(sessions.length + keys.size);
    this.#numberState(dataType.init);
  }

  /**
   * Runs the search, which can be done only once. With `inRealTime`, an update must follow all operations that returned
   * before its invocation, so the result `none` proves nothing.
   * @throws TimeUp
   */
  run(inRealTime: boolean, { steps, bytes, watch }: SearchLimits): SearchResult {
    if (this.#sessions.flat().some(({ pruning }) => pruning.isRefuted)) return 'none';
    const failed = new Set<string>();
    const branches: { readonly depth: number; readonly untried: Move[] }[] = [];
    for (let step = 0; step < steps; step++) {
      watch();
      if (this.#bytes > bytes) return 'bytes';
      const heads = this.#applyReads();
      if (heads.every(({ operation }) => operation.type === 'info')) return [...this.#applied];
      if (!failed.has(this.#encode()))
        branches.push({ depth: this.#trail.length, untried: this.#chooseUpdates(heads, inRealTime) });
      for (;;) {
        const branch = branches.at(-1);
        if (branch === undefined) return 'none';
        this.#undoTo(branch.depth);
        const move = branch.untried.shift();
        if (move !== undefined) {
          this.#apply(move);
          break;
        }
        failed.add(this.#encode());
        this.#bytes += bytesPerEntry + this.#configuration.byteLength;
        branches.pop();
      }
    }
    return 'steps';
  }

  /** Applies the reads that are legal now, and returns the next move of each unfinished session. */
  #applyReads(): Move[] {
    const heads: Move[] = [];
    this.#sessions.forEach((moves, session) => {
      let move = moves[this.#configuration[session]!];
      for (; move?.isRead === true && this.#isLegal(move); move = moves[this.#configuration[session]!])
        this.#apply(move);
      if (move !== undefined) heads.push(move);
    });
    return heads;
  }

  /** Returns the updates to try next, in the order in which they returned. Indeterminate updates come last. */
  #chooseUpdates(heads: readonly Move[], inRealTime: boolean): Move[] {
    const horizon = heads.reduce((min, { operation }) => Math.min(min, operation.returned), Infinity);
    const awaitsUpdate = (move: Move): boolean =>
      move.operation.type === 'ok' && (move.isRead || !canDeferUpdates(this.#dataType) || !this.#isLegal(move));
    const awaitedKeys = new Set(heads.filter(awaitsUpdate).map(({ key }) => key));
    const requiredKey = this.#requiredKey();
    const calls = new Set<ValueKey>();
    const updates = heads.filter((move) => {
      const { operation, key, isRead, pruning } = move;
      if (isRead || (inRealTime && operation.called > horizon)) return false;
      if (requiredKey !== undefined && (key !== requiredKey || this.#dataType.blind?.(operation) === true))
        return false;
      if (operation.type === 'info') {
        if (!awaitedKeys.has(key)) return false;
        // Equal indeterminate calls are interchangeable, so only the first one is tried.
        if (calls.size === calls.add(valueKey([key, operation.f, operation.input])).size) return false;
      }
      const isDeadEnd = pruning.isDeadEnd?.(this.#state(move), operation, (other) => !this.#applied.has(other));
      return isDeadEnd !== true && this.#isLegal(move);
    });
    const greedy = updates.find(({ pruning }) => pruning.isGreedy);
    if (greedy !== undefined) return [greedy];
    return updates.toSorted(
      ({ operation: one }, { operation: other }) => one.returned - other.returned || one.id - other.id,
    );
  }

  /**
   * Returns the key of the last move if that move was indeterminate. The next move must then use the resulting state,
   * because otherwise the indeterminate update could have come later, or never.
   */
  #requiredKey(): number | undefined {
    const last = this.#trail.at(-1)?.[0];
    return last?.operation.type === 'info' && last.pruning.isGreedy !== true ? last.key : undefined;
  }

  #encode(): string {
    return `${this.#requiredKey()} ${Buffer.from(this.#configuration.buffer).toString('latin1')}`;
  }

  #state({ key }: Move): unknown {
    return this.#states[this.#configuration[key]!];
  }

  #isLegal(move: Move): boolean {
    return !(this.#dataType.step(this.#state(move), move.operation) instanceof Rejection);
  }

  #apply(move: Move): void {
    const { operation, session, key, isRead } = move;
    this.#trail.push([move, this.#configuration[key]!]);
    this.#applied.add(operation);
    this.#configuration[session]!++;
    if (!isRead) this.#configuration[key] = this.#numberState(this.#dataType.step(this.#state(move), operation));
  }

  #undoTo(depth: number): void {
    for (const [{ operation, session, key }, state] of this.#trail.splice(depth).toReversed()) {
      this.#applied.delete(operation);
      this.#configuration[session]!--;
      this.#configuration[key] = state;
    }
  }

  #numberState(state: unknown): number {
    const name = this.#dataType.key(state);
    if (!this.#stateNumbers.has(name)) {
      this.#stateNumbers.set(name, this.#states.push(state) - 1);
      // The state itself takes several times as much memory as its name.
      this.#bytes += 2 * bytesPerEntry + 5 * String(name).length;
    }
    return this.#stateNumbers.get(name)!;
  }
}
