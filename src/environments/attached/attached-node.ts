/**
 * One node of a running cluster. Its desired state follows from the active faults, as in real-node.ts, but the fault
 * script makes the changes. They run one after the other, and always by way of the healthy state, so a script never has to
 * kill a paused node.
 */
import { HarnessError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { failure, success } from '../answers.ts';
import type { Result } from '../faults.ts';
import type { NodeState } from '../real/real-node.ts';
import { withTimeout, poll } from '../real/waiting.ts';
import type { BegunFaults } from './begun-faults.ts';
import type { NodeAddress } from './node-addresses.ts';
import { openConnection, takesConnections } from './open-connection.ts';

export interface AttachedNodeOptions {
  readonly name: NodeId;
  readonly address: NodeAddress;
  readonly script: Pick<BegunFaults, 'begin' | 'end'>;
  /** The desired state, according to the active faults. */
  wanted(): NodeState;
  /** The nodes from which it must not receive anything. */
  wantedCuts(): readonly AttachedNode[];
  /** Whether the node answers a read. */
  answers(): Promise<boolean>;
}

/** Milliseconds. */
const killTimeout = 4_000;
/** Shorter than the timeout for a fault, less that for a call of the script. */
const restartTimeout = 4_000;

export class AttachedNode {
  readonly name: NodeId;
  readonly address: NodeAddress;
  readonly #options: AttachedNodeOptions;
  #state: NodeState = 'running';
  /** Number of restarts. */
  #restarts = 0;
  /** The cuts that the script has made, with the restarts of both nodes at that time. */
  readonly #cuts = new Map<AttachedNode, string>();
  #run: Result<string> = success('runs');
  #links: Result<string> = success('is not cut off');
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

  /** Brings the node and its links into the desired state. Never rejects: `run` and `links` have the results. */
  async settle(): Promise<void> {
    this.#changes = this.#changes.then(() => this.#change());
    await this.#changes;
  }

  /** What was observed when it was last killed, paused, started or continued. */
  get run(): Result<string> {
    return this.#run;
  }

  /** What was observed when its links were last cut or restored. */
  get links(): Result<string> {
    return this.#state === 'down' ? success('is down') : this.#links;
  }

  async #change(): Promise<void> {
    const wanted = this.#options.wanted();
    if (this.#state !== wanted)
      this.#run = await answerOf(async () => {
        let seen = '';
        if (this.#state === 'down') seen = await this.#restart();
        if (this.#state === 'stopped') seen = await this.#resume();
        if (wanted === 'down') seen = await this.#kill();
        if (wanted === 'stopped') seen = await this.#pause();
        return seen;
      });
    // The script may not be able to reach the network of a node that does not run.
    if (this.#state !== 'down' && !this.#isCutAsWanted()) this.#links = await answerOf(() => this.#cut());
  }

  async #kill(): Promise<string> {
    const { script, address } = this.#options;
    const open = await openConnection(address);
    const closed = open === null ? true : new Promise<true>((resolve) => open.once('close', () => resolve(true)));
    try {
      this.#state = 'down';
      const output = await script.begin('kill', address.text, []);
      // A process manager may have started the node again already, but the connection cannot have survived.
      const isGone = (await withTimeout(killTimeout, Promise.resolve(closed))) ?? !(await takesConnections(address));
      if (isGone) return output;
      throw new HarnessError(
        `${this.name} still has a connection from before it was killed. The script said: ${output}`,
      );
    } finally {
      open?.destroy();
    }
  }

  async #restart(): Promise<string> {
    const { script, address } = this.#options;
    const output = await script.end('kill', address.text);
    this.#state = 'running';
    this.#restarts++;
    const serves = await poll(restartTimeout, async () => (await takesConnections(address)) || null);
    if (serves === null) throw new HarnessError(`nobody listens on ${address.text} after the node was started again`);
    return output === '' ? 'takes connections again' : output;
  }

  async #pause(): Promise<string> {
    const { script, address } = this.#options;
    this.#state = 'stopped';
    const output = await script.begin('pause', address.text, []);
    if (!(await this.#options.answers())) return output;
    throw new HarnessError(`${this.name} still answers reads although it is paused. The script said: ${output}`);
  }

  async #resume(): Promise<string> {
    const { script, address } = this.#options;
    const output = await script.end('pause', address.text);
    this.#state = 'running';
    return output === '' ? 'continues' : output;
  }

  /**
   * Cuts have to be made again after a restart of either node, because a restarted container has a new network. A node that
   * is down is cut off when it starts.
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
      const output = await script.end('partition', address.text);
      this.#cuts.clear();
      return output === '' ? 'is no longer cut off' : output;
    }
    // Before the call, because a script that fails may have cut some of them.
    this.#cuts.clear();
    for (const peer of peers) this.#cuts.set(peer, this.#restartsWith(peer));
    const texts = peers.map((peer) => peer.address.text);
    return await script.begin('partition', address.text, texts);
  }

  #reachable(peers: readonly AttachedNode[]): readonly AttachedNode[] {
    return peers.filter(({ state }) => state !== 'down');
  }

  #restartsWith(peer: AttachedNode): string {
    return `${this.#restarts} ${peer.restarts}`;
  }
}

async function answerOf(change: () => Promise<string>): Promise<Result<string>> {
  try {
    return success(await change());
  } catch (error) {
    return failure(messageOf(error));
  }
}
