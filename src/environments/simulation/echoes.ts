/**
 * Echoes: old copies of frames that arrive when they are most easily mistaken for new ones. The first frames that a node gets
 * after a start, or in a new role or term, mostly answer what it has just asked; the last ones say how far it had come. Both
 * are kept, and come again when the node is next in that situation: the votes of one election in another, the answers to one
 * life in a later one. Any network that duplicates and delays frames can do this, but hardly does by chance.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type Instant, nanoseconds } from '../../core/time.ts';
import type { Timeline } from '../../runtimes/simulated/timeline.ts';
import type { NetworkProfile } from '../environment.ts';
import { type NodeStep, type StepWatcher, formOf, nodesIn } from './node-step.ts';

interface Kept {
  readonly situation: string;
  /** The kind of the message. */
  readonly name: string;
  readonly frame: string;
  readonly at: Instant;
}

interface Memory {
  /** `start`, or the role since the last change of role or term. */
  readonly situation: string;
  /** By sender and form: the latest frame since then. Null if only the first has come, which is kept already. */
  readonly latest: Map<string, Kept | null>;
  /** The oldest first. */
  readonly kept: Kept[];
}

/** For each node. */
const mostKept = 100;
/** How likely an echo follows an ordinary step, compared with the beginning of a situation. */
const stray = 0.1;

export class Echoes implements StepWatcher {
  readonly #timeline: Timeline;
  readonly #random: Random;
  readonly #weather: Pick<NetworkProfile, 'delay' | 'echoShare' | 'echoWithin'>;
  readonly #receive: (to: NodeId, frame: string) => void;
  readonly #memories = new Map<NodeId, Memory>();
  /** The frame that a node is taking. Null for an echo, which causes no other, so that they die out. */
  #arriving: string | null = null;

  constructor(
    timeline: Timeline,
    random: Random,
    weather: Pick<NetworkProfile, 'delay' | 'echoShare' | 'echoWithin'>,
    receive: (to: NodeId, frame: string) => void,
  ) {
    this.#timeline = timeline;
    this.#random = random;
    this.#weather = weather;
    this.#receive = receive;
  }

  /** Passes a frame of the network to its node. */
  deliver(to: NodeId, frame: string): void {
    this.#arriving = frame;
    this.#receive(to, frame);
    this.#arriving = null;
  }

  started(node: NodeId): void {
    this.#enter(node, 'start');
  }

  passed(step: NodeStep): void {
    const { node, before, after } = step;
    const memory = this.#memories.get(node);
    if (memory === undefined) return;
    if (this.#arriving !== null) this.#keep(step, this.#arriving, memory);
    // Also after timers and requests, so that a node that is cut off may believe that it is not.
    if (this.#arriving !== null || nodesIn(step).length === 1) this.#stray(node, memory);
    if (before.role !== after.role || before.term !== after.term) this.#enter(node, after.role);
  }

  /** The first frame of each kind, and the latest. */
  #keep(step: NodeStep, frame: string, { situation, latest, kept }: Memory): void {
    const kind = `${nodesIn(step)[1]} ${step.name} ${formOf(step)}`;
    const one = { situation, name: step.name, frame, at: this.#timeline.now() };
    const isFirst = !latest.has(kind);
    if (isFirst) kept.push(one);
    latest.set(kind, isFirst ? null : one);
  }

  #stray(node: NodeId, { kept }: Memory): void {
    if (kept.length === 0 || !this.#random.chance(stray * this.#weather.echoShare)) return;
    // Rare kinds as often as common ones.
    const name = this.#random.pick([...new Set(kept.map((one) => one.name))]);
    this.#echo(node, this.#random.pick(kept.filter((one) => one.name === name)));
  }

  #enter(node: NodeId, situation: string): void {
    const before = this.#memories.get(node);
    const all = before === undefined ? [] : [...before.kept, ...before.latest.values()];
    const kept = all.filter((one): one is Kept => one !== null && this.#isAlive(one)).slice(-mostKept);
    this.#memories.set(node, { situation, latest: new Map(), kept });
    if (!this.#random.chance(this.#weather.echoShare)) return;
    for (const one of this.#random.shuffle(kept.filter((it) => it.situation === situation)).slice(0, 6))
      this.#echo(node, one);
  }

  #isAlive({ at }: Kept): boolean {
    return this.#timeline.now() - at <= this.#weather.echoWithin;
  }

  /** Sooner than most answers, which need two trips. */
  #echo(node: NodeId, kept: Kept): void {
    if (!this.#isAlive(kept)) return;
    const delay = nanoseconds(Math.floor((this.#random.unit() * this.#weather.delay[1]) / 2));
    this.#timeline.after(delay, () => this.#receive(node, kept.frame));
  }
}
