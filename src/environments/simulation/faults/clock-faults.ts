/**
 * Clock steps and drift. A fault is confirmed by comparing the node's clocks with the control clock before, during and
 * after it. Clocks belong to the machine rather than the process, so they can be read while the node is down or paused.
 */
import { formatElapsed } from '../../../core/time-format.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Cancel, type Duration, type Instant, milliseconds, nanoseconds } from '../../../core/time.ts';
import type { SimulatedClocks } from '../runtime/clocks.ts';
import type { Result, ClockSkew, Done, Fault, FaultId } from '../../faults.ts';
import { type FaultHandler, collectResults, getNode, type SimulatedParts } from './parts.ts';

type ClockFault = Extract<Fault, { kind: 'clock' }>;
/** A skew that steps the clock repeatedly: back and forth, or always back. */
type Strobe = Extract<ClockSkew, { type: 'strobe' | 'rewind' }>;

/** Delay between a step and its verification. */
const verifyDelay = milliseconds(10);
/** The time over which drift is measured. */
const measureTime = milliseconds(250);
/**
 * The maximum number of attempts to measure a drift. An attempt is discarded if a restart or another fault's rate
 * change interrupts it.
 */
const maxMeasurements = 20;

interface ActiveStrobe {
  /** The wall clock's offset before the strobe, excluding bumps. */
  readonly baseOffset: number;
  readonly since: Instant;
  /** Stops the strobe and restores the wall clock. */
  readonly stop: () => void;
}

/** An upper bound on a node's drift, as a fraction. */
const maxDrift = 0.2;

interface Reading {
  readonly wall: Instant;
  readonly monotonic: Instant;
  readonly true: Instant;
  readonly incarnation: number;
  readonly rate: number;
}

export class ClockFaults implements FaultHandler<ClockFault> {
  readonly #parts: SimulatedParts;
  /** The rates of each node's active drifts. If drifts overlap, their rates are multiplied. */
  readonly #drifts = new Map<NodeId, Map<FaultId, number>>();
  readonly #strobes = new Map<string, ActiveStrobe>();
  /** The total offset that bumps have added to each node's clock. It is subtracted when a strobe is checked. */
  readonly #bumps = new Map<NodeId, number>();

  constructor(parts: SimulatedParts) {
    this.#parts = parts;
  }

  inject(id: FaultId, { nodes, skew }: ClockFault, done: Done<string>): void {
    const why = validateSkew(skew);
    if (why !== null) return done({ ok: false, error: why });
    const one = collectResults(nodes.length, done);
    for (const node of nodes) {
      if (skew.type === 'bump') this.#step(node, skew.by, one);
      else if (skew.type === 'strobe' || skew.type === 'rewind') this.#strobe(id, node, skew, one);
      else this.#drift(id, node, skew.rate, one);
    }
  }

  heal(id: FaultId, { nodes, skew }: ClockFault, done: Done<string>): void {
    if (validateSkew(skew) !== null) return done({ ok: true, value: 'nothing was changed' });
    const one = collectResults(nodes.length, done);
    for (const node of nodes) {
      if (skew.type === 'bump') this.#step(node, negate(skew.by), one);
      else if (skew.type === 'strobe' || skew.type === 'rewind') this.#stopStrobe(id, node, skew, one);
      else this.#drift(id, node, null, one);
    }
  }

  #clocks(node: NodeId): SimulatedClocks {
    return getNode(this.#parts, node).clocks;
  }

  #step(node: NodeId, by: Duration, done: Done<string>): void {
    const clocks = this.#clocks(node);
    const before = clocks.ahead();
    clocks.step(by);
    this.#bumps.set(node, (this.#bumps.get(node) ?? 0) + by);
    this.#parts.timeline.after(verifyDelay, () => {
      const now = clocks.ahead();
      done(
        checkStep(now - before, by, `${node}'s wall clock is ${formatOffset(now)} (before: ${formatOffset(before)})`),
      );
    });
  }

  /** Steps the clock repeatedly. Confirms the strobe by reading the clock in the middle of each of three periods. */
  #strobe(id: FaultId, node: NodeId, { type, by, period }: Strobe, done: Done<string>): void {
    const { timeline } = this.#parts;
    const clocks = this.#clocks(node);
    const seen: number[] = [clocks.ahead()];
    let displacement = nanoseconds(0);
    let next: Cancel | null = null;
    const toggle = (): void => {
      const step = type === 'rewind' || displacement !== 0 ? negate(by) : by;
      clocks.step(step);
      displacement = nanoseconds(displacement + step);
      next = timeline.after(period, toggle);
    };
    const baseOffset = this.#aheadWithoutBumps(node);
    const since = timeline.now();
    toggle();
    const stop = (): void => {
      next?.();
      if (displacement !== 0) clocks.step(negate(displacement));
    };
    this.#strobes.set(`${id} ${node}`, { baseOffset, since, stop });
    const sample = (left: number): void => {
      seen.push(clocks.ahead());
      if (left > 0) return void timeline.after(period, () => sample(left - 1));
      const steps = seen.slice(1).map((at, index) => at - (seen[index] ?? 0));
      const wanted = (index: number): Duration => (type === 'strobe' && index % 2 === 0 ? by : negate(by));
      const wrong = steps.findIndex((step, index) => !isAbout(step, wanted(index)));
      const [first = 0, second = 0] = seen;
      const how = type === 'strobe' ? 'back and forth' : 'back repeatedly';
      const from = formatOffset(first);
      const to = formatOffset(second);
      const range = type === 'strobe' ? `between ${from} and ${to}` : `(first from ${from} to ${to})`;
      const value = `${node}'s wall clock jumps ${how} ${range}`;
      const error = `${node}'s wall clock does not jump ${how}: it was ${seen.map(formatOffset).join(', then ')}`;
      done(wrong < 0 ? { ok: true, value } : { ok: false, error });
    };
    timeline.after(Math.floor(period / 2) as Duration, () => sample(2));
  }

  /**
   * Heals a strobe. The clock must return to its original offset, allowing for drift, and stay there for one period.
   */
  #stopStrobe(id: FaultId, node: NodeId, { by, period }: Strobe, done: Done<string>): void {
    const { timeline } = this.#parts;
    const name = `${id} ${node}`;
    const strobe = this.#strobes.get(name);
    if (strobe === undefined) return done({ ok: false, error: `this fault has no active strobe on ${node}` });
    const before = this.#clocks(node).ahead();
    strobe.stop();
    this.#strobes.delete(name);
    const restoredOffset = this.#aheadWithoutBumps(node);
    timeline.after((period + verifyDelay) as Duration, () => {
      const now = this.#aheadWithoutBumps(node);
      const drifted = maxDrift * (timeline.now() - strobe.since);
      const isRestored =
        Math.abs(restoredOffset - strobe.baseOffset) <= Math.abs(by) / 10 + (this.#drifts.has(node) ? drifted : 0);
      const text = `${formatOffset(this.#clocks(node).ahead())} (before: ${formatOffset(before)})`;
      if (!isAbout(now - restoredOffset, 0, by))
        return done({ ok: false, error: `${node}'s wall clock still jumps: ${text}` });
      if (!isRestored) return done({ ok: false, error: `${node}'s wall clock was not restored: ${text}` });
      done({ ok: true, value: `${node}'s wall clock is steady again, ${text}` });
    });
  }

  #aheadWithoutBumps(node: NodeId): number {
    return this.#clocks(node).ahead() - (this.#bumps.get(node) ?? 0);
  }

  /** Sets this fault's drift rate. A null `rate` removes the drift. */
  #drift(id: FaultId, node: NodeId, rate: number | null, done: Done<string>): void {
    const drifts = this.#drifts.get(node) ?? new Map<FaultId, number>();
    this.#drifts.set(node, drifts);
    if (rate === null) drifts.delete(id);
    else drifts.set(id, rate);
    this.#clocks(node).runAt(this.#rate(node));
    this.#measure(node, maxMeasurements, done);
  }

  /** Returns the clock rate that results from the active faults. It is exactly 1 if there are none. */
  #rate(node: NodeId): number {
    let rate = 1;
    for (const drift of this.#drifts.get(node)?.values() ?? []) rate *= 1 + drift;
    return rate;
  }

  #read(id: NodeId): Reading {
    const node = getNode(this.#parts, id);
    return {
      ...node.clocks.now(),
      true: this.#parts.timeline.now(),
      incarnation: node.incarnation,
      rate: this.#rate(id),
    };
  }

  #measure(node: NodeId, left: number, done: Done<string>): void {
    const first = this.#read(node);
    this.#parts.timeline.after(measureTime, () => {
      const last = this.#read(node);
      const passed = last.true - first.true;
      const gained = last.monotonic - first.monotonic - passed;
      const gainedByWall = last.wall - first.wall - passed;
      const isDisturbed =
        last.incarnation !== first.incarnation || last.rate !== first.rate || Math.abs(gained - gainedByWall) > 2;
      if (isDisturbed && left > 1) return this.#measure(node, left - 1, done);
      const expected = (last.rate - 1) * passed;
      const text = `${node}'s clocks ${formatGain(gained)} in ${formatElapsed(measureTime)}`;
      const held = !isDisturbed && Math.abs(gained - expected) <= 2 + passed * 1e-9;
      done(held ? { ok: true, value: text } : { ok: false, error: `${text}, but should have ${formatGain(expected)}` });
    });
  }
}

function validateSkew(skew: ClockSkew): string | null {
  if (skew.type === 'drift')
    return skew.rate > -1 ? null : `a clock that loses ${Number((-skew.rate * 100).toPrecision(3))}% does not advance`;
  if (skew.by === 0) return 'a clock step of 0 cannot be observed';
  return skew.type !== 'bump' && skew.period <= 0 ? `a ${skew.type} must have a period` : null;
}

const negate = (by: Duration): Duration => nanoseconds(0 - by);

/**
 * Compares two offsets with a tolerance of a tenth of `scale`, the size of the clock step. The tolerance allows for
 * drift from other faults.
 */
const isAbout = (found: number, wanted: number, scale: number = wanted): boolean =>
  Math.abs(found - wanted) <= Math.abs(scale) / 10;

const checkStep = (found: number, by: Duration, text: string): Result<string> =>
  isAbout(found, by)
    ? { ok: true, value: text }
    : { ok: false, error: `${text}; expected a step of ${formatElapsed(by)}` };

const formatOffset = (ahead: number): string => `${formatElapsed(Math.abs(ahead))} ${ahead < 0 ? 'behind' : 'ahead'}`;

const formatGain = (gained: number): string =>
  gained === 0 ? 'gained no time' : `${gained < 0 ? 'lost' : 'gained'} ${formatElapsed(Math.abs(gained))}`;
