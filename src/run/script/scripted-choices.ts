/**
 * Makes the choices of a simulated run from a script, looking them up by time. A run that takes the recorded steps
 * finds an exact match for each choice. A run that has drifted gets the nearest choice in time, so it can realign with
 * the recording. Reading the choices in sequence would not allow that: one extra message would shift all later numbers.
 */
import type { Choices, Replay, Route, Transmission } from '../../core/choices.ts';
import { type Instant, instant, seconds } from '../../core/time.ts';
import { type RunPlan, paceIn } from '../plan/plan.ts';
import { type Script, type ScriptedDisturbance, byThread, routeName } from '../plan/script.ts';

type MessageDisturbance = Extract<ScriptedDisturbance, { kind: 'lost' | 'delayed' | 'duplicated' }>;

/** A disturbance also applies to a message that is sent earlier than recorded, by up to this many normal latencies. */
const maxEarlyLatencies = 4;

export class ScriptedChoices implements Choices {
  readonly replays: readonly Replay[];
  readonly #script: Script;
  readonly #concurrency: number;
  /** The maximum distance in time between a recorded choice and the moment at which it is used. */
  readonly #reach: number;
  readonly #streams = new Map<string, Stream>();
  /** The disturbances of each route that have not been applied yet. */
  readonly #waiting = new Map<string, MessageDisturbance[]>();
  #now = (): Instant => instant(0);

  constructor(script: Script, { concurrency, pattern }: Pick<RunPlan, 'concurrency' | 'pattern'>) {
    this.#script = script;
    this.#concurrency = concurrency;
    this.#reach = paceIn({ pattern }) ?? seconds(1);
    this.replays = script.disturbances.filter((one) => one.kind === 'replayed');
    const ofMessages = script.disturbances.filter((one) => one.kind !== 'clock-offset' && one.kind !== 'replayed');
    for (const one of ofMessages.toSorted((first, second) => first.at - second.at)) {
      const name = byThread(routeName(one), concurrency);
      const waiting = this.#waiting.get(name) ?? [];
      this.#waiting.set(name, waiting);
      waiting.push(one);
    }
  }

  useClock(now: () => Instant): void {
    this.#now = now;
  }

  number(name: string, draw: () => number): number {
    return this.#stream(name).take(this.#now(), this.#reach) ?? draw();
  }

  clockOffset(node: string): number {
    for (const one of this.#script.disturbances) if (one.kind === 'clock-offset' && one.node === node) return one.by;
    return 0;
  }

  /**
   * A message that is not in the script gets the mean latency. Only a disturbance can cause a latency outside the
   * normal range, so that every unusual delay is visible in the script.
   */
  transmission(route: Route, [min, max]: readonly [number, number]): Transmission {
    const stream = this.#stream(routeName(route));
    const now = this.#now();
    const duplicates: number[] = [];
    let delay: number | null | undefined;
    for (const one of this.#takeDisturbances(stream, now, maxEarlyLatencies * max)) {
      if (one.kind === 'duplicated') duplicates.push(one.delay);
      else delay = one.kind === 'lost' ? null : one.delay;
    }
    if (delay !== undefined) return { delay, duplicates };
    const latency = stream.take(now, this.#reach) ?? Math.floor((min + max) / 2);
    return { delay: Math.min(max, Math.max(min, latency)), duplicates };
  }

  replayed(): void {}

  #stream(name: string): Stream {
    let stream = this.#streams.get(name);
    if (stream !== undefined) return stream;
    const stored = byThread(name, this.#concurrency);
    const { draws } = this.#script;
    stream = this.#streams.get(stored) ?? new Stream(stored, Object.hasOwn(draws, stored) ? (draws[stored] ?? []) : []);
    this.#streams.set(name, stream).set(stored, stream);
    return stream;
  }

  /** Returns the disturbances of the recorded message that is nearest in time to this one. Each applies only once. */
  #takeDisturbances(stream: Stream, now: number, maxEarly: number): readonly MessageDisturbance[] {
    const waiting = this.#waiting.get(stream.name);
    if (waiting === undefined) return [];
    const index = stream.countMessage(now);
    let best: MessageDisturbance | null = null;
    let distance: number = Math.min(this.#reach, stream.distance(now));
    for (const one of waiting) {
      if (one.at > now + maxEarly) break;
      if (one.at === now ? (one.index ?? 0) === index : Math.abs(one.at - now) < distance) {
        best = one;
        distance = Math.abs(one.at - now);
      }
    }
    if (best === null) return [];
    const { at, index: bestIndex = 0 } = best;
    const taken = waiting.filter((one) => one.at === at && (one.index ?? 0) === bestIndex);
    const rest = waiting.filter((one) => !taken.includes(one) && one.at > now - this.#reach);
    this.#waiting.set(stream.name, rest);
    return taken;
  }
}

/** Looks up the numbers of one stream by time. Times must not decrease from one call to the next. */
class Stream {
  readonly name: string;
  /** Times and values in alternation. */
  readonly #entries: readonly number[];
  /** The index of the first entry whose time is not in the past. */
  #ahead = 0;
  /**
   * The instant of the last `take`. The next two fields locate the entries that further calls at that instant return.
   */
  #takenAt = -1;
  #next = 0;
  #nextTime = -1;
  #countedAt = -1;
  #count = 0;

  constructor(name: string, entries: readonly number[]) {
    this.name = name;
    this.#entries = entries;
  }

  /**
   * Finds the recorded instant nearest to `now`, and returns the next unused number that was drawn at it. Returns
   * undefined if no number is left, or if that instant is more than `reach` away.
   */
  take(now: number, reach: number): number | undefined {
    const entries = this.#entries;
    if (now !== this.#takenAt) {
      this.#takenAt = now;
      this.#next = this.#nearest(now);
      const time = entries[this.#next] ?? Infinity;
      this.#nextTime = Math.abs(time - now) <= reach ? time : -1;
    }
    if (entries[this.#next] !== this.#nextTime) return undefined;
    this.#next += 2;
    return entries[this.#next - 1];
  }

  /** The distance in time to the nearest entry. */
  distance(now: number): number {
    return Math.abs((this.#entries[this.#nearest(now)] ?? Infinity) - now);
  }

  /** Counts a message, and returns the number of earlier ones at this instant. */
  countMessage(now: number): number {
    if (now !== this.#countedAt) this.#count = 0;
    this.#countedAt = now;
    return this.#count++;
  }

  /** Returns the index of the first entry of the nearest instant. */
  #nearest(now: number): number {
    const entries = this.#entries;
    while ((entries[this.#ahead] ?? Infinity) < now) this.#ahead += 2;
    const earlier = entries[this.#ahead - 2];
    if (earlier === undefined || (entries[this.#ahead] ?? Infinity) - now <= now - earlier) return this.#ahead;
    let index = this.#ahead - 2;
    while (entries[index - 2] === earlier) index -= 2;
    return index;
  }
}
