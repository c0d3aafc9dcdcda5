/**
 * Wall clock faults on real nodes. An offset is written to a file, which libfaketime reads inside the node's process. A
 * fault is confirmed by comparing the node's clock with the machine's clock, which faults never change. The measured
 * offset must match the fault, and must be impossible without the fault. If the node is down or paused, the harness
 * measures the clock of a helper process that uses the same file.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { formatElapsed } from '../../core/time-format.ts';
import type { NodeId } from '../../core/ids.ts';
import { onEachNode, type Result, type ClockSkew, type Fault, type FaultId, failure, success } from '../faults.ts';
import { type Range, type Sample, type Span, precisionMs, ClockModel } from './clock-model.ts';
import type { FaultHandler, RealParts } from './real-faults.ts';
import { poll } from '../os/timeouts.ts';

/** Controls the wall clock of one node. */
export interface SkewedClock {
  /** Applies the fault's skew. A null skew removes it. */
  skew(fault: FaultId, skew: ClockSkew | null): Promise<void>;
  /** The machine's wall clock, in milliseconds since 1970. */
  clock(): Promise<number>;
  /** Returns the node's clock offset in milliseconds, as measured by a process that uses its clock file. */
  ahead(): Promise<number>;
}

export interface ClockParts {
  readonly clocks: ReadonlyMap<NodeId, SkewedClock>;
  readonly nodes: ReadonlyMap<NodeId, { readonly isHealthy: boolean }>;
  readonly control: Pick<RealParts['control'], 'wallClock'>;
  /** The origin of the times that nodes report, in milliseconds since 1970. */
  readonly epoch: number;
  /**
   * If set, a running node must report its clock itself, and a helper process may not be measured in its place. Set
   * this if the node's program might bypass libfaketime.
   */
  readonly mustRespond?: boolean;
  /** How long to wait for a clock to show the expected time. */
  readonly timeoutMs?: number;
}

/**
 * One reading of a clock. `wall` is the time that it showed, in milliseconds since 1970, at an unknown moment between
 * the request (`from`) and the response (`to`).
 */
type Reading = Span & { readonly wall: number };

/**
 * Turns the current clock model into an alternative model, such as one in which healing failed. The observed offset is
 * compared with both.
 */
type Expectation = (present: ClockModel) => ClockModel;

const defaultTimeoutMs = 8_000;
/** The minimum time over which a rate is measured, in milliseconds. */
const minMeasureMs = 250;
/** A clock reading whose round trip takes at most this many milliseconds is precise enough, and is not retried. */
const fastRoundTripMs = 2;
/**
 * After a strobe is healed, the clock must show its normal offset in this many samples. On a busy machine the samples
 * fall at random times, and a strobe that still runs then passes in one of 100,000 checks.
 */
const steadySamples = 20;
/**
 * The interval between the samples that confirm a healed strobe, as a fraction of the strobe's period. The value keeps
 * the samples out of phase with the strobe.
 */
const sampleSpacing = 0.19;

export class ClockFaults implements FaultHandler {
  readonly #parts: ClockParts;
  readonly #timeoutMs: number;
  readonly #models = new Map<NodeId, ClockModel>();

  constructor(parts: ClockParts) {
    this.#parts = parts;
    this.#timeoutMs = parts.timeoutMs ?? defaultTimeoutMs;
  }

  async inject(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind !== 'clock') return failure(`${fault.kind} is not a clock fault`);
    const { nodes, skew } = fault;
    const why = validateSkew(skew);
    if (why !== null) return failure(why);
    return await onEachNode(nodes, async (node) => {
      const before = await this.#sample(node);
      const since = await this.#ask(node, id, skew);
      this.#models.set(node, this.#model(node).withInjected(id, skew, since));
      return await this.#confirmActive(node, id, skew, before);
    });
  }

  async checkActive(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind !== 'clock' || validateSkew(fault.skew) !== null) return success('');
    return await onEachNode(fault.nodes, (node) => this.#confirmActive(node, id, fault.skew, null));
  }

  async heal(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind !== 'clock' || validateSkew(fault.skew) !== null) return success('nothing was changed');
    const { nodes, skew } = fault;
    return await onEachNode(nodes, async (node) => {
      const before = await this.#sample(node);
      const since = this.#model(node).injectedAt(id);
      const when = await this.#ask(node, id, null);
      this.#models.set(node, this.#model(node).withHealed(id, when));
      if (skew.type === 'strobe') return await this.#confirmSteady(node, skew.by, skew.period / 1e6, before);
      // Model what the clock would show if healing had failed. In that model, a drift continues from now, and any other
      // skew continues from the time of its injection.
      const onward = skew.type === 'drift' ? when : since;
      const unended: Expectation = (present) => (onward === null ? present : present.withInjected(id, skew, onward));
      if (skew.type === 'drift') return await this.#confirmRate(node, unended);
      const still = skew.type === 'bump' ? 'is' : 'is steady again,';
      const seen = await this.#awaitOffset(node, unended);
      return typeof seen === 'string'
        ? failure(seen)
        : success(`${node}'s wall clock ${still} ${formatSample(seen)} (before: ${formatSample(before)})`);
    });
  }

  /** Confirms that the fault is in effect. */
  async #confirmActive(node: NodeId, id: FaultId, skew: ClockSkew, before: Sample | null): Promise<Result<string>> {
    const without: Expectation = (present) => present.without(id);
    if (skew.type === 'strobe') return await this.#confirmStrobe(node, id, skew.by);
    if (skew.type !== 'bump') return await this.#confirmRate(node, without);
    const seen = await this.#awaitOffset(node, without);
    if (typeof seen === 'string') return failure(seen);
    const then = before === null ? '' : ` (before: ${formatSample(before)})`;
    return success(`${node}'s wall clock is ${formatSample(seen)}${then}`);
  }

  /**
   * Waits until the clock shows an offset that matches the current model but not the alternative model `otherwise`.
   * Other faults may move the clock in the meantime. Returns an error message on timeout.
   */
  async #awaitOffset(node: NodeId, otherwise: Expectation): Promise<Sample | string> {
    let error = '';
    let mismatch: string | null = null;
    const seen = await poll(this.#timeoutMs, async () => {
      const sample = await this.#sample(node);
      const present = this.#model(node);
      const wanted = present.possibleOffsets(sample).map(formatRange).join(' or ');
      const text = `${node}'s wall clock is ${formatSample(sample)}; expected ${wanted}`;
      if (!present.allows(sample)) error = mismatch = text;
      else if (!otherwise(present).allows(sample)) return sample;
      else if (isPrecise(sample)) error = `${text}, which is indistinguishable from no change`;
      else error = mismatch ?? tooBusy(node, sample);
      return null;
    });
    return seen ?? error;
  }

  /** Confirms a strobe by observing the clock at both of its offsets. */
  async #confirmStrobe(node: NodeId, id: FaultId, by: number): Promise<Result<string>> {
    const text = `${node}'s wall clock`;
    const seen: Sample[] = [];
    let home: Sample | null = null;
    let away: Sample | null = null;
    const both = await poll(this.#timeoutMs, async () => {
      const sample = await this.#sample(node);
      seen.push(sample);
      const side = this.#classify(sample, this.#model(node).without(id), by);
      if (side === 'home') home = sample;
      if (side === 'away') away = sample;
      return home === null || away === null ? null : ([home, away] as const);
    });
    if (both !== null) return success(`${text} jumps back and forth between ${both.map(formatSample).join(' and ')}`);
    const observed = seen.slice(0, 6).map(formatSample).join(', then ');
    const error = `${text} does not jump back and forth by ${formatElapsed(by)}: it was ${observed}`;
    return failure(explainTooFew(node, seen) ?? error);
  }

  /** Confirms that a strobe has stopped by observing the same offset often enough to rule out coincidence. */
  async #confirmSteady(node: NodeId, by: number, period: number, before: Sample): Promise<Result<string>> {
    const text = `${node}'s wall clock`;
    const seen: Sample[] = [];
    let home = 0;
    let away = 0;
    await poll(this.#timeoutMs, async () => {
      const sample = await this.#sample(node);
      seen.push(sample);
      const side = this.#classify(sample, this.#model(node), by);
      if (side === 'home') home++;
      // One sample at the strobe's other offset is tolerated, because another fault may be in the middle of being
      // injected.
      if (side === 'away') away++;
      if (home >= steadySamples || away > 1) return true;
      await sleep(period * sampleSpacing);
      return null;
    });
    const last = formatSample(seen.at(-1) ?? before);
    if (away > 1) return failure(`${text} still jumps back and forth`);
    if (home >= steadySamples) return success(`${text} is steady again, ${last} (before: ${formatSample(before)})`);
    return failure(explainTooFew(node, seen) ?? `${text} is ${last} and could not be confirmed to be steady`);
  }

  /**
   * Determines which of the strobe's two offsets a sample shows: `home` is the normal offset, and `away` is shifted by
   * `by`. Returns null if the sample fits both or neither, which other faults and slow round trips can cause.
   */
  #classify(sample: Sample, still: ClockModel, by: number): 'home' | 'away' | null {
    const [home, away] = [sample.ahead, sample.ahead - by / 1e6].map((ahead) => still.allows({ ...sample, ahead }));
    if (home === away) return null;
    return home === true ? 'home' : 'away';
  }

  /** Confirms that the clock's offset matches its expected rate. */
  async #confirmRate(node: NodeId, otherwise: Expectation): Promise<Result<string>> {
    const first = await this.#sample(node);
    await sleep(minMeasureMs);
    const last = await this.#awaitOffset(node, otherwise);
    if (typeof last === 'string') return failure(last);
    const present = this.#model(node);
    this.#models.set(node, present.narrowed(last));
    const gained = last.ahead - first.ahead;
    const change =
      present.rate === 0 ? 'gained no time' : `${gained < 0 ? 'lost' : 'gained'} ${formatMs(Math.abs(gained))}`;
    return success(`${node}'s wall clock ${change} in ${formatMs(last.from - first.from)}`);
  }

  async #sample(node: NodeId): Promise<Sample> {
    const clock = this.#lookUp(node);
    const own = await this.#sampleNode(node);
    const from = performance.now();
    // The helper process compares the two clocks itself, so the round trip adds no uncertainty.
    if (own === null) return { ahead: await clock.ahead(), uncertainty: 0, from, to: performance.now() };
    const machine = await fastestReading(() => clock.clock());
    // The node's clock and the machine's clock were read at different times, so compare each with the harness's
    // monotonic clock. Assume that each was read in the middle of its round trip. That assumption is off by at most
    // half of the round trip.
    const ahead = own.wall - (own.from + own.to) / 2 - (machine.wall - (machine.from + machine.to) / 2);
    return { ahead, uncertainty: (roundTrip(own) + roundTrip(machine)) / 2, from: own.from, to: own.to };
  }

  /**
   * Reads the node's own clock. Returns null if the node is down or paused, or if it does not respond and `mustRespond`
   * is false.
   */
  async #sampleNode(node: NodeId): Promise<Reading | null> {
    const { nodes, control, epoch, mustRespond = false } = this.#parts;
    const read = async (): Promise<number> => (await control.wallClock(node)) / 1e6 + epoch;
    const isWell = (): boolean => nodes.get(node)?.isHealthy === true;
    if (!isWell()) return null;
    let failed: unknown = null;
    // A store that has just started may take a while to respond.
    const seen = await poll(mustRespond ? this.#timeoutMs : 0, async () => {
      const own = await fastestReading(read).catch((error: unknown) => ((failed = error), null));
      return own ?? (isWell() ? null : 'down');
    });
    if (seen === null && mustRespond) throw failed;
    return seen === 'down' ? null : seen;
  }

  /** Applies the skew, and returns the time interval within which it took effect. */
  async #ask(node: NodeId, id: FaultId, skew: ClockSkew | null): Promise<Span> {
    const from = performance.now();
    await this.#lookUp(node).skew(id, skew);
    return { from, to: performance.now() };
  }

  #model(node: NodeId): ClockModel {
    return this.#models.get(node) ?? new ClockModel();
  }

  #lookUp(node: NodeId): SkewedClock {
    return this.#parts.clocks.get(node) as SkewedClock;
  }
}

const roundTrip = ({ from, to }: Span): number => to - from;

/** Reads a clock up to three times, and keeps the fastest reading, because its time is known most precisely. */
async function fastestReading(read: () => Promise<number>): Promise<Reading> {
  let best: Reading = { wall: 0, from: Number.NEGATIVE_INFINITY, to: 0 };
  for (let attempt = 0; attempt < 3 && roundTrip(best) > fastRoundTripMs; attempt++) {
    const reading = { from: performance.now(), wall: await read(), to: performance.now() };
    if (roundTrip(reading) < roundTrip(best)) best = reading;
  }
  return best;
}

const isPrecise = ({ uncertainty }: Sample): boolean => uncertainty <= precisionMs;

const tooBusy = (node: NodeId, { uncertainty }: Sample): string =>
  `the machine was too busy to measure ${node}'s wall clock, whose reading was uncertain by ${formatMs(uncertainty)}`;

/**
 * Returns a message that the machine was too busy, if slow round trips left too few precise samples to confirm a
 * strobe. Otherwise returns null.
 */
function explainTooFew(node: NodeId, samples: readonly Sample[]): string | null {
  const slow = samples.findLast((sample) => !isPrecise(sample));
  return slow !== undefined && samples.filter(isPrecise).length < steadySamples ? tooBusy(node, slow) : null;
}

function validateSkew(skew: ClockSkew): string | null {
  if (skew.type === 'drift') {
    if (skew.rate === 0) return 'a drift rate of 0 cannot be observed';
    return skew.rate > -1 ? null : `a clock that loses ${Number((-skew.rate * 100).toPrecision(3))}% does not advance`;
  }
  const size = Math.abs(skew.by) / 1e6;
  if (size <= 2 * precisionMs)
    return `a clock step of ${size} ms is too small to observe: the tolerance is ${precisionMs} ms`;
  return skew.type !== 'bump' && skew.period <= 0 ? `a ${skew.type} must have a period` : null;
}

/** Rounds to whole milliseconds first, because the measurements are no more precise. */
const formatMs = (ms: number): string => formatElapsed(Math.round(ms) * 1e6);

function formatOffset(ahead: number): string {
  const size = Math.abs(ahead);
  return size < 0.5 ? 'in sync' : `${formatMs(size)} ${ahead < 0 ? 'behind' : 'ahead'}`;
}

const formatSample = (sample: Sample): string =>
  `${formatOffset(sample.ahead)}${isPrecise(sample) ? '' : ` ± ${formatMs(sample.uncertainty)}`}`;

const formatRange = ([min, max]: Range): string =>
  max - min < 1 ? formatOffset(max) : `between ${formatOffset(min)} and ${formatOffset(max)}`;
