/**
 * Delays, drops, duplicates, reorders and holds frames. A fault is confirmed by comparing probes sent before, during
 * and after it. Random effects are detected statistically, with enough probes to distinguish the fault from the normal
 * behavior of the network.
 */
import { formatElapsed } from '../../../core/time-format.ts';
import { seeded } from '../../../core/random.ts';
import { type Duration, microseconds, milliseconds, nanoseconds, seconds } from '../../../core/time.ts';
import { type LinkFault, noLinkFault } from '../runtime/link-fault.ts';
import type { SimulatedProfile } from '../runtime/network.ts';
import type { Result, Done, Fault, FaultId, Link, PacketInterference, MessageFilter } from '../../faults.ts';
import {
  faultFreeArrivalTime,
  maxArrivalTime,
  sendDuration,
  LinkProbes,
  type ProbeCounts,
  type ProbePlan,
} from './link-probes.ts';
import type { FaultHandler, SimulatedParts } from './parts.ts';

/** A packet fault that this file handles. Faults that target a single message are handled by `MessageFaults`. */
type PacketFault = Extract<Fault, { kind: 'packets' }> & {
  readonly weather: { readonly type: Exclude<PacketInterference['type'], 'message'> };
};
/** The packet faults that apply to whole links. `rate` is excluded, because simulated frames have no length. */
type SimulatedInterference = Exclude<PacketInterference, { type: 'rate' | 'message' }>;

/** A statistical test that distinguishes a fault from the normal behavior of the network. */
interface Detector {
  readonly plan: ProbePlan;
  /** Formats the counts as evidence. */
  describe(counts: ProbeCounts, before: ProbeCounts): string;
  isAffected(counts: ProbeCounts, before: ProbeCounts): boolean;
}

interface Active {
  readonly cancel: () => void;
  /** For a `hold` fault, the probes that were sent while the fault was active. Null for other faults. */
  readonly during: LinkProbes | null;
}

/**
 * The maximum number of attempts to confirm a fault. Retries are needed because the fault cannot be observed while
 * other faults cut all of its links.
 */
const maxAttempts = 35;
const retryDelay = milliseconds(500);

export class PacketFaults implements FaultHandler<PacketFault> {
  readonly #parts: SimulatedParts;
  readonly #active = new Map<FaultId, Active>();

  constructor(parts: SimulatedParts) {
    this.#parts = parts;
  }

  inject(id: FaultId, { links, weather: effect }: PacketFault, done: Done<string>): void {
    if (effect.type === 'rate') return done({ ok: false, error: 'the simulation cannot limit bandwidth' });
    const { network, timeline, quickChecks = false } = this.#parts;
    if (quickChecks && (effect.type === 'delay' || effect.type === 'hold'))
      return this.#injectQuickly(id, links, effect, done);
    const open = this.#open(links);
    const detector = createDetector(effect, network.profile, Math.max(1, open.length));
    const before = new LinkProbes(this.#parts, open, detector.plan);
    // Inject the fault once the baseline probes have been sent. It cannot affect them, because a frame's delay is fixed
    // when the frame is sent.
    timeline.after(sendDuration(detector.plan), () => {
      this.#apply(id, links, effect, null);
      this.#confirmEffect({ id, links, effect, before }, maxAttempts, done);
    });
  }

  heal(id: FaultId, { links, weather: effect }: PacketFault, done: Done<string>): void {
    const active = this.#active.get(id);
    this.#active.delete(id);
    active?.cancel();
    if (effect.type === 'rate') return done({ ok: true, value: 'nothing was changed' });
    const { network, timeline } = this.#parts;
    const free = this.#open(links).filter((link) => !network.hasFault(...link));
    if (free.length === 0) return done({ ok: true, value: 'its links are still affected by another fault' });
    const detector = createDetector(effect, network.profile, free.length);
    const after = new LinkProbes(this.#parts, free, detector.plan);
    timeline.after((sendDuration(detector.plan) + faultFreeArrivalTime(this.#parts)) as Duration, () => {
      const isDisturbed = free.some((link) => network.hasFault(...link));
      const counts = after.counts();
      if (isDisturbed || 2 * counts.sent <= detector.plan.perLink * free.length)
        return done({ ok: true, value: 'another fault affected its links during the check' });
      if (detector.isAffected(counts, baselineCounts(network.profile)))
        return done({ ok: false, error: `the fault is still active: ${detector.describe(counts, counts)}` });
      done(confirmReleased(active?.during ?? null, free, `${detector.describe(counts, counts)} after healing`));
    });
  }

  #apply(id: FaultId, links: readonly Link[], effect: SimulatedInterference, during: LinkProbes | null): void {
    const cancels = links.map((link) => this.#parts.network.addFault(...link, linkEffect(effect, link)));
    const cancel = (): void => {
      for (const each of cancels) each();
    };
    this.#active.set(id, { cancel, during });
  }

  /**
   * Injects a delay or a hold, and confirms it with a quick check: most probes must still be in flight at the time when
   * normal frames would have arrived.
   */
  #injectQuickly(id: FaultId, links: readonly Link[], effect: SimulatedInterference, done: Done<string>): void {
    const { network, timeline } = this.#parts;
    this.#apply(id, links, effect, null);
    const open = this.#open(links);
    const probes = new LinkProbes(
      this.#parts,
      open,
      createDetector(effect, network.profile, Math.max(1, open.length)).plan,
    );
    const wait = (network.profile.delay[1] + microseconds(100)) as Duration;
    timeline.after(wait, () => {
      const { sent, lost } = probes.counts();
      const active = this.#active.get(id);
      if (active !== undefined && effect.type === 'hold') this.#active.set(id, { ...active, during: probes });
      if (sent === 0) return done({ ok: true, value: 'not observable, because other faults cut its links' });
      const text = `${lost} of ${sent} probes were still in flight after ${formatElapsed(wait)}`;
      done(lost * 2 > sent ? { ok: true, value: text } : { ok: false, error: `only ${text}` });
    });
  }

  /** Confirms the fault. Retries while other faults cut too many of its links. */
  #confirmEffect(
    it: {
      readonly id: FaultId;
      readonly links: readonly Link[];
      readonly effect: SimulatedInterference;
      readonly before: LinkProbes;
    },
    left: number,
    done: Done<string>,
  ): void {
    const { network, timeline } = this.#parts;
    const open = this.#open(it.links);
    const detector = createDetector(it.effect, network.profile, Math.max(1, open.length));
    const during = new LinkProbes(this.#parts, open, detector.plan);
    timeline.after((sendDuration(detector.plan) + maxArrivalTime(this.#parts)) as Duration, () => {
      const counts = during.counts();
      // A partition may have started during the check and left too few probes to evaluate.
      const tooFew = 2 * counts.sent <= detector.plan.perLink * open.length;
      if (tooFew && left > 1) return void timeline.after(retryDelay, () => this.#confirmEffect(it, left - 1, done));
      if (tooFew) return done({ ok: false, error: 'not observable, because other faults cut its links' });
      const active = this.#active.get(it.id);
      if (active !== undefined && it.effect.type === 'hold') this.#active.set(it.id, { ...active, during });
      const before = it.before.counts();
      const base = before.sent === 0 ? baselineCounts(network.profile) : before;
      const text = detector.describe(counts, base);
      done(
        detector.isAffected(counts, base)
          ? { ok: true, value: text }
          : { ok: false, error: `the effect is too weak: ${text}` },
      );
    });
  }

  #open(links: readonly Link[]): readonly Link[] {
    return links.filter((link) => !this.#parts.network.isCut(...link));
  }
}

/**
 * Confirms that the held probes have arrived after healing, on the links that no other fault holds. Tolerates the loss
 * of a few probes.
 */
function confirmReleased(held: LinkProbes | null, free: readonly Link[], text: string): Result<string> {
  if (held === null) return { ok: true, value: text };
  const { sent, lost } = held.counts(free);
  const words = `${sent - lost} of ${sent} held probes were released`;
  return lost * 2 > sent ? { ok: false, error: `only ${words}` } : { ok: true, value: `${words}; ${text}` };
}

function linkEffect(effect: SimulatedInterference, link: Link): LinkFault {
  if (effect.type === 'delay') {
    const { delay, jitter, only } = effect;
    return { ...noLinkFault, delay, jitter, concerns: createFilter(only, link) };
  }
  if (effect.type === 'loss') return { ...noLinkFault, loss: effect.share };
  if (effect.type === 'duplicate') return { ...noLinkFault, duplication: effect.share };
  if (effect.type === 'reorder') return { ...noLinkFault, reordering: effect.share, within: effect.within };
  return { ...noLinkFault, hold: true, concerns: createFilter(effect.only, link) };
}

function createFilter(only: MessageFilter | undefined, link: Link): LinkFault['concerns'] {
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

const minProbes = 40;
const atOnce = nanoseconds(0);
/**
 * The maximum time for sending one series of probes. A confirmation sends two series, and must end before the nemesis
 * times out.
 */
const maxSendDuration = seconds(12);

function createDetector(effect: SimulatedInterference, normal: SimulatedProfile, links: number): Detector {
  const { loss, duplication } = normal;
  if (effect.type === 'loss') return fractionDetector('lost', [loss, effect.share], atOnce, links);
  if (effect.type === 'duplicate') return fractionDetector('duplicated', [duplication, effect.share], atOnce, links);
  if (effect.type === 'reorder') return reorderDetector(effect, normal, links);
  const plan: ProbePlan = { perLink: Math.ceil(minProbes / links), spacing: atOnce };
  if (effect.type === 'hold')
    return {
      plan,
      describe: ({ sent, lost }) => `${lost === sent ? 'none' : sent - lost} of ${sent} probes arrived`,
      isAffected: ({ sent, lost }) => lost === sent,
    };
  const later = effect.delay + effect.jitter / 2;
  return {
    plan,
    describe: ({ median }, before) =>
      median === before.median
        ? `probes take ${formatElapsed(median)}`
        : `probes take ${formatElapsed(median - before.median)} longer than before`,
    isAffected: ({ median }, before) => median - before.median >= later / 2,
  };
}

function reorderDetector(
  { share, within }: Extract<SimulatedInterference, { type: 'reorder' }>,
  { slowShare, delay }: SimulatedProfile,
  links: number,
): Detector {
  // Space the probes far enough apart that they keep their order without a fault.
  const spacing = nanoseconds(delay[1] - delay[0]);
  if (spacing < within) {
    const overtaken = share * (1 - spacing / within) * (1 - share / 2);
    const detector = fractionDetector('overtaken', [slowShare, overtaken], spacing, links);
    // A constant network delay gives a spacing of 0, but simultaneous probes have no order. Send several probes on each
    // link with a small gap between them.
    if (spacing === 0)
      return { ...detector, plan: { perLink: Math.max(minProbes, detector.plan.perLink), spacing: microseconds(1) } };
    if (sendDuration(detector.plan) <= maxSendDuration) return detector;
  }
  // The normal delays vary so much that probes must be spaced far apart, and the fault then rarely reorders them.
  // Detect the added delay instead.
  const late = share * (spacing < within ? 1 - spacing / (2 * within) : within / (2 * spacing));
  return fractionDetector('late', [slowShare, late], atOnce, links);
}

const deviation = (share: number): number => Math.sqrt(share * (1 - share));

const outcomeText = {
  lost: 'were lost',
  duplicated: 'were duplicated',
  overtaken: 'were reordered',
  late: 'exceeded the normal delay',
} as const satisfies { readonly [count in keyof ProbeCounts]?: string };

/**
 * Detects a fault by the fraction of probes that it affects. The number of probes is chosen so that the expected
 * fractions with and without the fault are nine standard deviations apart. The threshold lies between the two
 * fractions.
 */
function fractionDetector(
  what: keyof typeof outcomeText,
  [normal, added]: readonly [number, number],
  spacing: Duration,
  links: number,
): Detector {
  const withFault = 1 - (1 - normal) * (1 - added);
  const both = deviation(normal) + deviation(withFault);
  const wanted = Math.max(minProbes, ((4.5 * both) / added) ** 2, 30 / withFault);
  const perLink = Math.ceil(Math.min(wanted, maxProbes) / links);
  const threshold = (sent: number): number =>
    Math.max(normal * sent + 6, sent * (normal + (added * deviation(normal)) / both));
  return {
    plan: { perLink, spacing },
    describe: (counts, before) =>
      `${counts[what]} of ${counts.sent} probes ${outcomeText[what]}${counts === before ? '' : ` (before: ${before[what]} of ${before.sent})`}`,
    isAffected: (counts) => counts[what] > threshold(counts.sent),
  };
}

const maxProbes = 4_000;

/** Returns the expected probe counts in the absence of faults. */
const baselineCounts = ({ delay }: SimulatedProfile): ProbeCounts => ({
  sent: 0,
  lost: 0,
  duplicated: 0,
  overtaken: 0,
  late: 0,
  median: (delay[0] + delay[1]) / 2,
});
