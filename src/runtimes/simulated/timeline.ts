/**
 * Virtual time: a heap of events, ordered by time and then by the order in which they were scheduled, so that the same
 * seed gives the same run, byte for byte. Every step of a machine is added to a running hash, so two runs with the same
 * hash took the same steps. The idea is FoundationDB's (Zhou et al. 2021, section 4).
 */
import { createHash } from 'node:crypto';
import { Heap } from '../../core/heap.ts';
import type { Cancel, Duration, Instant } from '../../core/time.ts';

interface Entry {
  fire: (() => void) | null;
}

/** The hash is updated in chunks of this many characters, which is cheaper than one call per event. */
const pieceLength = 1 << 16;

/** Called before each step. */
export type StepObserver = (at: Instant, who: string, kind: string, input: string) => void;

export class Timeline {
  readonly #observe: StepObserver | null;
  readonly #heap = new Heap<Entry>();
  readonly #hash = createHash('sha256');
  #piece = '';
  #now = 0;
  #events = 0;

  constructor(observe: StepObserver | null = null) {
    this.#observe = observe;
  }

  now(): Instant {
    return this.#now as Instant;
  }

  /** The number of steps taken so far. */
  get events(): number {
    return this.#events;
  }

  after(delay: Duration, fire: () => void): Cancel {
    const entry: Entry = { fire };
    this.#heap.push(this.#now + Math.max(0, delay), entry);
    return () => {
      entry.fire = null;
    };
  }

  /** Records a step before it is taken: the machine that takes it, the kind of input, and the input. */
  trace(who: string, kind: string, input: string): void {
    this.#events++;
    this.#observe?.(this.#now as Instant, who, kind, input);
    this.#piece += `${this.#now} ${who} ${kind} ${input}\n`;
    if (this.#piece.length >= pieceLength) this.#feed();
  }

  /** Runs the next event. Returns false if there is none. */
  advance(): boolean {
    while (this.#heap.size > 0) {
      const at = this.#heap.nextAt;
      const entry = this.#heap.pop();
      if (entry === undefined || entry.fire === null) continue;
      this.#now = at;
      entry.fire();
      return true;
    }
    return false;
  }

  /** The hash of all steps so far, as 16 hexadecimal digits. */
  hash(): string {
    this.#feed();
    return this.#hash.copy().digest('hex').slice(0, 16);
  }

  #feed(): void {
    this.#hash.update(this.#piece);
    this.#piece = '';
  }
}
