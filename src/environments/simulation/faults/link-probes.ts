/** Sends probes over links as if they were frames, and counts the outcomes. */
import { type Duration, milliseconds, seconds } from '../../../core/time.ts';
import type { Link } from '../../faults.ts';
import type { SimulatedParts } from './parts.ts';

/** The number of probes per link and the interval between them. */
export interface ProbePlan {
  readonly perLink: number;
  readonly spacing: Duration;
}

export interface ProbeCounts {
  readonly sent: number;
  readonly lost: number;
  readonly duplicated: number;
  /** Number of probes that arrived after a later probe on the same link. */
  readonly overtaken: number;
  /** Number of probes that took longer than the longest normal delay. */
  readonly late: number;
  /** The median delay of the probes that arrived, in nanoseconds. It is 0 if none arrived. */
  readonly median: number;
}

interface Probe {
  readonly link: Link;
  readonly sentAt: number;
  readonly arrivals: number[];
}

/** Returns how long it takes to send all probes. */
export const sendDuration = ({ perLink, spacing }: ProbePlan): Duration => ((perLink - 1) * spacing) as Duration;

export class LinkProbes {
  readonly #parts: SimulatedParts;
  readonly #links: readonly Link[];
  readonly #probes: Probe[] = [];
  readonly #dropped: readonly number[];

  /** Sends the first probes immediately. */
  constructor(parts: SimulatedParts, links: readonly Link[], plan: ProbePlan) {
    this.#parts = parts;
    this.#links = links;
    this.#dropped = links.map((link) => parts.network.dropped(...link));
    this.#send(plan.perLink, plan.spacing);
  }

  /** Whether any of the probes has arrived. */
  get hasArrived(): boolean {
    return this.#probes.some(({ arrivals }) => arrivals.length > 0);
  }

  /**
   * Counts the outcomes of the probes on the given links. Ignores links that were cut in the meantime, because their
   * results are meaningless.
   */
  counts(links: readonly Link[] = this.#links): ProbeCounts {
    const { network } = this.#parts;
    const clean = new Set(this.#links.filter((link, index) => network.dropped(...link) === this.#dropped[index]));
    const probes = this.#probes.filter(({ link }) => clean.has(link) && links.includes(link));
    const took = probes
      .flatMap(({ sentAt, arrivals }) => (arrivals[0] === undefined ? [] : [arrivals[0] - sentAt]))
      .toSorted((one, other) => one - other);
    return {
      sent: probes.length,
      lost: probes.filter(({ arrivals }) => arrivals.length === 0).length,
      duplicated: probes.filter(({ arrivals }) => arrivals.length > 1).length,
      overtaken: probes.filter((probe) => this.#isOvertaken(probe)).length,
      late: took.filter((time) => time > network.profile.delay[1]).length,
      median: took[Math.floor(took.length / 2)] ?? 0,
    };
  }

  #send(left: number, spacing: Duration): void {
    const { network, timeline } = this.#parts;
    for (const link of this.#links) {
      const probe: Probe = { link, sentAt: timeline.now(), arrivals: [] };
      this.#probes.push(probe);
      network.probe(...link, () => probe.arrivals.push(timeline.now()));
    }
    if (left <= 1) return;
    if (spacing === 0) this.#send(left - 1, spacing);
    else timeline.after(spacing, () => this.#send(left - 1, spacing));
  }

  #isOvertaken({ link, sentAt, arrivals }: Probe): boolean {
    const [at = 0] = arrivals;
    return this.#probes.some((other) => other.link === link && other.sentAt > sentAt && (other.arrivals[0] ?? at) < at);
  }
}

/** Returns how long it can take for all probes in flight to arrive. */
export const maxArrivalTime = ({ network }: SimulatedParts): Duration =>
  (network.longestDelay + milliseconds(10)) as Duration;

/**
 * Caps the extra time that `faultFreeArrivalTime` allows for delays on other links. The cap must stay below 25 s, which
 * is a schedule's timeout for healing a fault.
 */
const maxWaitForOtherLinks = seconds(20);

/**
 * Returns how long to wait for probes on links without a packet fault. The wait includes the delays on other links, up
 * to a limit. Those delays cannot affect the probes, but omitting them would change the timing of recorded runs.
 */
export const faultFreeArrivalTime = (parts: SimulatedParts): Duration =>
  Math.min(maxArrivalTime(parts), parts.network.profile.slowest + maxWaitForOtherLinks) as Duration;
