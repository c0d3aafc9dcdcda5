/** Sends probes over links, like frames, and counts the results. */
import type { Duration } from '../../core/time.ts';
import { milliseconds } from '../../core/time.ts';
import type { Link } from '../faults.ts';
import type { SimulatedParts } from './parts.ts';

/** Number of probes per link, and the time between two of them. */
export interface ProbePlan {
  readonly perLink: number;
  readonly spacing: Duration;
}

export interface ProbeCounts {
  readonly sent: number;
  readonly lost: number;
  readonly doubled: number;
  /** Probes that arrived after one that was sent later over the same link. */
  readonly overtaken: number;
  /** The median delay of the probes that arrived, in nanoseconds. 0 if none did. */
  readonly median: number;
}

interface Probe {
  readonly link: Link;
  readonly sentAt: number;
  readonly arrivals: number[];
}

/** The time until all probes have been sent. */
export const lasts = ({ perLink, spacing }: ProbePlan): Duration => ((perLink - 1) * spacing) as Duration;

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

  /** Counts the probes on those of the links that were not cut meanwhile. The others prove nothing. */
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
      doubled: probes.filter(({ arrivals }) => arrivals.length > 1).length,
      overtaken: probes.filter((probe) => this.#isOvertaken(probe)).length,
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

/** The time until all probes that are in flight must have arrived. */
export const arrival = ({ network }: SimulatedParts): Duration => (network.longestDelay + milliseconds(10)) as Duration;
