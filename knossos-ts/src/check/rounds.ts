/**
 * Divides one budget among keys. Every key first gets a short time slice, so that a hard key does not starve the easy
 * keys behind it. The hard keys then take turns with growing slices until the deadline.
 */
import type { UnknownReason, Verdict } from '../verdict.ts';
import type { Clock, KeyTask } from './key-task.ts';
import { unknown } from './key-task.ts';

export interface Limits {
  /** The deadline on `clock`, in milliseconds. */
  readonly deadline: number;
  readonly bytes: number;
  readonly clock: Clock;
}

export interface NumberedTask {
  readonly number: number;
  readonly task: KeyTask;
}

const firstSlice = 100;
/** How often the caller regains control, in milliseconds. */
export const breath = 10;

export class Rounds {
  readonly #limits: Limits;
  readonly #decided: (number: number, verdict: Verdict) => void;
  readonly #open: NumberedTask[] = [];
  /** The memory held by waiting tasks, in bytes. */
  #held = 0;
  #slice = firstSlice;

  constructor(limits: Limits, decided: (number: number, verdict: Verdict) => void) {
    this.#limits = limits;
    this.#decided = decided;
  }

  /** Runs the first slice of each task. */
  *begin(tasks: Iterable<NumberedTask>): Generator<void> {
    for (const task of tasks) {
      yield* this.#turn(task);
      yield;
    }
  }

  /** Runs further slices until all tasks are decided. */
  *finish(): Generator<void> {
    while (this.#open.length > 0) {
      this.#slice *= 4;
      for (let left = this.#open.length; left > 0; left--) {
        const next = this.#open.shift();
        if (next === undefined) continue;
        this.#held -= next.task.bytes;
        yield* this.#turn(next);
      }
    }
  }

  /** Abandons all tasks that were started but not finished. */
  giveUp(reason: UnknownReason): void {
    for (const { number, task } of this.#open.splice(0)) this.#decided(number, task.giveUp(reason));
  }

  *#turn(numbered: NumberedTask): Generator<void> {
    const { clock, deadline, bytes } = this.#limits;
    const { number, task } = numbered;
    const until = Math.min(clock() + this.#slice, deadline);
    // A task stays in the list during its turn, because the caller may give up between two steps.
    this.#open.push(numbered);
    for (;;) {
      const verdict =
        clock() >= deadline ? task.giveUp('time') : task.advance(Math.min(clock() + breath, until), clock);
      const full = verdict === undefined && this.#held + task.bytes > bytes;
      if (verdict !== undefined || full) {
        this.#open.pop();
        this.#decided(number, verdict ?? task.giveUp('memory'));
        return;
      }
      yield;
      if (clock() < until) continue;
      this.#held += task.bytes;
      return;
    }
  }
}

export const notBegun = (reason: UnknownReason): Verdict => unknown(reason, 'not started');
