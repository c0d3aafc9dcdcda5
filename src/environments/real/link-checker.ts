/**
 * Confirms partitions with probes. A probe is a frame that one node sends to another over their normal link. An
 * observer on the link reports whether the probe passed, and the receiver reports which probes arrived, so a cut is
 * confirmed from both sides. Links that stay open are probed too, to show that probing works. If either node is down or
 * paused, the observer sends the probe itself.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Result, Link } from '../faults.ts';
import { confirmHealed, confirmCut } from '../link-evidence.ts';
import type { Control } from '../stores/control.ts';
import { poll } from '../os/timeouts.ts';

/** `cut` means that the fault dropped the probe. `lost` means that the receiver did not accept the probe. */
export type ProbeFate = 'cut' | 'lost' | 'forwarded';

export interface ProbedLinks {
  readonly links: LinkObserver;
  readonly control: Pick<Control, 'probe' | 'probesSeen'>;
  /** Whether nodes send and receive probes themselves. If not, probes are only observed on the links. */
  readonly takesProbes: boolean;
  /** Reports whether the node is running and no fault is about to change that. */
  isHealthy(node: NodeId): boolean;
  isCut(link: Link): boolean;
}

/** Observes probes on the links. */
export interface LinkObserver {
  /**
   * Sends a probe over the link and returns what happened to it, or null if nothing was observed within `within`
   * milliseconds. `send` makes the sending node send the probe. If `send` is null, one of the nodes is unavailable, and
   * the observer must send the probe itself.
   */
  watch(link: Link, nonce: number, send: (() => Promise<unknown>) | null, within: number): Promise<ProbeFate | null>;
}

export interface ProbeTiming {
  /** The deadline for all probes of a fault. */
  readonly timeoutMs: number;
  /** How long to wait for one probe before sending the next. */
  readonly probeMs: number;
  /** How long to wait for probes that leak through a cut link. */
  readonly observationMs: number;
}

const defaultTiming: ProbeTiming = { timeoutMs: 4_000, probeMs: 200, observationMs: 50 };

type Cut = 'dropped' | 'through' | 'unseen';
/**
 * The result of probing a link. `silent` means that the link should deliver probes but does not. `unhealthy` means that
 * its sender or receiver is unavailable.
 */
type Delivery = 'delivered' | 'silent' | 'unhealthy' | 'cut';

export class LinkChecker {
  readonly #cluster: ProbedLinks;
  readonly #timing: ProbeTiming;
  #nonce = 0;

  constructor(cluster: ProbedLinks, timing: ProbeTiming = defaultTiming) {
    this.#cluster = cluster;
    this.#timing = timing;
  }

  async checkCut(cut: readonly Link[], open: readonly Link[]): Promise<Result<string>> {
    const nonces = new Set<number>();
    const [cuts, { delivered, asked }] = await Promise.all([
      Promise.all(cut.map((link) => this.#dropped(link, nonces))),
      this.#deliver(open),
    ]);
    await new Promise((resolve) => setTimeout(resolve, this.#timing.observationMs));
    const leaked = await Promise.all(cut.map((link) => this.#hasLeaked(link, nonces)));
    const through = cuts.filter((seen, index) => seen === 'through' || leaked[index]).length;
    const dropped = cuts.filter((seen) => seen === 'dropped').length;
    return confirmCut({ cut: cut.length, dropped, through, open: asked, delivered });
  }

  /**
   * Confirms that a partition has healed. Links between healthy nodes must deliver probes. On the other links, the
   * observer must confirm that probes are no longer dropped.
   */
  async checkHealed(links: readonly Link[]): Promise<Result<string>> {
    const seen = await Promise.all(
      links.map(async (link) => {
        const found = await this.#delivered(link);
        return found === 'unhealthy' ? await this.#passes(link) : found;
      }),
    );
    const count = (what: Delivery): number => seen.filter((found) => found === what).length;
    return confirmHealed({
      delivered: count('delivered'),
      silent: count('silent'),
      unhealthy: count('unhealthy'),
      disturbed: count('cut'),
    });
  }

  /** Sends probes over a cut link until one is observed to be dropped. */
  async #dropped(link: Link, nonces: Set<number>): Promise<Cut> {
    const seen = await poll(this.#timing.timeoutMs, async (): Promise<Cut | null> => {
      const nonce = ++this.#nonce;
      nonces.add(nonce);
      const fate = await this.#watch(link, nonce, this.#timing.probeMs);
      if (fate === 'forwarded') return 'through';
      return fate === 'cut' ? 'dropped' : null;
    });
    return seen ?? 'unseen';
  }

  async #hasLeaked([, to]: Link, nonces: ReadonlySet<number>): Promise<boolean> {
    if (!this.#cluster.takesProbes || !this.#cluster.isHealthy(to)) return false;
    const seen = await this.#cluster.control.probesSeen(to).catch(() => null);
    return seen !== null && [...seen].some((nonce) => nonces.has(nonce));
  }

  /** Counts the links that stayed open between healthy nodes, and how many of them delivered a probe. */
  async #deliver(links: readonly Link[]): Promise<{ readonly delivered: number; readonly asked: number }> {
    const seen = await Promise.all(links.map((link) => this.#delivered(link)));
    const delivered = seen.filter((found) => found === 'delivered').length;
    return { delivered, asked: delivered + seen.filter((found) => found === 'silent').length };
  }

  async #delivered(link: Link): Promise<Delivery> {
    const { control } = this.#cluster;
    const [from, to] = link;
    const nonces: number[] = [];
    const blockedBy = (): 'cut' | 'unhealthy' | null =>
      this.#cluster.isCut(link) ? 'cut' : this.#bothHealthy(link) ? null : 'unhealthy';
    const found = await poll(this.#timing.timeoutMs, async (): Promise<Delivery | null> => {
      const blocker = blockedBy();
      if (blocker !== null) return blocker;
      const nonce = ++this.#nonce;
      nonces.push(nonce);
      if (!this.#cluster.takesProbes)
        return (await this.#watch(link, nonce, this.#timing.probeMs)) === 'forwarded' ? 'delivered' : null;
      await control.probe(from, to, nonce).catch(() => null);
      return await poll(this.#timing.probeMs, async () => {
        const seen = await control.probesSeen(to).catch(() => null);
        return nonces.some((sent) => seen?.has(sent)) ? 'delivered' : null;
      });
    });
    return found ?? blockedBy() ?? 'silent';
  }

  /** Checks a link whose sender or receiver is unavailable. */
  async #passes(link: Link): Promise<Delivery> {
    const { timeoutMs } = this.#timing;
    const found = await poll(timeoutMs, async (): Promise<Delivery | null> => {
      const fate = await this.#cluster.links.watch(link, ++this.#nonce, null, timeoutMs);
      if (fate === 'cut' && this.#cluster.isCut(link)) return 'cut';
      return fate === 'lost' || fate === 'forwarded' ? 'unhealthy' : null;
    });
    return found ?? 'silent';
  }

  async #watch(link: Link, nonce: number, within: number): Promise<ProbeFate | null> {
    const [from, to] = link;
    const send = (): Promise<unknown> => this.#cluster.control.probe(from, to, nonce).catch(() => null);
    return await this.#cluster.links.watch(
      link,
      nonce,
      this.#cluster.takesProbes && this.#bothHealthy(link) ? send : null,
      within,
    );
  }

  #bothHealthy([from, to]: Link): boolean {
    return this.#cluster.isHealthy(from) && this.#cluster.isHealthy(to);
  }
}
