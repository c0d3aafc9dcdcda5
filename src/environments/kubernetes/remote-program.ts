/** A program that runs in a pod through `kubectl exec`. It is started again whenever its connection breaks. */
import type { Readable, Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { HarnessError } from '../../core/errors.ts';
import { poll } from '../os/timeouts.ts';
import type { Kubectl, KubectlStream } from './kubectl.ts';

/**
 * The environment variable that holds the program's source code in the pod. The code cannot be an argument of `kubectl
 * exec`, because arguments are sent in a URL, and a proxy may limit its length. nginx accepts 8 kB by default.
 */
export const programVariable = 'HARNESS_PROGRAM';

/** One connection to the program. */
export interface ProgramConnection {
  /** Sends something that the program answers at once. */
  heartbeat(): void;
  /** Called when the connection has ended. */
  fail(error: Error): void;
}

export interface RemoteProgramOptions<C extends ProgramConnection> {
  readonly kubectl: Pick<Kubectl, 'stream'>;
  readonly namespace: string;
  readonly pod: string;
  readonly command: readonly string[];
  /** The program's name in messages, such as `the relay`. */
  readonly title: string;
  open(from: Readable, to: Writable): C;
}

const heartbeatMs = 2_000;
/** A connection counts as broken after this long without output. The agent and the relay use the same timeout. */
const maxSilenceMs = 10_000;
const retryMs = 1_000;

export class RemoteProgram<C extends ProgramConnection> {
  /** The number of times that the connection has broken, and the total time in milliseconds spent reconnecting. */
  readonly outages: { count: number; totalMs: number } = { count: 0, totalMs: 0 };
  readonly #options: RemoteProgramOptions<C>;
  #stream: KubectlStream | null = null;
  #conversation: C | null = null;
  #lostAt: number | null = null;
  #error = 'it has not answered yet';
  #isClosed = false;

  constructor(options: RemoteProgramOptions<C>) {
    this.#options = options;
    void this.#keepConnected();
  }

  /** The length of the current outage in milliseconds, or 0. */
  get downForMs(): number {
    return this.#lostAt === null ? 0 : performance.now() - this.#lostAt;
  }

  get problem(): string {
    return `harness has no connection to ${this.#options.title}: ${this.#error}`;
  }

  /**
   * Waits until the program has answered on its current connection, and returns that connection. Rejects after
   * `withinMs`.
   */
  async connected(withinMs: number): Promise<C> {
    await poll(withinMs, () => this.#conversation ?? (this.#isClosed || null));
    if (this.#conversation === null) throw new HarnessError(this.problem);
    return this.#conversation;
  }

  close(): void {
    this.#isClosed = true;
    this.#stream?.stop();
  }

  async #keepConnected(): Promise<void> {
    while (!this.#isClosed) {
      await this.#converse();
      await sleep(retryMs, null, { ref: false });
    }
  }

  async #converse(): Promise<void> {
    const { kubectl, namespace, pod, command } = this.#options;
    const args = ['exec', '--stdin', `--namespace=${namespace}`, pod, '--', ...command];
    const stream = (this.#stream = kubectl.stream(args, { survivesInterrupt: true }));
    const conversation = this.#options.open(stream.output, stream.input);
    // Allow twice the time for the first answer, because the program may first wait for its previous instance to time
    // out.
    let deadline = performance.now() + 2 * maxSilenceMs;
    stream.output.on('data', () => {
      deadline = performance.now() + maxSilenceMs;
      this.outages.totalMs += this.downForMs;
      this.#conversation = conversation;
      this.#lostAt = null;
    });
    const beat = (): void => (performance.now() > deadline ? stream.stop() : conversation.heartbeat());
    const timer = setInterval(beat, heartbeatMs);
    beat();
    this.#error = (await stream.ended).message;
    clearInterval(timer);
    if (this.#conversation !== null && !this.#isClosed) {
      this.outages.count++;
      this.#lostAt = performance.now();
    }
    this.#conversation = null;
    conversation.fail(new HarnessError(this.problem));
  }
}
