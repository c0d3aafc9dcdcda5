/** Records the version of each node at the start of a run with an upgrade, and again after the node's upgrade. */
import type { NodeId } from '../../../core/ids.ts';
import { type FaultId, type Faults, upgradedNodes } from '../../../environments/faults.ts';
import type { Mark } from '../../history/marks.ts';

export class VersionWatch {
  readonly #faults: Pick<Faults, 'version'>;
  readonly #mark: (mark: Mark) => void;
  /** The nodes whose current version is unknown. */
  readonly #unknown: Map<NodeId, { isAsked: boolean }>;
  readonly #upgrades = new Map<FaultId, readonly NodeId[]>();

  constructor(nodes: readonly NodeId[], faults: Pick<Faults, 'version'>, mark: (mark: Mark) => void) {
    this.#unknown = new Map(nodes.map((node) => [node, { isAsked: false }]));
    this.#faults = faults;
    this.#mark = mark;
  }

  /** Must be called for each mark of the run. */
  marked(mark: Mark): void {
    if (mark.mark === 'begin') this.#upgrades.set(mark.id, upgradedNodes(mark.fault));
    if (mark.mark === 'ended')
      for (const node of this.#upgrades.get(mark.id) ?? []) this.#unknown.set(node, { isAsked: false });
  }

  /** Requests each unknown version. Later polls retry a failed request, because a fault may block a node for long. */
  poll(): void {
    for (const [node, query] of this.#unknown) {
      if (query.isAsked) continue;
      query.isAsked = true;
      this.#faults.version?.(node, (result) => {
        query.isAsked = false;
        // A response to a request from before the upgrade may name the old version.
        if (!result.ok || this.#unknown.get(node) !== query) return;
        this.#unknown.delete(node);
        this.#mark({ mark: 'version', node, version: result.value });
      });
    }
  }
}
