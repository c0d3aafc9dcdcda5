/**
 * Proves cuts by probes. A probe is a frame that one node sends to another over its normal link. A witness on the link
 * reports whether it passed, and the receiving host reports which probes arrived, so a cut is proved from both sides.
 * Open links show that the probes work. If one of the nodes is down or stopped, a substitute is sent instead.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Result, Link } from '../faults.ts';
import { healedLinkProof, linkProof } from '../link-proof.ts';
import type { Control } from './control.ts';
import { poll } from './waiting.ts';

/** `cut`: dropped by the fault. `lost`: dropped because the receiver did not accept it. */
export type ProbeFate = 'cut' | 'lost' | 'forwarded';

export interface ProbedLinks {
  readonly links: LinkObserver;
  readonly control: Pick<Control, 'probe' | 'probesSeen'>;
  /** Whether nodes send and receive probes themselves. Otherwise everything is observed on the links. */
  readonly takesProbes: boolean;
  /** Whether the node is running, and no fault is about to change that. */
  isWell(node: NodeId): boolean;
  isCut(link: Link): boolean;
}

/** Observes probes on the links. */
export interface LinkObserver {
  /**
   * Sends a probe over the link, and returns what was observed within `within` milliseconds, or null. `send` makes the
   * node send the probe. If it is null, one of the nodes is not available, and the witness has to send a substitute.
   */
  watch(link: Link, nonce: number, send: (() => Promise<unknown>) | null, within: number): Promise<ProbeFate | null>;
}

/** Milliseconds. */
export interface ProofTiming {
  /** For all probes of a fault. */
  readonly timeoutMs: number;
  /** For one probe, before the next one is sent. */
  readonly probeMs: number;
  /** How long to wait for probes that pass a cut link in spite of the cut. */
  readonly observationMs: number;
}

const proofTiming: ProofTiming = { timeoutMs: 4_000, probeMs: 200, observationMs: 50 };

type Cut = 'dropped' | 'through' | 'unseen';
/** `silent`: the link should deliver but does not. `unwell`: one of its nodes is not available. */
type Delivery = 'delivered' | 'silent' | 'unwell' | 'cut';

export class LinkProver {
  readonly #cluster: ProbedLinks;
  readonly #timing: ProofTiming;
  #nonce = 0;

  constructor(cluster: ProbedLinks, timing: ProofTiming = proofTiming) {
    this.#cluster = cluster;
    this.#timing = timing;
  }

  async proveCut(cut: readonly Link[], open: readonly Link[]): Promise<Result<string>> {
    const nonces = new Set<number>();
    const [cuts, { delivered, asked }] = await Promise.all([
      Promise.all(cut.map((link) => this.#dropped(link, nonces))),
      this.#deliver(open),
    ]);
    await new Promise((resolve) => setTimeout(resolve, this.#timing.observationMs));
    const leaked = await Promise.all(cut.map((link) => this.#hasLeaked(link, nonces)));
    const through = cuts.filter((seen, index) => seen === 'through' || leaked[index]).length;
    const dropped = cuts.filter((seen) => seen === 'dropped').length;
    return linkProof({ cut: cut.length, dropped, through, open: asked, delivered });
  }

  /**
   * Links between healthy nodes must deliver. On the others, the witness must confirm that nothing is dropped any more.
   */
  async proveOpen(links: readonly Link[]): Promise<Result<string>> {
    const seen = await Promise.all(
      links.map(async (link) => {
        const found = await this.#delivered(link);
        return found === 'unwell' ? await this.#passes(link) : found;
      }),
    );
    const count = (what: Delivery): number => seen.filter((found) => found === what).length;
    return healedLinkProof({
      delivered: count('delivered'),
      silent: count('silent'),
      unwell: count('unwell'),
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
    if (!this.#cluster.takesProbes || !this.#cluster.isWell(to)) return false;
    const seen = await this.#cluster.control.probesSeen(to).catch(() => null);
    return seen !== null && [...seen].some((nonce) => nonces.has(nonce));
  }

  /** Counts the links that delivered a probe, among those that stayed open between healthy nodes. */
  async #deliver(links: readonly Link[]): Promise<{ readonly delivered: number; readonly asked: number }> {
    const seen = await Promise.all(links.map((link) => this.#delivered(link)));
    const delivered = seen.filter((found) => found === 'delivered').length;
    return { delivered, asked: delivered + seen.filter((found) => found === 'silent').length };
  }

  async #delivered(link: Link): Promise<Delivery> {
    const { control } = this.#cluster;
    const [from, to] = link;
    const nonces: number[] = [];
    const hindrance = (): 'cut' | 'unwell' | null =>
      this.#cluster.isCut(link) ? 'cut' : this.#bothWell(link) ? null : 'unwell';
    const found = await poll(this.#timing.timeoutMs, async (): Promise<Delivery | null> => {
      const hindered = hindrance();
      if (hindered !== null) return hindered;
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
    return found ?? hindrance() ?? 'silent';
  }

  /** Checks a link whose sender or receiver is not available. */
  async #passes(link: Link): Promise<Delivery> {
    const fate = await this.#cluster.links.watch(link, ++this.#nonce, null, this.#timing.timeoutMs);
    if (fate === 'cut' && this.#cluster.isCut(link)) return 'cut';
    return fate === 'lost' || fate === 'forwarded' ? 'unwell' : 'silent';
  }

  async #watch(link: Link, nonce: number, within: number): Promise<ProbeFate | null> {
    const [from, to] = link;
    const send = (): Promise<unknown> => this.#cluster.control.probe(from, to, nonce).catch(() => null);
    return await this.#cluster.links.watch(
      link,
      nonce,
      this.#cluster.takesProbes && this.#bothWell(link) ? send : null,
      within,
    );
  }

  #bothWell([from, to]: Link): boolean {
    return this.#cluster.isWell(from) && this.#cluster.isWell(to);
  }
}
