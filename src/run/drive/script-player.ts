/** Replays a script in a simulation: each call and fault happens at exactly its recorded virtual time. */
import { invariant } from '../../core/errors.ts';
import type { Cancel } from '../../core/time.ts';
import type { Sequencer } from '../../environments/environment.ts';
import type { GeneratorContext, GeneratorStep } from '../../generators/generator.ts';
import { openEnd } from '../schedule/scripted-scheduler.ts';
import type { Action, CallAction, Position, Script, ScriptAdapter } from '../plan/script.ts';
import type { Player, PlayerTargets } from './player.ts';

type Entry = Action | (Position & { readonly type: 'end' });

export class ScriptPlayer implements Player {
  readonly #entries: readonly Entry[];
  readonly #sequencer: Sequencer;
  readonly #targets: PlayerTargets;
  readonly #adapter: ScriptAdapter | undefined;
  /**
   * The calls that are due, by client, with their positions in the script. `next` is the index of the first call that
   * has not been invoked yet.
   */
  readonly #due = new Map<number, { calls: { readonly index: number; readonly call: CallAction }[]; next: number }>();
  readonly #end: Position;
  #stopped = false;
  #performed = 0;
  #cancel: Cancel = () => {};

  constructor(
    { actions, end }: Script,
    sequencer: Sequencer | undefined,
    targets: PlayerTargets,
    adapter?: ScriptAdapter,
  ) {
    invariant(sequencer !== undefined, () => 'a script with times runs only in simulation');
    const later = actions.findIndex(({ at }) => at > end.at);
    const entries: readonly Entry[] = actions;
    this.#entries = entries.toSpliced(later === -1 ? actions.length : later, 0, { ...end, type: 'end' });
    this.#end = end;
    this.#sequencer = sequencer;
    this.#targets = targets;
    this.#adapter = adapter;
  }

  get isExhausted(): boolean {
    return this.#performed === this.#entries.length && this.#due.size === 0;
  }

  /** Starts the replay during the setup. The script's first action then starts the main phase. */
  start(phase: 'setup' | 'main'): void {
    if (phase === 'setup') this.#schedule(0);
  }

  /**
   * Skips the remaining actions. Calls of the main phase that are already waiting for their clients are still invoked,
   * and then the generator is done.
   */
  stop(): void {
    for (const [client, { calls, next }] of this.#due) {
      const left = calls.slice(next).filter(({ call }) => call.at <= this.#end.at);
      if (left.length === 0) this.#due.delete(client);
      else this.#due.set(client, { calls: left, next: 0 });
    }
    this.#stopped = true;
    this.#cancel();
    this.#targets.poll();
  }

  next({ free }: GeneratorContext): GeneratorStep {
    const [first] = free
      .flatMap((thread) => {
        const queue = this.#due.get(thread.index);
        const head = queue?.calls[queue.next];
        return queue === undefined || head === undefined ? [] : [{ thread, queue, ...head }];
      })
      .toSorted((one, other) => one.index - other.index);
    if (first !== undefined) {
      const { thread, queue, call } = first;
      if (++queue.next === queue.calls.length) this.#due.delete(thread.index);
      return {
        kind: 'call',
        process: thread.process,
        call: { f: call.f, key: call.key, value: call.value, ...(call.repeat && { repeat: call.repeat }) },
        rest: this,
      };
    }
    return this.#stopped && this.#due.size === 0 ? { kind: 'done' } : { kind: 'wait', until: openEnd, rest: this };
  }

  #schedule(index: number): void {
    const entry = this.#entries[index];
    if (entry === undefined || this.#stopped) return;
    const adapter = this.#adapter;
    const sequencer = this.#sequencer;
    const fire = (): void => {
      this.#perform(adapter === undefined || entry.type === 'end' ? entry : adapter.adapt(entry), index);
      this.#schedule(index + 1);
    };
    this.#cancel = adapter?.place(sequencer, entry, fire) ?? sequencer.place(entry.at, entry.order ?? 0, fire);
  }

  #perform(entry: Entry, index: number): void {
    const { poll, order, startMain, endMain } = this.#targets;
    startMain();
    this.#performed++;
    switch (entry.type) {
      case 'call': {
        const queue = this.#due.get(entry.client) ?? { calls: [], next: 0 };
        this.#due.set(entry.client, queue);
        queue.calls.push({ index, call: entry });
        return poll();
      }
      case 'inject': {
        const { id, nemesis, variant, targets, nodes, fault } = entry;
        return order({ id, inject: { nemesis, variant, targets, nodes, fault } });
      }
      case 'heal':
        return order({ id: entry.id, inject: null });
      case 'end':
        return endMain();
    }
  }
}
