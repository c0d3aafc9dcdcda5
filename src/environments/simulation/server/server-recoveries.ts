/** Decides when a server restarts after an exit, and reports the servers that have not recovered. */
import type { Observation, ObservationOf } from '../../../core/observations.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Duration, seconds } from '../../../core/time.ts';
import { portsOf } from '../../../protocol/store-accessors.ts';
import { withOutput } from '../../program-error.ts';
import type { ServerParts } from './server-parts.ts';
import { describeSilence } from './server-start.ts';

export class ServerRecoveries {
  readonly #parts: ServerParts;
  /** A warning for each node that exited while recovering, but became ready on a later attempt. */
  readonly lateStarts: Map<NodeId, Observation> = new Map();

  constructor(parts: ServerParts) {
    this.#parts = parts;
  }

  /** Whether a killed node must start again by itself, with its data. */
  get survivesKills(): boolean {
    const { system, deployment } = this.#parts;
    return system.mayNeedRepair !== true && system.survives?.(deployment.options) !== 'nothing';
  }

  /** Must be called when a fault takes the node down. */
  expectRecovery(node: NodeId): void {
    const server = this.#parts.server(node);
    server.recovery ??= { exits: 0, isReached: false };
    server.isRestarted = true;
  }

  /**
   * Must be called when a server has exited. Returns the delay after which it restarts, or null. A recovering server is
   * retried even without a restart policy, because it may have to wait for a peer or for a lease to expire.
   */
  restartDelay(node: NodeId, hasFaults: boolean): Duration | null {
    const server = this.#parts.server(node);
    const { recovery } = server;
    if (recovery !== null) recovery.exits = hasFaults ? 1 : recovery.exits + 1;
    const exit = {
      isSuccess: server.failure?.problem.kind === 'exited' && server.failure.problem.code === 0,
      hasFaults: hasFaults || recovery !== null,
      text: server.exit ?? '',
    };
    if (server.failure !== null) this.#parts.project?.onExit(node, server.failure);
    const backoff = recovery && seconds(Math.min(20, 1.5 ** (recovery.exits - 1)));
    const delay = this.#parts.project?.restartDelay(node, exit) ?? backoff;
    server.isRestarted = delay !== null;
    return delay;
  }

  /** Must be called after each status poll. A successful poll ends the node's recovery. */
  onStatus(node: NodeId): void {
    const [server, status] = [this.#parts.server(node), this.#parts.poller.status(node)];
    if (status.ok && (server.recovery?.exits ?? 0) > 0)
      this.lateStarts.set(node, { kind: 'late-start', node, exit: server.exit?.split('\n')[0] ?? '' });
    if (status.ok) server.recovery = null;
  }

  unstartedNodes(): readonly ObservationOf<'unstarted'>[] {
    return [...this.#parts.servers].flatMap(([node, { recovery, exit, log }]) => {
      const status = this.#parts.poller.status(node);
      if (recovery === null || status.ok) return [];
      const { exits, isReached } = recovery;
      const state = exits > 0 ? (exit ?? '') : withOutput(`It is not ready (${status.error})`, log.tail, true);
      return { kind: 'unstarted', node, exits, state, isClientStuck: !isReached && this.#listensForClients(node) };
    });
  }

  /**
   * Reports the first running node that is unresponsive. A node is unresponsive if it failed its last status poll or
   * does not listen for clients.
   */
  findSilentNode(): readonly Observation[] {
    for (const [node, { machine }] of this.#parts.servers)
      if (machine !== null && !(this.#parts.poller.status(node).ok && this.#listensForClients(node))) {
        const state = describeSilence(this.#parts, node, `${node} did not respond at the end of the run`);
        return [{ kind: 'silent-node', node, state }];
      }
    return [];
  }

  #listensForClients(node: NodeId): boolean {
    const port = `:${portsOf(this.#parts.system, node).clients}`;
    return this.#parts.streams.listeners(this.#parts.server(node).host).some((one) => one.endsWith(port));
  }
}
