/**
 * Stalls single threads of servers, by answering the questions of `stalls.c`. A stall starts in one of two ways:
 *
 * - A scheduler accepts a thread that has just reached a site, and injects the fault at the same instant.
 * - A script injects the fault in advance, and the fault waits for the next thread that reaches its site.
 *
 * Only the release of a thread is an event of the cluster, so both ways give the same trace.
 */
import { type Circumstance, type NodeExit, judgeExit, summarizeExit } from '../../../core/observed/exits.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { NodeWarning } from '../../../core/observed/node-warnings.ts';
import type { Observation } from '../../../core/observed/observations.ts';
import {
  type StallSite,
  describeStallSite,
  generalizeLine,
  identifyStallSite,
} from '../../../core/observed/thread-stalls.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { type Cancel, type Instant, instant, milliseconds, nanoseconds, seconds } from '../../../core/time.ts';
import { type Done, type FaultId, type StallWatch, type ThreadStall, failure, success } from '../../faults.ts';
import type { Timeline } from '../runtime/timeline.ts';
import { readStack } from '../disk/call-stack.ts';
import { generalizePath } from '../disk/call-watch.ts';

/** How long an injected fault waits for its site. */
const siteTimeout = seconds(5);
/** How long before a stall a script may inject it. The site then need not be reached at exactly the recorded time. */
const maxLead = seconds(2);
/** How long a fault lasts after the release, because the thread itself may notice the delay and exit. */
const reactionTime = milliseconds(100);
/** How long after the release a deliberate exit is still excused, because an orderly shutdown takes time. */
const shutdownTime = seconds(3);
const maxQuotedLength = 200;

interface HeldThread {
  readonly node: NodeId;
  readonly site: string;
  /** The site with the data and the stack of this visit. */
  readonly visit: StallSite;
  readonly name: string;
  /** No other thread of the node has reached the site from this time on. */
  readonly awaitedFrom: Instant;
  readonly release: () => void;
}

interface Stall {
  readonly fault: ThreadStall;
  held?: HeldThread;
  /** Set while the fault waits for its site. */
  onReached?: ((held: HeldThread) => void) | undefined;
  readonly injectedAt: Instant;
  /** How the node has exited during the fault, such as `exited with code 1`. */
  exit?: string;
}

export class ThreadStalls {
  /** The first excused exit of each node. It is a warning, because a bare abort or exit code may come from a watchdog or a bug. */
  readonly warnings: Map<NodeId, NodeWarning> = new Map();
  readonly observations: Observation[] = [];
  readonly #timeline: Timeline;
  readonly #intendedExits: readonly string[];
  readonly #stalls = new Map<FaultId, Stall>();
  /** When each node has last reached each site. */
  readonly #reachedAt = new Map<string, Instant>();
  /** When the last stalled thread of each node was released. */
  readonly #releasedAt = new Map<NodeId, Instant>();
  #watch: (StallWatch & { readonly since: Instant }) | null = null;
  /** The thread that the watch has accepted, until a fault takes it over. */
  #accepted: HeldThread | null = null;

  /** See `StoreDefinition.intendedExits`. */
  constructor(timeline: Timeline, intendedExits: readonly string[] = []) {
    this.#intendedExits = intendedExits;
    this.#timeline = timeline;
  }

  /** The number of injected stalls whose site no thread has reached yet. */
  get waiting(): number {
    return [...this.#stalls.values()].filter(({ held }) => held === undefined).length;
  }

  /** See `Faults.watchStalls`. */
  watch(watch: StallWatch | null): void {
    this.#watch = watch && { ...watch, since: this.#timeline.now() };
  }

  /** Decides whether a thread stalls. Called in the middle of the node's step. `release` gets the thread's id. */
  answer(node: NodeId, question: Buffer, release: (thread: number) => void): boolean {
    const [id = '', name = '', call, text = '', stack = ''] = question.toString().split('\0');
    const path = text.slice('./'.length);
    const thread: StallSite =
      call === 'sync'
        ? { call, text: generalizePath(path), functions: readStack(stack).functions }
        : { call: 'log', text: generalizeLine(text), functions: [] };
    const site = identifyStallSite(thread);
    const now = this.#timeline.now();
    const previous = this.#reachedAt.get(`${node} ${site}`) ?? -Infinity;
    this.#reachedAt.set(`${node} ${site}`, now);
    const hold = (awaitedFrom: number): HeldThread => {
      const quoted = call === 'sync' ? path : (text.trim().split('\n', 1)[0] ?? '').slice(0, maxQuotedLength);
      const visit = { call: thread.call, text: quoted, functions: readStack(stack).functions };
      return { node, site, visit, name, awaitedFrom: instant(awaitedFrom), release: () => release(Number(id)) };
    };
    for (const stall of this.#stalls.values()) {
      if (stall.onReached === undefined || !isAt(stall.fault, node, site)) continue;
      stall.onReached(hold(stall.injectedAt));
      return true;
    }
    const watch = this.#watch;
    // Skip a second visit at the same instant. A script identifies a visit by its time, so it could not repeat that one.
    if (watch === null || now <= Math.max(previous, watch.since)) return false;
    if (!watch.accepts({ node, thread, idle: now - previous })) return false;
    const held = (this.#accepted = hold(Math.max(previous + 1, watch.since + 1, now - maxLead)));
    this.#watch = null;
    this.#afterStep(() => {
      watch.done({ kind: 'pause', nodes: [node], thread });
      if (this.#accepted === held) held.release();
      this.#accepted = null;
    });
    return true;
  }

  inject(id: FaultId, fault: ThreadStall, done: Done<string>): void {
    const stall: Stall = { fault, injectedAt: this.#timeline.now() };
    this.#stalls.set(id, stall);
    const confirm = ({ node, name, visit, awaitedFrom }: HeldThread): void =>
      done(
        success(`the thread “${name}” of ${node} was paused ${describeStallSite(visit)}`, [
          { kind: 'stalled-thread', node, name, visit, awaitedFrom },
        ]),
      );
    const accepted = this.#accepted;
    if (accepted !== null && isAt(fault, accepted.node, accepted.site)) {
      this.#accepted = null;
      return confirm((stall.held = accepted));
    }
    const giveUp = (): void => {
      stall.onReached = undefined;
      done(failure(`no thread of ${fault.nodes.join(', ')} reached the site within ${formatElapsed(siteTimeout)}`));
    };
    const cancel: Cancel = this.#timeline.after(siteTimeout, giveUp, false);
    stall.onReached = (held) => {
      cancel();
      stall.held = held;
      stall.onReached = undefined;
      this.#afterStep(() => confirm(held));
    };
  }

  heal(id: FaultId, _fault: ThreadStall, done: Done<string>): void {
    const stall = this.#stalls.get(id);
    stall?.held?.release();
    if (stall?.held !== undefined && stall.exit === undefined)
      this.#releasedAt.set(stall.held.node, this.#timeline.now());
    const finish = (): void => {
      this.#stalls.delete(id);
      if (stall?.held === undefined) return done(success('no thread was paused'));
      done(success(stall.exit === undefined ? 'the thread was released' : `${stall.held.node} ${stall.exit}`));
    };
    this.#timeline.after(reactionTime, finish, false);
  }

  /** Must be called when a node has exited. Returns the circumstances of an exit during a stall, or shortly after one. */
  exited(node: NodeId, exit: NodeExit): readonly Circumstance[] {
    const stall = [...this.#stalls.values()].find(({ held }) => held?.node === node);
    const at = this.#timeline.now();
    const text = summarizeExit(exit);
    const { message = '' } = exit;
    if (stall === undefined && at >= (this.#releasedAt.get(node) ?? -Infinity) + shutdownTime) return [];
    const isIntended = this.#intendedExits.some((part) => message.includes(part));
    const circumstances: readonly Circumstance[] = isIntended ? ['thread-stall', 'intended'] : ['thread-stall'];
    if (judgeExit({ ...exit, circumstances }) === 'fails') {
      if (exit.kind === 'assertion')
        this.observations.push({ kind: 'assertion-after-stall', node, line: findStablePart(message) });
      return circumstances;
    }
    if (stall !== undefined) stall.exit ??= text;
    this.#releasedAt.delete(node);
    const advice = 'Check its log: unless a watchdog caused the exit, it is a bug.';
    const warning = `${node} ${text} after one of its threads was paused. ${advice}`;
    if (!this.warnings.has(node))
      this.warnings.set(node, { kind: 'exit-after-stall', at, nodes: [node], term: 0, text: warning });
    return circumstances;
  }

  #afterStep(fire: () => void): void {
    this.#timeline.after(nanoseconds(0), fire, false);
  }
}

/** A shorter text for `intendedExits` would match unrelated panics too. */
const minStableLength = 16;

/**
 * Returns the longest part of a panic's message that has no digits, because times and addresses differ between runs.
 * Returns the whole line if that part is too short.
 */
function findStablePart(line: string): string {
  const parts = line.replace(/^thread '.*?' (?:\(\d+\) )?panicked at|^panic:/, '').split(/\S*\d\S*/);
  const longest = parts.reduce((one, other) => (other.length > one.length ? other : one)).trim();
  return (longest.length < minStableLength ? line : longest).slice(0, maxQuotedLength);
}

const isAt = ({ nodes, thread }: ThreadStall, node: NodeId, site: string): boolean =>
  nodes.includes(node) && identifyStallSite(thread) === site;
