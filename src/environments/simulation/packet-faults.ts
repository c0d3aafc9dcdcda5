/**
 * Delay, loss, duplication, reordering and holding of frames. The proof compares probes that are sent before, during
 * and after the fault. Random effects are recognised by counting, with enough probes to distinguish the fault from
 * normal network behaviour.
 */
import { seeded } from '../../core/random.ts';
import type { Duration } from '../../core/time.ts';
import { microseconds, milliseconds, nanoseconds } from '../../core/time.ts';
import { type LinkTrouble, noTrouble } from '../../runtimes/simulated/link-trouble.ts';
import type { NetworkWeather } from '../../runtimes/simulated/network.ts';
import type { Result, Done, Fault, FaultId, Link, PacketInterference, MessageFilter } from '../faults.ts';
import { arrival, lasts, LinkProbes, type ProbeCounts, type ProbePlan } from './link-probes.ts';
import type { FaultHandler, SimulatedParts } from './parts.ts';

type PacketFault = Extract<Fault, { kind: 'packets' }>;
/** Frames have no length in the simulation, so bandwidth cannot be limited. */
type SimulatedWeather = Exclude<PacketInterference, { type: 'rate' }>;

/** How to distinguish the fault from normal network behaviour. */
interface Sign {
  readonly plan: ProbePlan;
  /** Describes the counts for people. */
  words(counts: ProbeCounts, before: ProbeCounts): string;
  isTroubled(counts: ProbeCounts, before: ProbeCounts): boolean;
}

interface Active {
  readonly cancel: () => void;
  /** For `hold`: the probes that were sent while it was active. */
  readonly during: LinkProbes | null;
}

/** While other faults cut all its links, nothing can be observed. The proof is then repeated, up to this many times. */
const mostTries = 35;
const tryAgain = milliseconds(500);

export class PacketFaults implements FaultHandler<PacketFault> {
  readonly #parts: SimulatedParts;
  readonly #active = new Map<FaultId, Active>();

  constructor(parts: SimulatedParts) {
    this.#parts = parts;
  }

  inject(id: FaultId, { links, weather }: PacketFault, done: Done<string>): void {
    if (weather.type === 'rate') return done({ ok: false, error: 'frames have no length in the simulation' });
    const { network, timeline, quickChecks: quickProofs = false } = this.#parts;
    if (quickProofs && (weather.type === 'delay' || weather.type === 'hold'))
      return this.#holdUp(id, links, weather, done);
    const open = this.#open(links);
    const sign = signOf(weather, network.weather, Math.max(1, open.length));
    const before = new LinkProbes(this.#parts, open, sign.plan);
    // The delay of a frame is determined when it is sent, so the fault does not affect earlier probes.
    timeline.after(lasts(sign.plan), () => {
      this.#trouble(id, links, weather, null);
      this.#proveTrouble({ id, links, weather, before }, mostTries, done);
    });
  }

  heal(id: FaultId, { links, weather }: PacketFault, done: Done<string>): void {
    const active = this.#active.get(id);
    this.#active.delete(id);
    active?.cancel();
    if (weather.type === 'rate') return done({ ok: true, value: 'nothing was changed' });
    const { network, timeline } = this.#parts;
    const free = this.#open(links).filter((link) => !network.isTroubled(...link));
    if (free.length === 0) return done({ ok: true, value: 'its links stay under another fault' });
    const sign = signOf(weather, network.weather, free.length);
    const after = new LinkProbes(this.#parts, free, sign.plan);
    timeline.after((lasts(sign.plan) + arrival(this.#parts)) as Duration, () => {
      const isDisturbed = free.some((link) => network.isTroubled(...link));
      const counts = after.counts();
      if (isDisturbed || 2 * counts.sent <= sign.plan.perLink * free.length)
        return done({ ok: true, value: 'its links came under another fault' });
      if (sign.isTroubled(counts, quiet(network.weather)))
        return done({ ok: false, error: `still ${sign.words(counts, counts)}` });
      done(released(active?.during ?? null, free, `${sign.words(counts, counts)} again`));
    });
  }

  #trouble(id: FaultId, links: readonly Link[], weather: SimulatedWeather, during: LinkProbes | null): void {
    const cancels = links.map((link) => this.#parts.network.trouble(...link, troubleOf(weather, link)));
    const cancel = (): void => {
      for (const each of cancels) each();
    };
    this.#active.set(id, { cancel, during });
  }

  /** A quick proof: when ordinary frames would have arrived, most probes have not. */
  #holdUp(id: FaultId, links: readonly Link[], weather: SimulatedWeather, done: Done<string>): void {
    const { network, timeline } = this.#parts;
    this.#trouble(id, links, weather, null);
    const open = this.#open(links);
    const probes = new LinkProbes(this.#parts, open, signOf(weather, network.weather, Math.max(1, open.length)).plan);
    const wait = (network.weather.delay[1] + microseconds(100)) as Duration;
    timeline.after(wait, () => {
      const { sent, lost } = probes.counts();
      const active = this.#active.get(id);
      if (active !== undefined && weather.type === 'hold') this.#active.set(id, { ...active, during: probes });
      if (sent === 0) return done({ ok: true, value: 'other faults cut its links: there was nothing to see' });
      const text = `${lost} of ${sent} probes were still on their way after ${millis(wait)}`;
      done(lost * 2 > sent ? { ok: true, value: text } : { ok: false, error: `only ${text}` });
    });
  }

  /** Repeats the proof while other faults cut too many links. */
  #proveTrouble(
    it: {
      readonly id: FaultId;
      readonly links: readonly Link[];
      readonly weather: SimulatedWeather;
      readonly before: LinkProbes;
    },
    left: number,
    done: Done<string>,
  ): void {
    const { network, timeline } = this.#parts;
    const open = this.#open(it.links);
    const sign = signOf(it.weather, network.weather, Math.max(1, open.length));
    const during = new LinkProbes(this.#parts, open, sign.plan);
    timeline.after((lasts(sign.plan) + arrival(this.#parts)) as Duration, () => {
      const counts = during.counts();
      // Too many probes were lost to a cut that began meanwhile.
      const tooFew = 2 * counts.sent <= sign.plan.perLink * open.length;
      if (tooFew && left > 1) return void timeline.after(tryAgain, () => this.#proveTrouble(it, left - 1, done));
      if (tooFew) return done({ ok: false, error: 'other faults cut its links: there was nothing to see' });
      const active = this.#active.get(it.id);
      if (active !== undefined && it.weather.type === 'hold') this.#active.set(it.id, { ...active, during });
      const before = it.before.counts();
      const base = before.sent === 0 ? quiet(network.weather) : before;
      const text = sign.words(counts, base);
      done(sign.isTroubled(counts, base) ? { ok: true, value: text } : { ok: false, error: `only ${text}` });
    });
  }

  #open(links: readonly Link[]): readonly Link[] {
    return links.filter((link) => !this.#parts.network.isCut(...link));
  }
}

/** Held probes must have arrived on the links that no other fault holds. A few may have been lost. */
function released(held: LinkProbes | null, free: readonly Link[], text: string): Result<string> {
  if (held === null) return { ok: true, value: text };
  const { sent, lost } = held.counts(free);
  const words = `${sent - lost} of ${sent} held probes came out`;
  return lost * 2 > sent ? { ok: false, error: `only ${words}` } : { ok: true, value: `${words}; ${text}` };
}

function troubleOf(weather: SimulatedWeather, link: Link): LinkTrouble {
  if (weather.type === 'delay') {
    const { delay, jitter, only } = weather;
    return { ...noTrouble, delay, jitter, concerns: choiceOf(only, link) };
  }
  if (weather.type === 'loss') return { ...noTrouble, loss: weather.share };
  if (weather.type === 'duplicate') return { ...noTrouble, duplication: weather.share };
  if (weather.type === 'reorder') return { ...noTrouble, reordering: weather.share, within: weather.within };
  return { ...noTrouble, hold: true, concerns: choiceOf(weather.only, link) };
}

function choiceOf(only: MessageFilter | undefined, link: Link): LinkTrouble['concerns'] {
  if (only === undefined) return undefined;
  const chosen = new Map<string, boolean>();
  const { draw, share, frames } = only;
  const random = seeded(`${draw} ${link.join(' ')}`);
  const place = frames === undefined ? link.join(' ') : 'everywhere';
  return (kind) => {
    const isChosen = chosen.get(kind) ?? seeded(`${draw} ${place} ${kind}`).chance(share);
    chosen.set(kind, isChosen);
    return isChosen && (frames === undefined || random.chance(frames));
  };
}

const fewest = 40;

function signOf(weather: SimulatedWeather, ordinary: NetworkWeather, links: number): Sign {
  const { loss, duplication, slowShare, delay } = ordinary;
  const atOnce = nanoseconds(0);
  if (weather.type === 'loss') return shareSign('lost', [loss, weather.share], atOnce, links);
  if (weather.type === 'duplicate') return shareSign('doubled', [duplication, weather.share], atOnce, links);
  if (weather.type === 'reorder') {
    // Far enough apart that ordinary frames keep their order.
    const spacing = nanoseconds(delay[1] - delay[0]);
    const seen = weather.share * Math.max(0, 1 - spacing / weather.within) * (1 - weather.share / 2);
    return shareSign('overtaken', [slowShare, seen], spacing, links);
  }
  const plan: ProbePlan = { perLink: Math.ceil(fewest / links), spacing: atOnce };
  if (weather.type === 'hold')
    return {
      plan,
      words: ({ sent, lost }) => `${lost === sent ? 'none' : sent - lost} of ${sent} probes came out`,
      isTroubled: ({ sent, lost }) => lost === sent,
    };
  const later = weather.delay + weather.jitter / 2;
  return {
    plan,
    words: ({ median }, before) =>
      median === before.median
        ? `probes take ${millis(median)}`
        : `probes take ${millis(median - before.median)} more than before`,
    isTroubled: ({ median }, before) => median - before.median >= later / 2,
  };
}

const deviation = (share: number): number => Math.sqrt(share * (1 - share));

const shareWords = {
  lost: 'were lost',
  doubled: 'came twice',
  overtaken: 'were overtaken by later ones',
} as const satisfies { readonly [count in keyof ProbeCounts]?: string };

/**
 * Recognises a fault by the share of affected probes. Uses enough probes that the normal share and the share with the
 * fault are nine standard deviations apart, and a threshold between them.
 */
function shareSign(
  what: keyof typeof shareWords,
  [ordinary, added]: readonly [number, number],
  spacing: Duration,
  links: number,
): Sign {
  const troubled = 1 - (1 - ordinary) * (1 - added);
  const both = deviation(ordinary) + deviation(troubled);
  const wanted = Math.max(fewest, ((4.5 * both) / added) ** 2, 30 / troubled);
  const perLink = Math.ceil(Math.min(wanted, mostProbes) / links);
  const border = (sent: number): number =>
    Math.max(ordinary * sent + 6, sent * (ordinary + (added * deviation(ordinary)) / both));
  return {
    plan: { perLink, spacing },
    words: (counts, before) =>
      `of ${counts.sent} probes ${counts[what]} ${shareWords[what]}${counts === before ? '' : ` (before: ${before[what]} of ${before.sent})`}`,
    isTroubled: (counts) => counts[what] > border(counts.sent),
  };
}

const mostProbes = 4_000;

/** The expected result of probes without any faults. */
const quiet = ({ delay }: NetworkWeather): ProbeCounts => ({
  sent: 0,
  lost: 0,
  doubled: 0,
  overtaken: 0,
  median: (delay[0] + delay[1]) / 2,
});

const millis = (time: number): string => `${(time / 1e6).toFixed(1)} ms`;
