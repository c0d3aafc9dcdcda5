/** Decides when a server restarts after an exit, and reports the servers that have not recovered. */
import type { Circumstance, NodeExit } from '../../../core/observed/exits.ts';
import type { Observation, ObservationOf } from '../../../core/observed/observations.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Duration, type Instant, nanoseconds, seconds } from '../../../core/time.ts';
import { portsOf } from '../../../protocol/store-accessors.ts';
import { withOutput } from '../../program-error.ts';
import { policyCircumstances } from '../../stores/compose-restarts.ts';
import type { ServerParts } from './server-parts.ts';
import { describeSilence } from './server-start.ts';

/** After this many identical exits in a row, `spaceStarts` applies. */
const minRepeats = 3;

/** Ignores numbers, because a message may contain a time or a process id. */
const identifyExit = (exit: NodeExit | undefined): string =>
  [exit?.kind, exit?.status, (exit?.message ?? exit?.lastLine)?.replaceAll(/\d+/g, '')].join();

export class ServerRecoveries {
  readonly #parts: ServerParts;
  /** The deadline of `spaceStarts`. */
  #spacedUntil = -Infinity;
  /** The nodes whose next or current start has been postponed. */
  readonly #postponed = new Set<NodeId>();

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
    this.#spacedUntil = -Infinity;
  }

  /**
   * Must be called when a server has exited. Returns null if it stays down. A recovering server is
   * retried even without a restart policy, because it may have to wait for a peer or for a lease to expire.
   */
  planRestart(
    node: NodeId,
    exit: NodeExit,
    hasFaults: boolean,
  ): { readonly delay: Duration; readonly circumstances: readonly Circumstance[] } | null {
    const server = this.#parts.server(node);
    const { project } = this.#parts;
    const { recovery } = server;
    this.#postponed.delete(node);
    if (recovery !== null)
      recovery.repeats = identifyExit(exit) === identifyExit(recovery.exit) ? (recovery.repeats ?? 0) + 1 : 1;
    if (recovery !== null) {
      recovery.exits = hasFaults ? 1 : recovery.exits + 1;
      recovery.exit = exit;
    }
    if (server.failure !== null) project?.onExit(node, server.failure);
    const delay = project?.restartDelay(node, exit.status === 0, hasFaults || recovery !== null) ?? null;
    server.isRestarted = delay !== null || recovery !== null;
    if (project !== undefined && delay !== null)
      return { delay, circumstances: policyCircumstances(true, project.isReady) };
    if (recovery === null) return null;
    const usual = seconds(Math.min(20, 1.5 ** (recovery.exits - 1)));
    const { repeats = 0 } = recovery;
    const timeLeft = this.#spacedUntil - this.#parts.timeline.now();
    if (hasFaults || repeats < minRepeats || timeLeft <= 0) return { delay: usual, circumstances: [] };
    this.#postponed.add(node);
    return { delay: nanoseconds(Math.min(timeLeft, seconds(4 ** (repeats - 1)))), circumstances: [] };
  }

  /** See `Simulation.spaceStarts`. */
  spaceStarts(deadline: Instant): void {
    this.#spacedUntil = deadline;
  }

  /** Whether the node has not been ready since a fault took it down. */
  isRecovering(node: NodeId): boolean {
    return this.#parts.server(node).recovery !== null;
  }

  /** Must be called after each status poll. A successful poll ends the node's recovery. */
  onStatus(node: NodeId): void {
    if (!this.#parts.poller.status(node).ok) return;
    this.#parts.server(node).recovery = null;
    this.#postponed.delete(node);
  }

  unstartedNodes(): readonly ObservationOf<'unstarted'>[] {
    return [...this.#parts.servers].flatMap(([node, { recovery, exit, log }]) => {
      const status = this.#parts.poller.status(node);
      if (recovery === null || status.ok) return [];
      const { exits, isReached, exit: last } = recovery;
      const state = exits > 0 ? (exit ?? '') : withOutput(`It is not ready (${status.error})`, log.tail, true);
      return {
        kind: 'unstarted',
        node,
        exits,
        ...(last && { exit: last }),
        ...(this.#postponed.has(node) && exits > 0 && { hasStartPending: true }),
        state,
        isClientStuck: !isReached && this.#listensForClients(node),
      };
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
