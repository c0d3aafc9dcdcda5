/** Limits the time that a command spends on simulated runs after an interruption. */
import { capabilitiesOf } from '../protocol/system-capabilities.ts';
import type { Environment } from '../environments/environment.ts';
import { simulation } from '../environments/simulation/simulation.ts';
import type { System } from '../protocol/system.ts';

const graceMs = 2_000;
const pollMs = 50;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export class GracePeriod implements Disposable {
  readonly #over = new AbortController();
  readonly #timer: NodeJS.Timeout;
  /** A simulation whose runs reject with an Interruption once the grace period is over. */
  readonly abandoning: Environment = simulation({ abandon: this.#over.signal });
  /**
   * A simulation whose runs end early once the grace period is over. The caller must also pass the constructor's
   * `signal` to each run.
   */
  readonly cuttingOff: Environment = simulation({ cutOff: this.#over.signal });

  /** The period starts when `signal` is aborted, or at the `deadline`. */
  constructor(signal: AbortSignal, system: Pick<System, 'kind'>, deadline?: AbortSignal) {
    // Measure the period in CPU time, except for supervised systems, whose processes do not count toward our CPU time.
    // Use real time for those. They run one at a time, so real time is an upper bound on their CPU time.
    const now = capabilitiesOf(system).isSupervised ? () => performance.now() : cpuMs;
    let start = signal.aborted ? now() : null;
    this.#timer = setInterval(() => {
      if ((signal.aborted || deadline?.aborted === true) && now() - (start ??= now()) >= graceMs) this.#over.abort();
    }, pollMs);
  }

  get isOver(): boolean {
    return this.#over.signal.aborted;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
