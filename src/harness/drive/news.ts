import { Interruption } from '../../core/errors.ts';
import type { Cluster } from '../../environments/environment.ts';
import type { Mark } from '../results/marks.ts';

/** Records events from outside the driver in the journal: findings, environment failures and interruptions. */
export class EventRecorder {
  readonly #cluster: Pick<Cluster, 'findings' | 'failures'>;
  readonly #mark: (mark: Mark) => void;
  #findings = 0;
  #troubles = 0;

  constructor(cluster: Pick<Cluster, 'findings' | 'failures'>, mark: (mark: Mark) => void) {
    this.#cluster = cluster;
    this.#mark = mark;
  }

  /** Whether the environment has failed. From then on, errors cannot be attributed to the system. */
  get environmentFailed(): boolean {
    return this.#troubles > 0;
  }

  /** Returns whether the run was interrupted, and records the reason unless it was Ctrl-C. */
  reportInterruption({ aborted, reason }: AbortSignal): boolean {
    if (aborted && reason instanceof Interruption) this.#mark({ mark: 'note', text: reason.message });
    return aborted;
  }

  /** Records the findings and environment failures since the last call. */
  report(): void {
    for (const { kind, node, at, text } of this.#cluster.findings().slice(this.#findings))
      this.#mark({ mark: 'finding', kind, node, at, text });
    this.#findings = this.#cluster.findings().length;
    const troubles = (this.#cluster.failures?.() ?? []).slice(this.#troubles);
    if (troubles.length > 0) this.#mark({ mark: 'note', text: `The environment failed: ${troubles.join(' ')}` });
    this.#troubles += troubles.length;
  }
}
