/**
 * Delays links or limits their bandwidth, with the kernel's traffic control at the sender. The proof measures how long
 * a volley (many bytes with a ping at the end) takes on each link, and compares it with the fault. Afterwards, the same
 * volley must be faster than the fault would have allowed. Faults of single frames are not possible here: TCP repeats
 * lost packets, drops duplicates and restores the order.
 */
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Limitations } from '../environment.ts';
import {
  type Result,
  type Fault,
  type FaultId,
  type FaultVariant,
  type Link,
  type PacketInterference,
  combineResults,
  failure,
  success,
} from '../faults.ts';
import { linkName } from '../link-evidence.ts';
import type { FaultHandler } from '../real/real-faults.ts';
import { poll } from '../real/timeouts.ts';
import type { Holder } from './holder/holder.ts';
import type { SidecarCapabilities, Carried, ShapedWay } from './holder/requests.ts';

export interface PacketParts {
  readonly holders: ReadonlyMap<NodeId, Pick<Holder, 'address' | 'shape' | 'push' | 'answering'>>;
  readonly nodes: ReadonlyMap<NodeId, { readonly isHealthy: boolean }>;
  readonly isCut: (link: Link) => boolean;
  /**
   * The port of our own nodes for their peers, which answers volleys. Null for services: their nodes may talk over any
   * connection, so all traffic between them is shaped, and the holder of the receiver answers, since a service does not
   * know volleys.
   */
  readonly port: number | null;
  /** Timeout until the links show the expected effect. */
  readonly timeoutMs?: number;
}

type DelayOrRate = Extract<PacketInterference, { type: 'delay' | 'rate' }>;

/**
 * All of these are in milliseconds. The first one is long, because nothing can be measured while other faults cut or
 * stop everything.
 */
const beginTimeoutMs = 16_000;
/** The end of a fault consists of two proofs (still in effect, then undone), so each has half of the time. */
const endTimeoutMs = 9_000;
const tryAgain = 200;
const volleyTimeoutMs = 3_000;
/** Tolerance for busy machines: a volley may take this many times the expected duration, plus `slack`. */
const mostTimes = 3;
const slack = 250;
/** The duration of a volley on a link with limited bandwidth. */
const narrowTime = 400;
/** The minimum duration as a share of the expected one, because a burst passes immediately. */
const leastShare = 0.5;
/** A healthy link must be faster than this share of the minimum duration with the fault. */
const wellShare = 0.7;
/** Number of consecutive volleys that must be late. A single one may be late by accident. */
const volleys = 2;

const hidden = 'TCP hides what happens to single packets, so containers cannot show';
const elsewhere = 'Use --env sim for it.';

/** The packet faults that this engine's kernel does not support. `null`: the kernel was not checked. */
export function packetLimitations(abilities: Pick<SidecarCapabilities, 'rate' | 'delay'> | null): Limitations {
  const lacks = new Map<FaultVariant, string>();
  for (const type of ['loss', 'duplicate', 'reorder'] as const)
    lacks.set(`packets:${type}`, `${hidden} packets:${type}. ${elsewhere}`);
  lacks.set('packets:hold', `No packets can be held and let go in containers, as packets:hold does. ${elsewhere}`);
  const missing = (type: 'delay' | 'rate', discipline: string, module: string): void => {
    const kernel = `The kernel of the Docker engine has no ${discipline}, which packets:${type} needs.`;
    lacks.set(
      `packets:${type}`,
      `${kernel} Load it there (modprobe ${module}), or leave packets:${type} out. See harness doctor.`,
    );
  };
  if (abilities !== null && !abilities.delay) missing('delay', 'netem', 'sch_netem');
  if (abilities !== null && !abilities.rate) missing('rate', 'htb', 'sch_htb');
  return lacks;
}

export class PacketFaults implements FaultHandler {
  readonly #parts: PacketParts;
  readonly #timeoutsMs: { readonly first: number; readonly later: number };
  readonly #active = new Map<FaultId, { readonly links: readonly Link[]; readonly weather: DelayOrRate }>();

  constructor(parts: PacketParts) {
    this.#parts = parts;
    this.#timeoutsMs = { first: parts.timeoutMs ?? beginTimeoutMs, later: parts.timeoutMs ?? endTimeoutMs };
  }

  async inject(id: FaultId, fault: Fault): Promise<Result<string>> {
    const weather = weatherOf(fault);
    if (weather === null || fault.kind !== 'packets')
      return failure('containers know slow and narrow links only, for messages of every kind');
    this.#active.set(id, { links: fault.links, weather });
    await this.#shape();
    return await this.#prove(fault.links, null, this.#timeoutsMs.first);
  }

  async checkActive(_id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind !== 'packets' || this.#observable(fault.links).length === 0) return success('');
    return await this.#prove(fault.links, null);
  }

  async heal(id: FaultId, fault: Fault): Promise<Result<string>> {
    const weather = weatherOf(fault);
    if (!this.#active.delete(id) || weather === null || fault.kind !== 'packets') return success('nothing was changed');
    await this.#shape();
    const free = fault.links.filter((link) => this.#trouble(link).length === 0);
    if (free.length === 0) return success('its links stay under another fault');
    if (this.#observable(free).length === 0)
      return success('its links are shaped no more; nobody is there to try them');
    return await this.#prove(free, weather);
  }

  #trouble(link: Link): readonly DelayOrRate[] {
    const name = linkName(link);
    return [...this.#active.values()]
      .filter(({ links }) => links.some((each) => linkName(each) === name))
      .map(({ weather }) => weather);
  }

  /** The links between healthy nodes that are not cut. */
  #observable(links: readonly Link[]): readonly Link[] {
    const { nodes, isCut } = this.#parts;
    return links.filter((link) => !isCut(link) && link.every((node) => nodes.get(node)?.isHealthy === true));
  }

  async #shape(): Promise<void> {
    const { holders, port } = this.#parts;
    await Promise.all(
      [...holders].map(async ([from, holder]) => {
        const ways = [...holders].flatMap(([to, { address }]): readonly ShapedWay[] => {
          const trouble = from === to ? [] : this.#trouble([from, to]);
          return trouble.length === 0 ? [] : [wayOf(address, port, trouble)];
        });
        await holder.shape(ways);
      }),
    );
  }

  /**
   * Proves the state of all links that can be measured, at least one. `ended`: the fault that has ended, so the links
   * must be healthy again.
   */
  async #prove(
    links: readonly Link[],
    ended: DelayOrRate | null,
    timeoutMs = this.#timeoutsMs.later,
  ): Promise<Result<string>> {
    const deadline = performance.now() + timeoutMs;
    const there = await poll(timeoutMs, async () => (this.#observable(links).length === 0 ? await pause() : true));
    if (there === null) return failure('other faults cut or stopped its links: there was nothing to see');
    const senders = new Map<NodeId, Link[]>();
    for (const link of links) senders.set(link[0], [...(senders.get(link[0]) ?? []), link]);
    // One after the other, because simultaneous volleys would slow each other down.
    const results = await Promise.all(
      [...senders.values()].map(async (own) => {
        const answers: (Result<string> | null)[] = [];
        for (const link of own) {
          const answer = await this.#proveLink(link, ended, deadline);
          answers.push(answer);
          // An error decides the result, and has used up the time.
          if (answer?.ok === false) break;
        }
        return answers;
      }),
    );
    const seen = results.flat().filter((each) => each !== null);
    if (seen.length === 0) return failure('other faults cut or stopped its links: there was nothing to see');
    return combineResults(seen);
  }

  /** Null if the link could not be measured. */
  async #proveLink(link: Link, ended: DelayOrRate | null, deadline: number): Promise<Result<string> | null> {
    let error: string | null = null;
    for (;;) {
      if (this.#observable([link]).length === 0) return error === null ? null : failure(error);
      // Another fault has begun or ended on this link meanwhile.
      const trouble = this.#trouble(link);
      if (trouble.length > 0 === (ended !== null)) return null;
      const seen = await this.#volleys(link, trouble, ended).catch((thrown: unknown) => messageOf(thrown));
      if (typeof seen !== 'string') return success(seen.words);
      // Ignore the error if another fault has hit the link meanwhile.
      if (this.#observable([link]).length > 0) error = seen;
      if (performance.now() >= deadline) return error === null ? null : failure(error);
      await pause();
    }
  }

  /** Returns a description if the volleys were as expected, or an error. */
  async #volleys(
    link: Link,
    trouble: readonly DelayOrRate[],
    ended: DelayOrRate | null,
  ): Promise<{ readonly words: string } | string> {
    const [sender, receiver] = link.map((node) => this.#parts.holders.get(node) as Pushing) as [Pushing, Pushing];
    const port = this.#parts.port ?? (await receiver.answering());
    const { rate, delay } = wayOf(receiver.address, port, ended === null ? trouble : [ended]);
    const bytes = rate === null ? 5 : Math.ceil((rate * narrowTime) / 1000);
    const drained = rate === null ? 0 : (bytes / rate) * 1000;
    const slowest = (drained + (delay === null ? 0 : delay.mean + delay.jitter)) * mostTimes + slack;
    const quickest = drained * leastShare + (delay === null ? 0 : Math.max(1, delay.mean - delay.jitter));
    const [least, most] = ended === null ? [quickest, slowest] : [0, quickest * wellShare];
    let words = '';
    for (let volley = 0; volley < (ended === null ? volleys : 1); volley++) {
      const { took, carried } = await sender.push(receiver.address, port, bytes, volleyTimeoutMs);
      words = `a volley of ${bytes} bytes over ${linkName(link)} `;
      words += took === null ? `was not answered within ${volleyTimeoutMs} ms` : `took ${took.toFixed(0)} ms`;
      if (carried !== null && rate !== null)
        words += `, while the link carried ${carried.bytes} bytes in ${carried.within.toFixed(0)} ms`;
      if (took !== null && took < least) return `${words}, instead of at least ${least.toFixed(0)} ms`;
      const isLate = took === null || took > most;
      // With an additional delay, the traffic on the link proves nothing.
      const isNarrow = ended === null && delay === null && carriesAsAsked(rate, carried);
      if (isLate && !isNarrow) return `${words}, instead of at most ${most.toFixed(0)} ms`;
    }
    return { words: ended === null ? words : `${words} again` };
  }
}

/**
 * Whether the total traffic on a link matches its bandwidth limit. The nodes use the link, too: their data is sent
 * before the volley, or instead of it if the queue is full.
 */
const carriesAsAsked = (rate: number | null, carried: Carried | null): boolean => {
  if (rate === null || carried === null) return false;
  const share = carried.bytes / ((rate * carried.within) / 1000);
  return share >= 1 / mostTimes && share <= 1 / leastShare;
};

type Pushing = Pick<Holder, 'address' | 'push' | 'answering'>;

const pause = (): Promise<null> => new Promise((resolve) => setTimeout(resolve, tryAgain, null));

function weatherOf(fault: Fault): DelayOrRate | null {
  if (fault.kind !== 'packets') return null;
  const { weather } = fault;
  const isKnown = weather.type === 'rate' || (weather.type === 'delay' && weather.only === undefined);
  return isKnown ? weather : null;
}

/** Combines several faults on one link: the lowest bandwidth counts, and delays add up. */
function wayOf(host: string, port: number | null, trouble: readonly DelayOrRate[]): ShapedWay {
  const rates = trouble.flatMap((each) => (each.type === 'rate' ? [each.bytesPerSecond] : []));
  const delays = trouble.filter((each) => each.type === 'delay');
  const sum = (of: 'delay' | 'jitter'): number => delays.reduce((total, each) => total + each[of] / 1e6, 0);
  // The fault defines a delay between `delay` and `delay + jitter`. The kernel expects a mean and a deviation.
  const jitter = sum('jitter') / 2;
  return {
    host,
    port,
    rate: rates.length === 0 ? null : Math.min(...rates),
    delay: delays.length === 0 ? null : { mean: sum('delay') + jitter, jitter },
  };
}
