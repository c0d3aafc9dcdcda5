/**
 * One node of a running cluster. Its desired state follows from the active faults, as in real-node.ts, but the fault
 * script applies the changes. Changes happen one at a time, and a paused node is always resumed first, so the script
 * never has to kill a paused node.
 */
import { HarnessError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { failure, success, type Result } from '../faults.ts';
import type { NodeState } from '../real/real-node.ts';
import { withTimeout, poll } from '../os/timeouts.ts';
import type { ScriptedFaults } from './fault-script.ts';
import { type NodeAddress, openConnection, acceptsConnections } from './node-addresses.ts';

export interface AttachedNodeOptions {
  readonly name: NodeId;
  readonly address: NodeAddress;
  readonly script: Pick<ScriptedFaults, 'inject' | 'heal'>;
  /** Returns the desired state under the active faults. */
  wanted(): NodeState;
  /** Returns the nodes whose packets this node must drop. */
  wantedCuts(): readonly AttachedNode[];
  /** Reports whether the node responds to a read. */
  responds(): Promise<boolean>;
  onRestart(): void;
}

const killTimeoutMs = 4_000;
/**
 * The timeout for a restart. This timeout plus the timeout of a script call must be less than the deadline of a fault.
 */
const restartTimeoutMs = 4_000;

const scriptAdvice = (output: string): string =>
  `Check that the fault script reaches the server's process. Script output: ${output.replaceAll('\t', ' ')}`;

export class AttachedNode {
  readonly name: NodeId;
  readonly address: NodeAddress;
  readonly #options: AttachedNodeOptions;
  #state: NodeState = 'running';
  #restarts = 0;
  /**
   * The peers that the script has cut this node off from. Each maps to the restart counts of both nodes at the time of
   * the cut.
   */
  readonly #cuts = new Map<AttachedNode, string>();
  #processResult: Result<string> = success('is running');
  #linkResult: Result<string> = success('is not cut off');
  #changes: Promise<void> = Promise.resolve();

  constructor(options: AttachedNodeOptions) {
    this.#options = options;
    this.name = options.name;
    this.address = options.address;
  }

  get state(): NodeState {
    return this.#state;
  }

  get restarts(): number {
    return this.#restarts;
  }

  /**
   * Brings the node and its links into the desired state. Never rejects; the results are in `processResult` and
   * `linkResult`.
   */
  async settle(): Promise<void> {
    this.#changes = this.#changes.then(() => this.#change());
    await this.#changes;
  }

  /** The result of the last kill, pause, restart or resume. */
  get processResult(): Result<string> {
    return this.#processResult;
  }

  /** The result of the last change to the node's links. */
  get linkResult(): Result<string> {
    return this.#state === 'down' ? success('is down') : this.#linkResult;
  }

  async #change(): Promise<void> {
    const wanted = this.#options.wanted();
    if (this.#state !== wanted)
      this.#processResult = await toResult(async () => {
        let seen = '';
        if (this.#state === 'down') seen = await this.#restart();
        if (this.#state === 'stopped') seen = await this.#resume();
        if (wanted === 'down') seen = await this.#kill();
        if (wanted === 'stopped') seen = await this.#pause();
        return seen;
      });
    // Do not change the links of a node that is down, because the script may be unable to reach its network.
    if (this.#state !== 'down' && !this.#isCutAsWanted()) this.#linkResult = await toResult(() => this.#cut());
  }

  async #kill(): Promise<string> {
    const { script, address } = this.#options;
    const open = await openConnection(address);
    const closed = open === null ? true : new Promise<true>((resolve) => open.once('close', () => resolve(true)));
    try {
      this.#state = 'down';
      const output = await script.inject('kill', address.text, []);
      // Confirm the kill by waiting for our connection to the node to close. Probing the port alone is not conclusive,
      // because a process manager may already have restarted the node.
      const isGone =
        (await withTimeout(killTimeoutMs, Promise.resolve(closed))) ?? !(await acceptsConnections(address));
      if (isGone) return output;
      throw new HarnessError(`A connection to ${this.name} survived the kill. ${scriptAdvice(output)}`);
    } finally {
      open?.destroy();
    }
  }

  async #restart(): Promise<string> {
    const { script, address } = this.#options;
    const output = await script.heal('kill', address.text);
    this.#state = 'running';
    this.#restarts++;
    this.#options.onRestart();
    const serves = await poll(restartTimeoutMs, async () => (await acceptsConnections(address)) || null);
    if (serves === null) throw new HarnessError(`nothing is listening on ${address.text} after the restart`);
    return output === '' ? 'accepts connections again' : output;
  }

  async #pause(): Promise<string> {
    const { script, address } = this.#options;
    this.#state = 'stopped';
    const output = await script.inject('pause', address.text, []);
    if (!(await this.#options.responds())) return output;
    throw new HarnessError(`${this.name} still responds to reads after the pause. ${scriptAdvice(output)}`);
  }

  async #resume(): Promise<string> {
    const { script, address } = this.#options;
    const output = await script.heal('pause', address.text);
    this.#state = 'running';
    return output === '' ? 'resumed' : output;
  }

  /**
   * Reports whether the links that the script has cut match the active partitions. A cut must be reapplied after either
   * node restarts, because a restarted container has a new network. Cuts for a node that is down are applied when it
   * starts.
   */
  #isCutAsWanted(): boolean {
    const wanted = this.#options.wantedCuts();
    return (
      this.#reachable(wanted).every((peer) => this.#cuts.get(peer) === this.#restartsWith(peer)) &&
      [...this.#cuts.keys()].every((peer) => wanted.includes(peer))
    );
  }

  async #cut(): Promise<string> {
    const { script, address } = this.#options;
    const peers = this.#reachable(this.#options.wantedCuts());
    if (peers.length === 0) {
      const output = await script.heal('partition', address.text);
      this.#cuts.clear();
      return output === '' ? 'is no longer cut off' : output;
    }
    // Record the cuts before the call, because a failing script may have applied some of them.
    this.#cuts.clear();
    for (const peer of peers) this.#cuts.set(peer, this.#restartsWith(peer));
    const texts = peers.map((peer) => peer.address.text);
    return await script.inject('partition', address.text, texts);
  }

  #reachable(peers: readonly AttachedNode[]): readonly AttachedNode[] {
    return peers.filter(({ state }) => state !== 'down');
  }

  #restartsWith(peer: AttachedNode): string {
    return `${this.#restarts} ${peer.restarts}`;
  }
}

async function toResult(change: () => Promise<string>): Promise<Result<string>> {
  try {
    return success(await change());
  } catch (error) {
    return failure(messageOf(error));
  }
}
