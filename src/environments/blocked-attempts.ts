/**
 * A run of a workload that destroys data is _confined_: it can reach no server and change no file outside the run. The
 * environments record what they have blocked, so that a store is not blamed for the consequences.
 */
import { readFileSync } from 'node:fs';
import { ignoreErrors } from '../core/errors.ts';
import type { BlockedAttempt } from '../core/observed/blocked.ts';

export class BlockedAttempts {
  readonly #attempts = new Map<string, BlockedAttempt>();
  readonly #loopback = new Map<number, BlockedAttempt>();
  readonly #ownPorts = new Set<number>();
  /** Fetches and adds the latest attempts. Set by an environment that has to poll for them. */
  collect: (() => Promise<void>) | undefined;

  add(attempt: BlockedAttempt): void {
    // A name without a dot usually belongs to a node or a service, and not to a host outside the run.
    if (attempt.kind === 'lookup' && !attempt.target.includes('.')) return;
    const key = `${attempt.kind} ${attempt.target}`;
    if (!this.#attempts.has(key) && this.#attempts.size < maxAttempts) this.#attempts.set(key, attempt);
  }

  /**
   * Adds a connection to a closed port of the run's loopback interface. It counts only if a server of this machine
   * listens on that port, and no process of the run ever does.
   */
  addLoopback(target: string, by: string | undefined): void {
    this.#loopback.set(Number(target.split(':').at(-1)), { kind: 'connection', target, by });
  }

  addOwnPort(port: number): void {
    this.#ownPorts.add(port);
  }

  list(): readonly BlockedAttempt[] {
    const foreign = [...this.#loopback].filter(([port]) => !this.#ownPorts.has(port));
    const ports = foreign.length === 0 ? [] : listMachinePorts();
    return [...foreign.flatMap(([port, attempt]) => (ports.includes(port) ? attempt : [])), ...this.#attempts.values()];
  }
}

const maxAttempts = 1000;

/** The environment variable that passes the result of `listMachinePorts` into another network namespace. */
export const machinePortsVariable = 'HARNESS_MACHINE_PORTS';

/** Returns the TCP ports on which this machine's servers listen. */
export function listMachinePorts(): readonly number[] {
  const handed = process.env[machinePortsVariable];
  if (handed !== undefined) return handed.split(',').map(Number);
  const tables = ['tcp', 'tcp6'].map((name) => ignoreErrors(() => readFileSync(`/proc/net/${name}`, 'utf8')) ?? '');
  // The state 0A is LISTEN; see the kernel's proc_net_tcp.rst.
  return Array.from(tables.join('').matchAll(/^ *\d+: \w+:(\w+) \S+ 0A/gm), ([, port = '']) =>
    Number.parseInt(port, 16),
  );
}
