/**
 * Plays an edited script relative to its elections. Almost any edit changes when the later elections end and which
 * nodes win them, so faults aimed at a leader would miss it. To prevent that, the script's clock stops at each recorded
 * election until the cluster elects a leader. The actual and the recorded winner then swap names for the rest of the
 * script. Recording such a run gives an ordinary script, which needs no alignment.
 */
import type { Replay, Route, Transmission } from '../../core/choices.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Cancel, type Instant, instant } from '../../core/time.ts';
import type { Sequencer } from '../../environments/environment.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import type { Action, Election, Ending, Position, Script, ScriptAdapter } from '../../run/plan/script.ts';
import { ScriptedChoices } from '../../run/script/scripted-choices.ts';
import { type Renaming, renameEnding, renameInjection } from './edits.ts';

export interface Alignment {
  /** The elections that the script expects, timed by the script's clock. */
  readonly elections: readonly Election[];
  /** How much earlier or later than expected an election may end, in nanoseconds. */
  readonly tolerance: number;
}

/** How much earlier or later than recorded an election may end, as a multiple of the system's longest timeout. */
const electionPaces = 3;

/** `pace` is the system's longest timeout in nanoseconds. Returns undefined if there is no election to align to. */
export const alignTo = (elections: readonly Election[] = [], pace: number): Alignment | undefined =>
  elections.length === 0 ? undefined : { elections, tolerance: electionPaces * pace };

export class ElectionAlignment implements ScriptAdapter {
  readonly replays: readonly Replay[];
  readonly #script: Script;
  readonly #plan: RunPlan;
  readonly #choices: ScriptedChoices;
  readonly #tolerance: number;
  /** The elections that are still to come. */
  readonly #expected: Election[];
  /** Maps the index of each node in the script to the node that stands in for it in this run. */
  readonly #actualNodes: NodeId[];
  /** Maps the run's names for random streams and endpoints to the script's. This cache is cleared when nodes swap. */
  readonly #scriptNames = new Map<string, string>();
  #now = (): Instant => instant(0);
  /** The run's time minus the script's time. */
  #offset = 0;
  #leader: NodeId | null = null;
  /**
   * Whether to wait for the next expected election. False if it has already happened, or if the edited script has no
   * fault or lost message that could trigger it.
   */
  #waits = true;
  #pending: { readonly sequencer: Sequencer; readonly position: Position; readonly fire: () => void } | null = null;
  #cancel: Cancel = () => {};

  constructor(script: Script, plan: RunPlan, { elections, tolerance }: Alignment) {
    this.#script = script;
    this.#plan = plan;
    this.#choices = new ScriptedChoices(script, plan);
    this.replays = this.#choices.replays;
    this.#tolerance = tolerance;
    this.#expected = elections.filter(({ at }) => at <= script.end.at);
    this.#actualNodes = [...plan.nodes];
  }

  place(sequencer: Sequencer, position: Position, fire: () => void): Cancel {
    const once = (): void => {
      this.#pending = null;
      fire();
    };
    this.#pending = { sequencer, position, fire: once };
    this.#schedule();
    return () => {
      this.#pending = null;
      this.#cancel();
    };
  }

  elected(node: NodeId): void {
    this.#leader = node;
    this.#waits = false;
    const [next] = this.#expected;
    const now = this.#scriptTime();
    if (next === undefined || next.at - now > this.#tolerance) return;
    if (!this.#script.actions.some(({ type, at }) => type === 'inject' && at > now && at < next.at)) this.#align();
  }

  /**
   * Advances the script's clock to the next expected election, and swaps its recorded winner with the current leader.
   */
  #align(): void {
    const election = this.#expected.shift();
    if (election === undefined) return;
    this.#offset = this.#now() - election.at;
    const actual = this.#actualNodes;
    const part = this.#plan.nodes.indexOf(election.node);
    const replaced = actual[part];
    if (this.#leader !== null && replaced !== undefined) {
      actual[actual.indexOf(this.#leader)] = replaced;
      actual[part] = this.#leader;
      this.#scriptNames.clear();
    }
    const isBetween = ({ at }: { readonly at: number }): boolean =>
      at >= election.at && at < (this.#expected[0]?.at ?? 0);
    this.#waits =
      this.#script.actions.some((one) => one.type !== 'call' && isBetween(one)) ||
      this.#script.disturbances.some((one) => one.kind === 'lost' && isBetween(one));
    this.#schedule();
  }

  #schedule(): void {
    this.#cancel();
    if (this.#pending === null) return;
    const { sequencer, position, fire } = this.#pending;
    const [next] = this.#expected;
    if (next === undefined || position.at < next.at) {
      this.#cancel = sequencer.place(instant(position.at + this.#offset), position.order ?? 0, fire);
      return;
    }
    const wait = (): void => {
      if (!this.#waits) return this.#align();
      this.#cancel = sequencer.place(instant(this.#now() + this.#tolerance), 0, () => this.#align());
    };
    this.#cancel = sequencer.place(instant(next.at + this.#offset), Infinity, wait);
  }

  #scriptTime(): Instant {
    return instant(Math.min(this.#now() - this.#offset, this.#expected[0]?.at ?? Infinity));
  }

  adapt(action: Action): Action {
    if (action.type === 'inject') return renameInjection(action, this.#toActual) ?? action;
    if (action.type === 'heal') return action;
    return { ...action, client: this.#moveClient(action.client, this.#actualNodes, this.#plan.nodes) };
  }

  get ending(): Ending {
    return renameEnding(this.#script.ending, this.#toActual);
  }

  readonly #toActual = ((name: string) =>
    this.#actualNodes[this.#plan.nodes.indexOf(name as NodeId)] ?? name) as Renaming;

  /**
   * Renumbers a client so that it keeps its home node after a swap, if possible. The home node's index is the client's
   * number modulo the node count. `from` and `to` are the old and the new order of the nodes.
   */
  #moveClient(client: number, from: readonly NodeId[], to: readonly NodeId[]): number {
    const home = client % from.length;
    const newHome = to.findIndex((node) => node === from[home]);
    return [client - home + newHome, newHome].find((one) => one < this.#plan.concurrency) ?? client;
  }

  #toScript(name: string): string {
    const { nodes, concurrency } = this.#plan;
    const renamed =
      this.#scriptNames.get(name) ??
      name.replaceAll(/[^ >/]+/g, (word) =>
        /^c\d+$/.test(word)
          ? `c${this.#moveClient(Number(word.slice(1)) % concurrency, nodes, this.#actualNodes)}`
          : (nodes[this.#actualNodes.indexOf(word as NodeId)] ?? word),
      );
    this.#scriptNames.set(name, renamed);
    return renamed;
  }

  useClock(now: () => Instant): void {
    this.#now = now;
    this.#choices.useClock(() => this.#scriptTime());
  }

  number(stream: string, draw: () => number): number {
    return this.#choices.number(this.#toScript(stream), draw);
  }

  clockOffset(node: string): number {
    return this.#choices.clockOffset(node);
  }

  transmission({ from, to, type }: Route, normal: readonly [number, number]): Transmission {
    return this.#choices.transmission({ from: this.#toScript(from), to: this.#toScript(to), type }, normal);
  }

  replayed(): void {}
}
