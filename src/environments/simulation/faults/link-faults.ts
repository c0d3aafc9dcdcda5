/**
 * Partitions. A partition is confirmed by probes that are lost on the cut links but arrive on the others. The check is
 * repeated before healing, and afterwards probes must arrive again. Probes travel like frames but do not involve the
 * nodes, so the check also works while nodes are down or paused.
 */
import type { NodeId } from '../../../core/ids.ts';
import { type Duration, microseconds, nanoseconds } from '../../../core/time.ts';
import type { Done, Fault, FaultId, Link } from '../../faults.ts';
import { confirmHealed, confirmCut, openLinks } from '../../link-evidence.ts';
import { faultFreeArrivalTime, LinkProbes, type ProbePlan } from './link-probes.ts';
import { endedEarly, type FaultHandler, type SimulatedParts } from './parts.ts';

type Partition = Extract<Fault, { kind: 'partition' }>;

/**
 * Returns the number of probes to send per link. Links also lose frames without faults, so the number is chosen to make
 * the chance of losing all probes one in a billion.
 */
const probesPerLink = (loss: number): number =>
  loss === 0 ? minProbes : Math.min(maxProbes, Math.max(minProbes, Math.ceil(Math.log(1e-9) / Math.log(loss))));

const minProbes = 4;
const maxProbes = 50;
const quickWait = microseconds(500);

export class LinkFaults implements FaultHandler<Partition> {
  readonly #parts: SimulatedParts;
  readonly #active = new Map<FaultId, readonly Link[]>();

  constructor(parts: SimulatedParts) {
    this.#parts = parts;
  }

  inject(id: FaultId, { cut, severs }: Partition, done: Done<string>): void {
    for (const [from, to] of severs === true ? cut : []) {
      this.#parts.network.sever(from, to);
      this.#parts.servers?.faults.resetConnections(from, to);
    }
    this.#active.set(id, cut);
    for (const [from, to] of cut) this.#parts.network.cut(from, to);
    this.#confirmCut(cut, done);
  }

  heal(id: FaultId, { cut }: Partition, done: Done<string>): void {
    this.#confirmCut(cut, (lasted) => {
      this.#active.delete(id);
      for (const [from, to] of cut) this.#parts.network.restore(from, to);
      this.#confirmOpen(cut, (healed) => done(endedEarly(lasted) ?? healed));
    });
  }

  /** Probes each link. After `wait`, reports the links that delivered at least one probe. */
  #probe(links: readonly Link[], wait: Duration, done: (arrived: ReadonlySet<Link>) => void): void {
    const { network, timeline } = this.#parts;
    const plan: ProbePlan = { perLink: probesPerLink(network.profile.loss), spacing: nanoseconds(0) };
    const probes = links.map((link) => [link, new LinkProbes(this.#parts, [link], plan)] as const);
    timeline.after(wait, () => done(new Set(probes.flatMap(([link, sent]) => (sent.hasArrived ? [link] : [])))));
  }

  /**
   * Whether the link is free of active faults. Partitions are looked up in the requested faults. The network's own list
   * of cut links cannot serve as the reference, because the probes are meant to verify that list.
   */
  #shouldDeliver([from, to]: Link): boolean {
    if (this.#parts.network.hasFault(from, to)) return false;
    for (const cut of this.#active.values()) if (cut.some(([one, other]) => one === from && other === to)) return false;
    return true;
  }

  #confirmCut(cut: readonly Link[], done: Done<string>): void {
    const { network, nodes, quickChecks = false } = this.#parts;
    // In a quick check, probe only the cut links. The check ends before a probe could cross an open link. Delivery is
    // checked later, when the partition is healed.
    const isClosed = (from: NodeId, to: NodeId): boolean => quickChecks || !this.#shouldDeliver([from, to]);
    const mayDeliver = openLinks([...nodes.keys()], isClosed);
    const before = cut.map(([from, to]) => network.dropped(from, to));
    this.#probe([...cut, ...mayDeliver], quickChecks ? quickWait : faultFreeArrivalTime(this.#parts), (arrived) => {
      const dropped = cut.filter(([from, to], index) => network.dropped(from, to) > (before[index] ?? 0)).length;
      const through = cut.filter((link) => arrived.has(link)).length;
      const open = mayDeliver.filter((link) => this.#shouldDeliver(link));
      const delivered = open.filter((link) => arrived.has(link)).length;
      done(confirmCut({ cut: cut.length, dropped, through, open: open.length, delivered }));
    });
  }

  #confirmOpen(links: readonly Link[], done: Done<string>): void {
    const probed = links.filter((link) => this.#shouldDeliver(link));
    this.#probe(probed, faultFreeArrivalTime(this.#parts), (arrived) => {
      const open = probed.filter((link) => this.#shouldDeliver(link));
      const delivered = open.filter((link) => arrived.has(link)).length;
      const silent = open.length - delivered;
      done(confirmHealed({ delivered, silent, disturbed: links.length - open.length }));
    });
  }
}
