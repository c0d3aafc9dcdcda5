/**
 * Finds the final reads of a history. Only a final read can prove that an eventually consistent object lost an update,
 * because any earlier read may be stale. The last reads of an interrupted test are not final.
 */
import type { HistoryEvent, Operation } from '../history/operation.ts';
import { isList, valueKey, type ValueKey } from '../history/value.ts';

/** The minimum pause between client events, in nanoseconds, after which the following reads count as final. */
export const minQuietPeriod = 5e9;

/**
 * If a history starts with this many updates and no read, the test is assumed to read only at its end. With fewer
 * updates, the first read may be an ordinary read in a test that was interrupted.
 */
const minUnreadUpdates = 100;

/**
 * Selects the final reads of a key. It receives the candidates in invocation order: the reads that are flagged as
 * final, and the reads that follow all updates of the key.
 */
export type FinalPhase = (reads: readonly Operation[]) => readonly Operation[];

/** Returns a `FinalPhase` that selects the reads called after `position`. If `position` is null, no read is final. */
export const finalPhaseAfter =
  (position: number | null): FinalPhase =>
  (reads) =>
    reads.filter(({ called }) => called > (position ?? Infinity));

export class FinalPhaseFinder {
  /** The positions of the invocations that the history flags as final. A drain is final by definition. */
  readonly #flagged = new Set<number>();
  /**
   * The progress of the run, according to the `phase` events that harness records. Undefined if the history has no such
   * events.
   */
  #run: { finalFrom: number | null; isComplete: boolean } | undefined;
  #pausedAt: number | null = null;
  #lastTime = Infinity;
  #hasTimes = false;
  #updates = 0;
  #pending = 0;
  readonly #readKeys = new Set<ValueKey>();
  #hasEarlyRead = false;

  addNemesis({ f, value }: HistoryEvent, position: number): void {
    if (f !== 'phase' || typeof value !== 'object' || value === null || isList(value) || value['mark'] !== f) return;
    this.#run ??= { finalFrom: null, isComplete: false };
    if (value['phase'] === 'final') this.#run.finalFrom = position;
    if (value['phase'] === 'end') this.#run.isComplete = value['interrupted'] !== true && value['fellBehind'] !== true;
  }

  /** Adds a client's event. `called` is the position of its invocation, and `name` the model's name for its function. */
  add(event: HistoryEvent, called: number, name: string): void {
    const { type, f, key, time, index } = event;
    const isRead = name === 'read' || name === 'dequeue' || name === 'drain';
    // A gap between events counts as a deliberate pause only if no call is pending. Otherwise the system may have
    // stalled.
    const isAfterPause = this.#pending === 0 && time - this.#lastTime >= minQuietPeriod;
    this.#pending += type === 'invoke' ? 1 : -1;
    this.#lastTime = time;
    // Detect real timestamps by their distance from the index, because a history without timestamps uses its indices as
    // times.
    this.#hasTimes ||= Math.abs(time - index) > 1_000;
    if (isRead && (event.final === true || /^final/i.test(f) || name === 'drain')) this.#flagged.add(called);
    if (type !== 'invoke') return;
    if (isRead) {
      this.#readKeys.add(valueKey(key));
      if (isAfterPause) this.#pausedAt ??= called - 1;
      return;
    }
    this.#updates++;
    this.#pausedAt = null;
    this.#hasEarlyRead ||= this.#readKeys.has(valueKey(key));
  }

  /** Whether the history belongs to a run that is known to have ended early. */
  get isInterrupted(): boolean {
    return this.#run?.isComplete === false;
  }

  isFlagged({ called }: Operation): boolean {
    return this.#flagged.has(called);
  }

  /** The final phase that the history itself declares. */
  get declared(): FinalPhase {
    if (this.#run !== undefined) return finalPhaseAfter(this.#run.isComplete ? this.#run.finalFrom : null);
    return (reads) => reads.filter((read) => this.isFlagged(read));
  }

  /**
   * The final phase that the history declares. If it declares none, the phase is inferred from the timing and order of
   * the operations.
   */
  get inferred(): FinalPhase {
    if (this.#run !== undefined || this.#flagged.size > 0) return this.declared;
    if (this.#pausedAt !== null || this.#hasEarlyRead) return finalPhaseAfter(this.#pausedAt);
    // The test reads only after all its updates, like Jepsen's `set` test, so every candidate read is final.
    if (this.#updates >= minUnreadUpdates) return (reads) => reads;
    return this.#hasTimes ? finalPhaseAfter(null) : (reads) => reads.filter(({ type }) => type === 'ok').slice(-1);
  }
}
