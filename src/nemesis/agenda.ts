/** Things that a lane will do a little later. */
import type { Instant } from '../core/time.ts';
import { earlier } from './scheduler.ts';
import type { ScheduleEffects } from './fault-record.ts';

type Action = (now: Instant, effects: ScheduleEffects) => void;

export class TimerQueue {
  #items: readonly { readonly at: Instant; readonly act: Action }[] = [];

  /** When the next one is due. Null if there is none. */
  get until(): Instant | null {
    return this.#items.reduce<Instant | null>((first, { at }) => earlier(first, at), null);
  }

  add(at: Instant, act: Action): void {
    this.#items = [...this.#items, { at, act }];
  }

  /** Does what is due, in the order in which it was added. */
  expire(now: Instant, effects: ScheduleEffects): void {
    const due = this.#items.filter(({ at }) => at <= now);
    this.#items = this.#items.filter(({ at }) => at > now);
    for (const { act } of due) act(now, effects);
  }
}
