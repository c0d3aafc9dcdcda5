/**
 * Replays old frames at the moments when a node is most likely to mistake them for new ones. These replays are called
 * echoes.
 *
 * After a node starts or enters a new role or term, the first frames it receives are usually responses to its requests,
 * and the last ones reflect how far it got. Both are saved and replayed when the node is next in the same situation.
 * Votes from one election thus arrive during another, and responses to one incarnation reach a later one. Any network
 * that duplicates and delays frames can do this, but it rarely happens by chance.
 */
import type { Replay } from '../../core/choices.ts';
import { groupBy } from '../../core/group-by.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type Instant, instant, nanoseconds } from '../../core/time.ts';
import type { Encoded } from '../../protocol/encoding.ts';
import { decodeFrame, messageType } from '../../protocol/wire.ts';
import type { Timeline } from './runtime/timeline.ts';
import type { NetworkProfile } from '../environment.ts';
import { type NodeStep, type StepWatcher, messageShape, involvedNodes } from './node-step.ts';

interface SavedFrame {
  readonly situation: string;
  /** The message type. */
  readonly name: string;
  readonly frame: Encoded;
  readonly at: Instant;
}

interface FrameKind {
  readonly sender: NodeId | undefined;
  readonly name: string;
  readonly shape: number;
  /**
   * The latest frame of this kind. Null if only one such frame has arrived, because that frame is already saved as the
   * first.
   */
  latest: SavedFrame | null;
}

interface Memory {
  /** The node's situation: `start` after it has started, and its role once its role or term has changed. */
  readonly situation: string;
  /** The kinds of frames received in this situation, in order of first arrival. */
  readonly kinds: FrameKind[];
  /** Ordered from oldest to newest. */
  readonly saved: SavedFrame[];
  /** Caches `saved`, grouped by message type. */
  byType: readonly (readonly SavedFrame[])[] | null;
}

/** Maximum number of saved frames per node. */
const maxSaved = 100;
/**
 * Scales the probability of an echo after an ordinary step, relative to the probability after a start or a change of
 * role or term.
 */
const strayFactor = 0.1;

/** Redelivers a frame. `arrivedAt` is the time of its first arrival. */
type Echo = (to: NodeId, frame: Encoded, arrivedAt: Instant) => void;

/** Replays old frames (echoes), choosing them at random from the run's seed. */
export class Echoes implements StepWatcher {
  readonly #timeline: Timeline;
  readonly #random: Random;
  readonly #profile: Pick<NetworkProfile, 'delay' | 'echoShare' | 'echoWithin'>;
  readonly #receive: Echo;
  readonly #memories = new Map<NodeId, Memory>();
  /**
   * The frame that is being delivered. It stays null while an echo is delivered, so that echoes do not cause further
   * echoes indefinitely.
   */
  #arriving: Encoded | null = null;

  constructor(
    timeline: Timeline,
    random: Random,
    profile: Pick<NetworkProfile, 'delay' | 'echoShare' | 'echoWithin'>,
    receive: Echo,
  ) {
    this.#timeline = timeline;
    this.#random = random;
    this.#profile = profile;
    this.#receive = receive;
  }

  /** Observes a frame from the network while `deliver` hands it to its node. */
  watch(_to: NodeId, frame: Encoded, deliver: () => void): void {
    this.#arriving = frame;
    deliver();
    this.#arriving = null;
  }

  onStart(node: NodeId): void {
    this.#enter(node, 'start');
  }

  onStep(step: NodeStep): void {
    const { node, before, after } = step;
    const memory = this.#memories.get(node);
    if (memory === undefined) return;
    if (this.#arriving !== null) this.#save(step, this.#arriving, memory);
    // Timers and client requests can cause echoes too. A partitioned node thus still receives frames, and may believe
    // that it is connected.
    if (this.#arriving !== null || involvedNodes(step).length === 1) this.#echoRandomFrame(node, memory);
    if (before.role !== after.role || before.term !== after.term) this.#enter(node, after.role);
  }

  /** Saves the first and the latest frame of each kind. */
  #save(step: NodeStep, frame: Encoded, memory: Memory): void {
    const { situation, kinds, saved } = memory;
    const { name } = step;
    const sender = involvedNodes(step)[1];
    const shape = messageShape(step);
    const one = { situation, name, frame, at: this.#timeline.now() };
    const known = kinds.find((kind) => kind.shape === shape && kind.sender === sender && kind.name === name);
    if (known === undefined) {
      kinds.push({ sender, name, shape, latest: null });
      saved.push(one);
      memory.byType = null;
    } else known.latest = one;
  }

  #echoRandomFrame(node: NodeId, memory: Memory): void {
    const { saved } = memory;
    if (saved.length === 0 || !this.#random.chance(strayFactor * this.#profile.echoShare)) return;
    // Pick the message type first, so that rare types are replayed as often as common ones.
    memory.byType ??= [...groupBy(saved, ({ name }) => name).values()];
    this.#echo(node, this.#random.pick(this.#random.pick(memory.byType)));
  }

  #enter(node: NodeId, situation: string): void {
    const before = this.#memories.get(node);
    const all = before === undefined ? [] : [...before.saved, ...before.kinds.map(({ latest }) => latest)];
    const saved = all.filter((one): one is SavedFrame => one !== null && this.#isReplayable(one)).slice(-maxSaved);
    this.#memories.set(node, { situation, kinds: [], saved, byType: null });
    if (!this.#random.chance(this.#profile.echoShare)) return;
    for (const one of this.#random.shuffle(saved.filter((it) => it.situation === situation)).slice(0, 6))
      this.#echo(node, one);
  }

  #isReplayable({ at }: SavedFrame): boolean {
    return this.#timeline.now() - at <= this.#profile.echoWithin;
  }

  /** Replays a frame with a short delay. The echo then arrives before most real responses, which need a round trip. */
  #echo(node: NodeId, saved: SavedFrame): void {
    if (!this.#isReplayable(saved)) return;
    const delay = nanoseconds(Math.floor((this.#random.unit() * this.#profile.delay[1]) / 2));
    this.#timeline.after(delay, () => this.#receive(node, saved.frame, saved.at));
  }
}

/**
 * Delivers the echoes that a script lists. For each echo, it replays the frame with the given link and type whose
 * arrival was closest to the scripted time. An echo is therefore always a frame that was really sent in this run.
 */
export class ScriptedEchoes {
  readonly #timeline: Timeline;
  /** The frames that have arrived, for each recipient and type that the script replays. */
  readonly #arrivals = new Map<string, { readonly from: string; readonly frame: Encoded; readonly at: Instant }[]>();

  constructor(timeline: Timeline, replays: readonly Replay[], receive: Echo) {
    this.#timeline = timeline;
    for (const { from, to, type, at, delay, index = 0 } of replays) {
      const arrivals = this.#arrivals.get(`${to} ${type}`) ?? [];
      this.#arrivals.set(`${to} ${type}`, arrivals);
      const replay = (): void => {
        let closest: (typeof arrivals)[number] | undefined;
        for (const one of arrivals)
          if (one.from === from && Math.abs(one.at - at) < Math.abs((closest?.at ?? Infinity) - at)) closest = one;
        if (closest !== undefined) receive(to as NodeId, closest.frame, closest.at);
      };
      timeline.place(instant(at + delay), index, replay, true);
    }
  }

  /** Observes a frame from the network while `deliver` hands it to its node. */
  watch(to: NodeId, frame: Encoded, deliver: () => void): void {
    if (this.#arrivals.size > 0)
      this.#arrivals
        .get(`${to} ${messageType(frame)}`)
        ?.push({ from: decodeFrame(frame).src, frame, at: this.#timeline.now() });
    deliver();
  }
}
