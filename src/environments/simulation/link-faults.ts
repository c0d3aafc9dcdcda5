/**
 * Partitions. The proof are probes that are lost on cut links but arrive on others. It is repeated before the fault
 * ends. Afterwards, probes must arrive again. Probes travel like frames but do not involve the nodes, so the proof also
 * works for nodes that are down or paused.
 */
import type { NodeId } from '../../core/ids.ts';
import { type Duration, microseconds, nanoseconds } from '../../core/time.ts';
import type { Done, Fault, FaultId, Link } from '../faults.ts';
import { healedLinkProof, linkProof, openLinks } from '../link-proof.ts';
import { arrival, LinkProbes, type ProbePlan } from './link-probes.ts';
import { didNotLast, type FaultHandler, type SimulatedParts } from './parts.ts';

type Partition = Extract<Fault, { kind: 'partition' }>;

/**
 * Links also lose frames without faults. With this many probes, the chance of losing all of them is one in a billion.
 */
const probesPerLink = (loss: number): number =>
  loss === 0 ? fewest : Math.min(mostProbes, Math.max(fewest, Math.ceil(Math.log(1e-9) / Math.log(loss))));

const fewest = 4;
const mostProbes = 50;
const moment = microseconds(500);

export class LinkFaults implements FaultHandler<Partition> {
  readonly #parts: SimulatedParts;
  readonly #active = new Map<FaultId, readonly Link[]>();

  constructor(parts: SimulatedParts) {
    this.#parts = parts;
  }

  inject(id: FaultId, { cut, severs }: Partition, done: Done<string>): void {
    if (severs === true) for (const [from, to] of cut) this.#parts.network.sever(from, to);
    this.#active.set(id, cut);
    for (const [from, to] of cut) this.#parts.network.cut(from, to);
    this.#proveCut(cut, done);
  }

  heal(id: FaultId, { cut }: Partition, done: Done<string>): void {
    this.#proveCut(cut, (lasted) => {
      this.#active.delete(id);
      for (const [from, to] of cut) this.#parts.network.restore(from, to);
      this.#proveOpen(cut, (healed) => done(didNotLast(lasted) ?? healed));
    });
  }

  /** Probes each of the links. After `wait`, reports the links that delivered at least one. */
  #probe(links: readonly Link[], wait: Duration, done: (arrived: ReadonlySet<Link>) => void): void {
    const { network, timeline } = this.#parts;
    const plan: ProbePlan = { perLink: probesPerLink(network.weather.loss), spacing: nanoseconds(0) };
    const probes = links.map((link) => [link, new LinkProbes(this.#parts, [link], plan)] as const);
    timeline.after(wait, () => done(new Set(probes.flatMap(([link, sent]) => (sent.hasArrived ? [link] : [])))));
  }

  /**
   * Whether no active fault affects the link. This relies on the faults that were requested, not on the state of the
   * network.
   */
  #shouldDeliver([from, to]: Link): boolean {
    if (this.#parts.network.isTroubled(from, to)) return false;
    for (const cut of this.#active.values()) if (cut.some(([one, other]) => one === from && other === to)) return false;
    return true;
  }

  #proveCut(cut: readonly Link[], done: Done<string>): void {
    const { network, nodes, quickChecks: quickProofs = false } = this.#parts;
    // In a moment, only the links that are cut can be judged. That probes arrive is proved when these are open again.
    const isClosed = (from: NodeId, to: NodeId): boolean => quickProofs || !this.#shouldDeliver([from, to]);
    const mayDeliver = openLinks([...nodes.keys()], isClosed);
    const before = cut.map(([from, to]) => network.dropped(from, to));
    this.#probe([...cut, ...mayDeliver], quickProofs ? moment : arrival(this.#parts), (arrived) => {
      const dropped = cut.filter(([from, to], index) => network.dropped(from, to) > (before[index] ?? 0)).length;
      const through = cut.filter((link) => arrived.has(link)).length;
      const open = mayDeliver.filter((link) => this.#shouldDeliver(link));
      const delivered = open.filter((link) => arrived.has(link)).length;
      done(linkProof({ cut: cut.length, dropped, through, open: open.length, delivered }));
    });
  }

  #proveOpen(links: readonly Link[], done: Done<string>): void {
    const probed = links.filter((link) => this.#shouldDeliver(link));
    this.#probe(probed, arrival(this.#parts), (arrived) => {
      const open = probed.filter((link) => this.#shouldDeliver(link));
      const delivered = open.filter((link) => arrived.has(link)).length;
      const silent = open.length - delivered;
      done(healedLinkProof({ delivered, silent, disturbed: links.length - open.length }));
    });
  }
}
