/**
 * Reconstructs the linearization that leads to a configuration. The path of configurations records only the search's
 * choices, so two kinds of operation are missing from it. Read-only operations are inserted as early as possible.
 * Operations that the search skipped because a blind operation hid their effect (rule R6 in moves.ts) are inserted
 * directly before that blind operation.
 */
import type { Operation } from '../../history/operation.ts';
import { noStep } from './configurations.ts';
import type { Moves } from './moves.ts';

/** Returns undefined if the reconstruction exceeds `work`. */
export function reconstructOrder(end: number, moves: Moves, work: number): Operation[] | undefined {
  const { configurations, timeline } = moves;
  const path: number[] = [];
  for (let at = end; at > 0; at = configurations.parentOf(at)) path.push(at);
  const replay = new Replay(moves);
  for (const configuration of path.toReversed()) {
    const via = configurations.viaOf(configuration);
    const parent = configurations.parentOf(configuration);
    if (parent <= 0) continue;
    const event = configurations.levelOf(parent) >>> 1;
    while (replay.event < event && replay.work < work) replay.arrive();
    if (replay.work >= work) return undefined;
    if (via !== noStep) replay.take(via);
  }
  return replay.order().map((operation) => timeline.plan.operations[operation] as Operation);
}

/**
 * An operation in the order. `hidden` lists the operations that go directly before it and whose effects it overwrites.
 */
interface Entry {
  readonly operation: number;
  hidden: number[] | undefined;
}

class Replay {
  readonly #moves: Moves;
  readonly #readers = new Set<number>();
  /**
   * The pending operations that are legal in every state and not linearized yet. Each maps to the entry of the latest
   * blind operation that can hide its effect, if any.
   */
  readonly #open = new Map<number, Entry | undefined>();
  readonly #used: number[] = [];
  readonly #entries: Entry[] = [];
  #state: number;
  /** The current event; -1 before the first. */
  event = -1;
  /** The work so far. */
  work = 0;

  constructor(moves: Moves) {
    this.#moves = moves;
    this.#state = moves.states.initial;
  }

  /**
   * Advances to the next return event and processes the operations that were called since the previous event. Reads
   * that were called earlier have already been checked against the current state.
   */
  arrive(): void {
    const { plan } = this.#moves.timeline;
    if (this.event >= 0) this.#return(plan.returns[this.event] as number);
    this.event++;
    const called = this.#moves.timeline.callsAt(this.event);
    for (const operation of called) {
      if (plan.readOnly[operation] === 1) this.#readers.add(operation);
      else if (plan.total[plan.effectOf[operation] as number] === 1 && (plan.classOf[operation] as number) < 0) {
        this.#open.set(operation, undefined);
      }
    }
    this.#linearizeReads(called);
  }

  take(via: number): void {
    const { plan } = this.#moves.timeline;
    let operation = via;
    if (via < 0) {
      const kind = -1 - via;
      const times = this.#used[kind] ?? 0;
      this.#used[kind] = times + 1;
      operation = plan.classes[kind]?.[times] as number;
    } else this.#open.delete(via);
    const effect = plan.effectOf[operation] as number;
    this.#state = this.#moves.states.after(this.#state, effect);
    const entry: Entry = { operation, hidden: undefined };
    this.#entries.push(entry);
    if (plan.blind[effect] === 1) {
      this.work += this.#open.size;
      for (const pending of this.#open.keys()) this.#open.set(pending, entry);
    }
    this.#linearizeReads(this.#readers);
  }

  order(): number[] {
    // Handle the final return. Operations that are still pending stay out of the order, unless an earlier return
    // required them.
    if (this.event >= 0 && this.event < this.#moves.timeline.plan.returns.length) {
      this.#return(this.#moves.timeline.plan.returns[this.event] as number);
    }
    return this.#entries.flatMap(({ operation, hidden = [] }) => [...hidden, operation]);
  }

  /**
   * Handles the return of an operation. If the search skipped the operation because a blind operation hid its effect,
   * places it directly before that blind operation.
   */
  #return(operation: number): void {
    const entry = this.#open.get(operation);
    this.#open.delete(operation);
    if (entry !== undefined) (entry.hidden ??= []).push(operation);
  }

  #linearizeReads(among: Iterable<number>): void {
    this.work++;
    for (const operation of among) {
      this.work++;
      if (!this.#readers.has(operation)) continue;
      const { plan } = this.#moves.timeline;
      if (!this.#moves.states.allows(this.#state, plan.effectOf[operation] as number)) continue;
      this.#entries.push({ operation, hidden: undefined });
      this.#readers.delete(operation);
    }
  }
}
