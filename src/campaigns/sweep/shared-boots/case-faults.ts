/**
 * Injects the faults of a network sweep's cases while many of them share one boot of the system. It watches every
 * message, and injects a case's fault, such as a connection reset, when the message that the case targets is sent.
 */
import { type MessageProblem, allConnections, isTarget } from '../../../core/observed/messages.ts';
import { type Instant, instant } from '../../../core/time.ts';
import type { SentMessage } from '../../../environments/environment.ts';
import type { Link } from '../../../environments/faults.ts';
import type { RunControls } from '../../../run/drive/director.ts';
import type { Action, Script } from '../../../run/plan/script.ts';
import { lead, toMessageFault } from '../network/message-fault.ts';
import { type BootCase, hasNodeAsReceiver } from '../network/boot-cases.ts';

export class CaseFaults {
  /** The cases that wait for their messages. The first message that matches one of them disarms all. */
  armed: readonly BootCase[] = [];
  /**
   * The case whose fault has just been injected. `BootProgram` sets this back to null when it has noticed the fault.
   */
  fired: BootCase | null = null;
  readonly #controls: RunControls;
  /** For each injected fault, the earliest time from which it would have hit the same message. */
  readonly #armedFrom: Instant[] = [];
  /** The messages of the last 300 ms (`lead`), oldest first. */
  readonly #recent: SentMessage[] = [];
  #lastChangeAt: number;

  constructor(controls: RunControls) {
    this.#controls = controls;
    this.#lastChangeAt = controls.world.now();
  }

  /** The number of faults that have been injected. */
  get count(): number {
    return this.#armedFrom.length;
  }

  /** Must be called for each message, before the simulation's faults see it. */
  observe(message: SentMessage): void {
    const { at, sites, link } = message;
    const one = this.armed.find(
      ({ isDurable, problem }) =>
        sites.some((site) => isTarget(site, problem as MessageProblem) && (site.role === 'durable' || !isDurable)) &&
        (problem.effect !== 'kill' || hasNodeAsReceiver(message)),
    );
    if (one !== undefined && link !== null) {
      this.armed = [];
      this.fired = one;
      const problem = one.problem as MessageProblem;
      const previous = this.#recent.findLast((other) => other.sites.some((site) => isTarget(site, problem)));
      const from = Math.max(at - lead, this.#lastChangeAt, previous?.at ?? 0) + 1;
      this.#inject(problem, [link], Math.min(from, at));
    }
    this.#recent.push(message);
    while ((this.#recent[0] as SentMessage).at < at - lead) this.#recent.shift();
  }

  resetAllConnections(): void {
    const { test, world } = this.#controls;
    const links = test.plan.nodes.flatMap((from) => test.plan.nodes.map((to): Link => [from, to]));
    this.#inject({ type: 'message', site: allConnections, effect: 'reset' }, links, world.now());
  }

  /** Heals the fault that was injected last. */
  heal(): void {
    this.#lastChangeAt = this.#controls.world.now();
    this.#controls.injector.order({ id: this.count, inject: null });
  }

  /**
   * Moves each fault in the recorded script to a slightly earlier time. The original run injected the fault while its
   * target message was being sent, which a script cannot do. In a replay, the fault starts earlier and waits for the
   * message.
   */
  armEarlier(script: Script): Script {
    const times = this.#armedFrom.values();
    const actions: Action[] = [];
    for (const action of script.actions) {
      const at = action.type === 'inject' ? (times.next().value ?? action.at) : action.at;
      if (at === action.at) actions.push(action);
      else actions.splice(actions.findLastIndex((one) => one.at < at) + 1, 0, { ...action, at, order: undefined });
    }
    return { ...script, actions };
  }

  #inject(problem: MessageProblem, links: readonly Link[], from: number): void {
    this.#armedFrom.push(instant(from));
    this.#controls.injector.order({ id: this.count, inject: toMessageFault(problem, links) });
  }
}
