/**
 * Faults of wall clocks. The holder writes an offset to a file, and libfaketime reads it in the node's container. The
 * proof compares the node's clock with that of the machine, which no fault changes: it must have the offset that it
 * should have with the fault, and could not have without it. If the node is down or paused, another program that uses
 * the same file is asked instead.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../core/ids.ts';
import { messageOf } from '../../core/errors.ts';
import type { Result, ClockSkew, Fault, FaultId } from '../faults.ts';
import { combineResults, failure, success } from '../answers.ts';
import type { FaultHandler, RealParts } from './real-faults.ts';
import { poll } from './waiting.ts';
import type { Range, Span } from './clock-account.ts';
import { precisionMs, ClockAccount } from './clock-account.ts';

/** Who changes the clock of a node. */
export interface SkewedClock {
  /** Null ends the skew of this fault. */
  skew(fault: FaultId, skew: ClockSkew | null): Promise<void>;
  /** The machine's wall clock, in milliseconds since 1970. */
  clock(): Promise<number>;
  /** How many milliseconds another program that uses the same file is ahead of the machine. */
  ahead(): Promise<number>;
}

export interface ClockParts {
  readonly clocks: ReadonlyMap<NodeId, SkewedClock>;
  readonly nodes: ReadonlyMap<NodeId, { readonly isHealthy: boolean }>;
  readonly control: Pick<RealParts['control'], 'wallClock'>;
  /** From when the nodes count, in milliseconds since 1970. */
  readonly epoch: number;
  /** Whether a node that runs must show its clock itself, because nobody knows whether its program uses the file. */
  readonly mustAnswer?: boolean;
  /** Timeout until a clock shows the expected time. */
  readonly timeoutMs?: number;
}

/** An observation of a node's clock, and when it was made. */
interface Sight extends Span {
  /** Milliseconds ahead of the machine's clock. */
  readonly ahead: number;
}

/** What a node says. `wall`: milliseconds since 1970. */
type OwnSight = Span & { readonly wall: number };

/** Derives an expectation from the current account of a node's clock. */
type Expectation = (present: ClockAccount) => ClockAccount;

/** All of these in milliseconds. */
const defaultTimeoutMs = 8_000;
/** The minimum time over which a rate is measured. */
const leastSpan = 250;
/** How often a clock must be observed at its normal offset after a strobe, at times that do not match the period. */
const stillLooks = 10;
const stillShare = 0.37;

export class ClockFaults implements FaultHandler {
  readonly #parts: ClockParts;
  readonly #timeoutMs: number;
  readonly #accounts = new Map<NodeId, ClockAccount>();

  constructor(parts: ClockParts) {
    this.#parts = parts;
    this.#timeoutMs = parts.timeoutMs ?? defaultTimeoutMs;
  }

  async inject(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind !== 'clock') return failure(`${fault.kind} is no fault of clocks`);
    const { nodes, skew } = fault;
    const why = refusal(skew);
    if (why !== null) return failure(why);
    return await each(nodes, async (node) => {
      const before = await this.#look(node);
      const since = await this.#ask(node, id, skew);
      this.#accounts.set(node, this.#account(node).begun(id, skew, since));
      return await this.#seeIt(node, id, skew, before);
    });
  }

  async checkActive(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind !== 'clock' || refusal(fault.skew) !== null) return success('');
    return await each(fault.nodes, (node) => this.#seeIt(node, id, fault.skew, null));
  }

  async heal(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind !== 'clock' || refusal(fault.skew) !== null) return success('nothing was changed');
    const { nodes, skew } = fault;
    return await each(nodes, async (node) => {
      const before = await this.#look(node);
      const since = this.#account(node).sinceOf(id);
      const when = await this.#ask(node, id, null);
      this.#accounts.set(node, this.#account(node).ended(id, when));
      if (skew.type === 'strobe') return await this.#seeStill(node, skew.by, skew.period / 1e6, before);
      // The expectation if the fault had not ended: a drift continues from now, the others from when they began.
      const onward = skew.type === 'drift' ? when : since;
      const unended: Expectation = (present) => (onward === null ? present : present.begun(id, skew, onward));
      if (skew.type === 'drift') return await this.#seeRate(node, unended);
      const still = skew.type === 'bump' ? 'is' : 'keeps still again,';
      const seen = await this.#see(node, unended);
      return typeof seen === 'string'
        ? failure(seen)
        : success(`${node}'s wall clock ${still} ${position(seen.ahead)} (before: ${position(before.ahead)})`);
    });
  }

  /** Proves that the fault is in effect now. */
  async #seeIt(node: NodeId, id: FaultId, skew: ClockSkew, before: Sight | null): Promise<Result<string>> {
    const without: Expectation = (present) => present.without(id);
    if (skew.type === 'strobe') return await this.#seeStrobe(node, id, skew.by);
    if (skew.type !== 'bump') return await this.#seeRate(node, without);
    const seen = await this.#see(node, without);
    if (typeof seen === 'string') return failure(seen);
    const then = before === null ? '' : ` (before: ${position(before.ahead)})`;
    return success(`${node}'s wall clock is ${position(seen.ahead)}${then}`);
  }

  /**
   * Waits until the clock has the expected offset, and one that `otherwise` does not allow. Other faults may move the
   * clock meanwhile.
   */
  async #see(node: NodeId, otherwise: Expectation): Promise<Sight | string> {
    let error = '';
    const seen = await poll(this.#timeoutMs, async () => {
      const sight = await this.#look(node);
      const present = this.#account(node);
      const { ahead } = sight;
      const wanted = present.places(sight).map(places).join(' or ');
      error = `${node}'s wall clock is ${position(ahead)}, and should be ${wanted}`;
      if (!present.allows(ahead, sight)) return null;
      error += ', which it would be anyway';
      return otherwise(present).allows(ahead, sight) ? null : sight;
    });
    return seen ?? error;
  }

  /** The clock must be observed at both offsets. */
  async #seeStrobe(node: NodeId, id: FaultId, by: number): Promise<Result<string>> {
    const text = `${node}'s wall clock`;
    const seen: number[] = [];
    let home: number | null = null;
    let away: number | null = null;
    const both = await poll(this.#timeoutMs, async () => {
      const sight = await this.#look(node);
      seen.push(sight.ahead);
      const side = this.#sideOf(sight, this.#account(node).without(id), by);
      if (side === 'home') home = sight.ahead;
      if (side === 'away') away = sight.ahead;
      return home === null || away === null ? null : ([home, away] as const);
    });
    if (both !== null) return success(`${text} steps to and fro between ${both.map(position).join(' and ')}`);
    const sights = seen.slice(0, 6).map(position).join(', then ');
    return failure(`${text} was seen ${sights}: it does not step to and fro by ${position(by / 1e6)}`);
  }

  /** The clock must be observed at one offset only, often enough to exclude coincidence. */
  async #seeStill(node: NodeId, by: number, period: number, before: Sight): Promise<Result<string>> {
    const text = `${node}'s wall clock`;
    let [home, away] = [0, 0];
    let last = before;
    await poll(this.#timeoutMs, async () => {
      last = await this.#look(node);
      const side = this.#sideOf(last, this.#account(node), by);
      if (side === 'home') home++;
      // A single observation may be caused by another fault that is about to begin.
      if (side === 'away') away++;
      if (home >= stillLooks || away > 1) return true;
      await sleep(period * stillShare);
      return null;
    });
    if (away <= 1 && home >= stillLooks)
      return success(`${text} keeps still again, ${position(last.ahead)} (before: ${position(before.ahead)})`);
    if (away > 1) return failure(`${text} steps to and fro still`);
    return failure(`${text} is ${position(last.ahead)}, and is not seen to keep still`);
  }

  /** Null if other faults make both offsets possible, or neither. */
  #sideOf(sight: Sight, still: ClockAccount, by: number): 'home' | 'away' | null {
    const [home, away] = [sight.ahead, sight.ahead - by / 1e6].map((ahead) => still.allows(ahead, sight));
    if (home === away) return null;
    return home === true ? 'home' : 'away';
  }

  /** The clock must have the offset that results from its rate. */
  async #seeRate(node: NodeId, otherwise: Expectation): Promise<Result<string>> {
    const first = await this.#look(node);
    await sleep(leastSpan);
    const last = await this.#see(node, otherwise);
    if (typeof last === 'string') return failure(last);
    const present = this.#account(node);
    this.#accounts.set(node, present.narrowed(last.ahead));
    const gained = last.ahead - first.ahead;
    const words =
      present.rate === 0
        ? 'neither gained nor lost'
        : `${gained < 0 ? 'lost' : 'gained'} ${Math.abs(gained).toFixed(0)} ms`;
    return success(`${node}'s wall clock ${words} in ${(last.from - first.from).toFixed(0)} ms`);
  }

  async #look(node: NodeId): Promise<Sight> {
    const holder = this.#holder(node);
    const own = await this.#lookAtNode(node);
    const from = performance.now();
    if (own === null) return { ahead: await holder.ahead(), from, to: performance.now() };
    const machine = await holder.clock();
    const at = (from + performance.now()) / 2;
    // Both clocks were read at a known time of harness's monotonic clock.
    return { ahead: own.wall - (own.from + own.to) / 2 - (machine - at), from: own.from, to: own.to };
  }

  /** Null if the node is down or paused, or does not answer although it need not. */
  async #lookAtNode(node: NodeId): Promise<OwnSight | null> {
    const { nodes, mustAnswer = false } = this.#parts;
    const isWell = (): boolean => nodes.get(node)?.isHealthy === true;
    if (!isWell()) return null;
    let failed: unknown = null;
    // A store that was just started may need a while.
    const seen = await poll(mustAnswer ? this.#timeoutMs : 0, async () => {
      const own = await this.#fastestOf(node).catch((error: unknown) => ((failed = error), null));
      return own ?? (isWell() ? null : 'down');
    });
    if (seen === null && mustAnswer) throw failed;
    return seen === 'down' ? null : seen;
  }

  /** Reads the clock several times and uses the fastest answer, whose time is known most precisely. */
  async #fastestOf(node: NodeId): Promise<OwnSight> {
    let best: OwnSight = { wall: 0, from: Number.NEGATIVE_INFINITY, to: 0 };
    for (let look = 0; look < 3; look++) {
      const from = performance.now();
      const wall = (await this.#parts.control.wallClock(node)) / 1e6 + this.#parts.epoch;
      const to = performance.now();
      if (to - from < best.to - best.from) best = { wall, from, to };
    }
    return best;
  }

  /** Returns when it was done. */
  async #ask(node: NodeId, id: FaultId, skew: ClockSkew | null): Promise<Span> {
    const from = performance.now();
    await this.#holder(node).skew(id, skew);
    return { from, to: performance.now() };
  }

  #account(node: NodeId): ClockAccount {
    return this.#accounts.get(node) ?? new ClockAccount();
  }

  #holder(node: NodeId): SkewedClock {
    return this.#parts.clocks.get(node) as SkewedClock;
  }
}

async function each(nodes: readonly NodeId[], act: (node: NodeId) => Promise<Result<string>>): Promise<Result<string>> {
  return combineResults(
    await Promise.all(
      nodes.map((node) => act(node).catch((error: unknown) => failure(`${node}: ${messageOf(error)}`))),
    ),
  );
}

function refusal(skew: ClockSkew): string | null {
  if (skew.type === 'drift') {
    if (skew.rate === 0) return 'a drift by nothing cannot be seen';
    return skew.rate > -1 ? null : `a clock that loses ${-skew.rate * 100}% does not advance`;
  }
  const size = Math.abs(skew.by) / 1e6;
  if (size <= 2 * precisionMs) return `a step by ${size} ms cannot be seen: clocks are compared to ${precisionMs} ms`;
  return skew.type !== 'bump' && skew.period <= 0 ? `a ${skew.type} must have a period` : null;
}

function position(ahead: number): string {
  const size = Math.abs(ahead);
  const words = size >= 10_000 ? `${(size / 1000).toFixed(1)} s` : `${size.toFixed(0)} ms`;
  return size < 0.5 ? 'right' : `${words} ${ahead < 0 ? 'behind' : 'ahead'}`;
}

const places = ([least, most]: Range): string =>
  most - least < 1 ? position(most) : `from ${position(least)} to ${position(most)}`;
