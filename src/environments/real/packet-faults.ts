/**
 * Delays links or limits their bandwidth, using the kernel's traffic control at the sender or a link proxy.
 *
 * A fault is confirmed by timing a probe (filler bytes followed by a ping) on each link and comparing the time with the
 * fault's settings. After healing, the same probe must be faster than the fault would have allowed. Faults on
 * individual frames are not supported, because TCP retransmits, deduplicates and reorders packets.
 */
import { groupBy } from '../../core/group-by.ts';
import { formatElapsed } from '../../core/time-format.ts';
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import {
  type Result,
  type Fault,
  type FaultId,
  type Link,
  type PacketInterference,
  combineResults,
  failure,
  success,
} from '../faults.ts';
import { linkName } from '../link-evidence.ts';
import type { FaultHandler } from './real-faults.ts';
import type { PushResult, ShapingRule, Traffic } from './shaping.ts';
import { poll } from '../os/timeouts.ts';

/** Shapes and probes the outgoing links of one node. */
export interface Shaper {
  readonly address: string;
  /** Replaces the node's rules. */
  shape(rules: readonly ShapingRule[]): Promise<void>;
  push(host: string, port: number, bytes: number, within: number): Promise<PushResult>;
  /** Resolves to the port on which probes to this node are answered. */
  answering(): Promise<number>;
}

export interface PacketParts {
  readonly sidecars: ReadonlyMap<NodeId, Shaper>;
  readonly nodes: ReadonlyMap<NodeId, { readonly isHealthy: boolean }>;
  readonly isCut: (link: Link) => boolean;
  /**
   * The peer port on which built-in nodes respond to probes. Null for stores, which may use any port. If null, all
   * traffic between the nodes is shaped, and the receiver's sidecar responds to probes.
   */
  readonly port: number | null;
  /** Overrides how long the links may take to show the expected effect. */
  readonly timeoutMs?: number;
}

type DelayOrRate = Extract<PacketInterference, { type: 'delay' | 'rate' }>;

/** This timeout is long because no link can be measured while other faults cut all links or stop all nodes. */
const injectTimeoutMs = 16_000;
/**
 * The timeout for each of the two checks during healing, one before and one after the fault is removed. Each check gets
 * half of the time that healing may take.
 */
const healTimeoutMs = 9_000;
const retryIntervalMs = 200;
const probeTimeoutMs = 3_000;
/** To tolerate busy machines, a probe may take this multiple of the expected duration, plus `slackMs`. */
const maxSlowdown = 3;
const slackMs = 250;
/** Probes are sized to take this long on a rate-limited link. */
const probeDurationMs = 400;
/**
 * A probe must take at least this fraction of its expected duration. The margin allows for an initial burst of bytes
 * that is not delayed.
 */
const minFraction = 0.5;
/**
 * On a healed link, a probe must take less than this fraction of the minimum time that it would take under the fault.
 */
const healedFraction = 0.7;
/** The number of consecutive probes that must be slow. A single probe may be slow by chance. */
const requiredProbes = 2;

export class PacketFaults implements FaultHandler {
  readonly #parts: PacketParts;
  readonly #timeoutsMs: { readonly first: number; readonly later: number };
  readonly #active = new Map<FaultId, { readonly links: readonly Link[]; readonly effect: DelayOrRate }>();

  constructor(parts: PacketParts) {
    this.#parts = parts;
    this.#timeoutsMs = { first: parts.timeoutMs ?? injectTimeoutMs, later: parts.timeoutMs ?? healTimeoutMs };
  }

  async inject(id: FaultId, fault: Fault): Promise<Result<string>> {
    const effect = supportedEffect(fault);
    if (effect === null || fault.kind !== 'packets')
      return failure('real nodes support only delays and rate limits that apply to all message types');
    this.#active.set(id, { links: fault.links, effect });
    await this.#shape();
    return await this.#confirm(fault.links, null, this.#timeoutsMs.first);
  }

  async checkActive(_id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind !== 'packets' || this.#observable(fault.links).length === 0) return success('');
    return await this.#confirm(fault.links, null);
  }

  async heal(id: FaultId, fault: Fault): Promise<Result<string>> {
    const effect = supportedEffect(fault);
    if (!this.#active.delete(id) || effect === null || fault.kind !== 'packets') return success('nothing was changed');
    await this.#shape();
    const free = fault.links.filter((link) => this.#faultsOn(link).length === 0);
    if (free.length === 0) return success('its links are still affected by another fault');
    if (this.#observable(free).length === 0)
      return success('traffic shaping was removed, but other faults prevent probing the links');
    return await this.#confirm(free, effect);
  }

  #faultsOn(link: Link): readonly DelayOrRate[] {
    const name = linkName(link);
    return [...this.#active.values()]
      .filter(({ links }) => links.some((each) => linkName(each) === name))
      .map(({ effect }) => effect);
  }

  /** Returns the links that can be probed: those that are not cut and connect two healthy nodes. */
  #observable(links: readonly Link[]): readonly Link[] {
    const { nodes, isCut } = this.#parts;
    return links.filter((link) => !isCut(link) && link.every((node) => nodes.get(node)?.isHealthy === true));
  }

  async #shape(): Promise<void> {
    const { sidecars, port } = this.#parts;
    await Promise.all(
      [...sidecars].map(async ([from, sidecar]) => {
        const rules = [...sidecars].flatMap(([to, { address }]): readonly ShapingRule[] => {
          const effects = from === to ? [] : this.#faultsOn([from, to]);
          return effects.length === 0 ? [] : [combineEffects(address, port, effects)];
        });
        await sidecar.shape(rules);
      }),
    );
  }

  /**
   * Probes the links and confirms that they behave as expected. Skips links that cannot be probed, and fails if no link
   * can be. If `healed` is set, the links must no longer show the effect of that fault.
   */
  async #confirm(
    links: readonly Link[],
    healed: DelayOrRate | null,
    timeoutMs = this.#timeoutsMs.later,
  ): Promise<Result<string>> {
    const deadline = performance.now() + timeoutMs;
    const observable = await poll(timeoutMs, async () => (this.#observable(links).length === 0 ? await pause() : true));
    if (observable === null)
      return failure('no link could be probed, because other faults cut the links or stopped their nodes');
    const senders = groupBy(links, ([from]) => from);
    // Each sender probes its links sequentially, because concurrent probes would slow each other down.
    const results = await Promise.all(
      [...senders.values()].map(async (own) => {
        const linkResults: (Result<string> | null)[] = [];
        for (const link of own) {
          const result = await this.#confirmLink(link, healed, deadline);
          linkResults.push(result);
          // Stop at the first error: it fails the whole check, and the deadline has already passed.
          if (result?.ok === false) break;
        }
        return linkResults;
      }),
    );
    const seen = results.flat().filter((each) => each !== null);
    if (seen.length === 0)
      return failure('no link could be probed, because other faults cut the links or stopped their nodes');
    return combineResults(seen);
  }

  /** Probes a link until it behaves as expected or the deadline passes. Returns null if it could not be probed. */
  async #confirmLink(link: Link, healed: DelayOrRate | null, deadline: number): Promise<Result<string> | null> {
    let error: string | null = null;
    for (;;) {
      if (this.#observable([link]).length === 0) return error === null ? null : failure(error);
      // Give up if another fault was injected or healed on this link in the meantime.
      const effects = this.#faultsOn(link);
      if (effects.length > 0 === (healed !== null)) return null;
      const seen = await this.#probe(link, effects, healed).catch((thrown: unknown) => messageOf(thrown));
      if (typeof seen !== 'string') return success(seen.evidence);
      // Ignore the error if another fault has made the link unobservable in the meantime.
      if (this.#observable([link]).length > 0) error = seen;
      if (performance.now() >= deadline) return error === null ? null : failure(error);
      await pause();
    }
  }

  /** Sends probes over a link. Returns the evidence if their timing was as expected, or an error message otherwise. */
  async #probe(
    link: Link,
    effects: readonly DelayOrRate[],
    healed: DelayOrRate | null,
  ): Promise<{ readonly evidence: string } | string> {
    const [sender, receiver] = link.map((node) => this.#parts.sidecars.get(node) as Shaper) as [Shaper, Shaper];
    const port = this.#parts.port ?? (await receiver.answering());
    const { rate, delay } = combineEffects(receiver.address, port, healed === null ? effects : [healed]);
    const bytes = rate === null ? 5 : Math.ceil((rate * probeDurationMs) / 1000);
    const drained = rate === null ? 0 : (bytes / rate) * 1000;
    const slowest = (drained + (delay === null ? 0 : delay.mean + delay.jitter)) * maxSlowdown + slackMs;
    const quickest = drained * minFraction + (delay === null ? 0 : Math.max(1, delay.mean - delay.jitter));
    const [minMs, maxMs] = healed === null ? [quickest, slowest] : [0, quickest * healedFraction];
    let evidence = '';
    for (let probe = 0; probe < (healed === null ? requiredProbes : 1); probe++) {
      const { took, carried } = await sender.push(receiver.address, port, bytes, probeTimeoutMs);
      evidence = `a probe of ${bytes} bytes over ${linkName(link)} `;
      evidence += took === null ? `timed out after ${formatMs(probeTimeoutMs)}` : `took ${formatMs(took)}`;
      if (carried !== null && rate !== null)
        evidence += `, while the link carried ${carried.bytes} bytes in ${formatMs(carried.within)}`;
      if (took !== null && took < minMs) return `${evidence} (expected at least ${formatMs(minMs)})`;
      const isLate = took === null || took > maxMs;
      // Accept a late probe if the link's throughput matches its rate limit. This does not apply if the link also has a
      // delay, because the throughput cannot confirm a delay.
      const isRateLimited = healed === null && delay === null && matchesRate(rate, carried);
      if (isLate && !isRateLimited) return `${evidence} (expected at most ${formatMs(maxMs)})`;
    }
    return { evidence: healed === null ? evidence : `${evidence} after healing` };
  }
}

/**
 * Reports whether the total throughput of a link matches its rate limit. A probe's timing alone may not show the limit:
 * the nodes' own traffic can delay the probe, or displace it if the queue is full.
 */
const matchesRate = (rate: number | null, carried: Traffic | null): boolean => {
  if (rate === null || carried === null) return false;
  const fraction = carried.bytes / ((rate * carried.within) / 1000);
  return fraction >= 1 / maxSlowdown && fraction <= 1 / minFraction;
};

const formatMs = (ms: number): string => formatElapsed(ms * 1e6);
const pause = (): Promise<null> => new Promise((resolve) => setTimeout(resolve, retryIntervalMs, null));

function supportedEffect(fault: Fault): DelayOrRate | null {
  if (fault.kind !== 'packets') return null;
  const effect = fault.weather;
  const isKnown = effect.type === 'rate' || (effect.type === 'delay' && effect.only === undefined);
  return isKnown ? effect : null;
}

/** Combines the faults on one link into a rule: the lowest rate applies, and delays add up. */
function combineEffects(host: string, port: number | null, effects: readonly DelayOrRate[]): ShapingRule {
  const rates = effects.flatMap((each) => (each.type === 'rate' ? [each.bytesPerSecond] : []));
  const delays = effects.filter((each) => each.type === 'delay');
  const sum = (of: 'delay' | 'jitter'): number => delays.reduce((total, each) => total + each[of] / 1e6, 0);
  // Convert the delay range. The fault defines it as `delay` to `delay + jitter`, but the kernel expects a mean and a
  // deviation.
  const jitter = sum('jitter') / 2;
  return {
    host,
    port,
    rate: rates.length === 0 ? null : Math.min(...rates),
    delay: delays.length === 0 ? null : { mean: sum('delay') + jitter, jitter },
  };
}
