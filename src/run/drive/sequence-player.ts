/**
 * Performs a sequential script: each action starts once the previous one has completed. Such a script needs no virtual
 * time, so it also runs on real nodes.
 */
import { type Cancel, nanoseconds, seconds } from '../../core/time.ts';
import type { World } from '../../environments/environment.ts';
import type { GeneratorContext, GeneratorStep } from '../../generators/generator.ts';
import type { Action, CallAction, Script } from '../plan/script.ts';
import type { FaultRecord } from '../schedule/fault-record.ts';
import { openEnd } from '../schedule/scripted-scheduler.ts';
import type { Player, PlayerTargets } from './player.ts';

/** What the player needs to see of the run. */
interface SequenceHost extends Pick<World, 'after'> {
  readonly activeFaults: () => readonly FaultRecord[];
}

/**
 * If a call gets no reply for this long during a fault, the script's next heal is moved forward. The call may need a node
 * that is down, and the script would otherwise wait for its timeout.
 */
const maxBlockedTime = seconds(1);

/**
 * Whether a fault is still being injected or healed, so that the script's next action must wait. The injection of a disk
 * fault is not awaited, because only a later write can confirm it.
 */
const isChanging = ({ fault, startedAt, endAt }: FaultRecord): boolean =>
  endAt !== null || (startedAt === null && fault.kind !== 'disk');

export class SequencePlayer implements Player {
  readonly #host: SequenceHost;
  readonly #targets: PlayerTargets;
  /** The remaining actions in reverse order, so that `pop` returns the next one. Each has the pause that precedes it. */
  readonly #remaining: { readonly action: Action; readonly pause: number }[];
  readonly #injected = new Set<number>();
  #due: CallAction | undefined;
  #isCalling = false;
  #state: 'new' | 'waiting' | 'pausing' | 'stopped' = 'new';
  #cancel: Cancel = () => {};

  constructor({ actions }: Script, host: SequenceHost, targets: PlayerTargets) {
    this.#host = host;
    this.#targets = targets;
    this.#remaining = actions
      .map((action, index) => ({ action, pause: action.at - (actions[index - 1]?.at ?? 0) }))
      .toReversed();
  }

  get isExhausted(): boolean {
    return this.#remaining.length === 0 && this.#due === undefined && this.#state !== 'pausing';
  }

  start(phase: 'setup' | 'main'): void {
    if (phase === 'setup') return;
    this.#state = 'waiting';
    this.advance();
  }

  stop(): void {
    this.#state = 'stopped';
    this.#cancel();
    this.#targets.poll();
  }

  ended(): void {
    this.#isCalling = false;
    if (this.#state === 'waiting') this.#cancel();
    this.advance();
  }

  advance(): void {
    if (this.#state !== 'waiting' || this.#isCalling || this.#host.activeFaults().some(isChanging)) return;
    const { action, pause = 0 } = this.#remaining.pop() ?? {};
    this.#state = 'pausing';
    this.#cancel = this.#host.after(nanoseconds(pause), () => {
      if (action === undefined) return this.#targets.endMain();
      this.#state = 'waiting';
      this.#perform(action);
      this.advance();
    });
  }

  next({ free: [thread] }: GeneratorContext): GeneratorStep {
    if (this.#state === 'stopped') return { kind: 'done' };
    if (this.#due === undefined || thread === undefined) return { kind: 'wait', until: openEnd, rest: this };
    const { f, key, value } = this.#due;
    this.#due = undefined;
    return { kind: 'call', process: thread.process, call: { f, key, value }, rest: this };
  }

  #perform(action: Action): void {
    if (action.type === 'call') {
      this.#due = action;
      this.#isCalling = true;
      this.#healIfBlocked();
      return this.#targets.poll();
    }
    if (action.type === 'heal') {
      this.#injected.delete(action.id);
      return this.#targets.order({ id: action.id, inject: null });
    }
    const { id, nemesis, variant, targets, nodes, fault } = action;
    this.#injected.add(id);
    this.#targets.order({ id, inject: { nemesis, variant, targets, nodes, fault } });
  }

  #healIfBlocked(): void {
    if (this.#injected.size === 0) return;
    this.#cancel = this.#host.after(maxBlockedTime, () => {
      const index = this.#remaining.findLastIndex(
        ({ action }) => action.type === 'heal' && this.#injected.has(action.id),
      );
      if (index < 0) return;
      for (const { action } of this.#remaining.splice(index, 1)) this.#perform(action);
      this.#healIfBlocked();
    });
  }
}
