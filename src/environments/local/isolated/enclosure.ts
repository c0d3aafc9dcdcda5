/**
 * An _enclosure_ is a sandbox of Linux namespaces for real, untraced processes. The supervisor creates it without root
 * (`supervisor/native/isolation/enclosure.c`). Its processes reach no other host, use none of the machine's ports or
 * sockets, and write only to memory. They all end when the command that it was created for exits.
 */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { listMachinePorts, machinePortsVariable } from '../../blocked-attempts.ts';
import type { Environment } from '../../environment.ts';
import { buildSupervisor } from '../../supervisor/supervisor-build.ts';

/**
 * The faults available in the sandbox. Its nodes share one network and have no disks of their own. That leaves killing
 * and pausing them with signals, and changing the cluster's membership through the store's client.
 */
export const enclosedFaults: Pick<Environment, 'faults' | 'limitations'> = {
  faults: new Set(['kill', 'pause', 'membership']),
  limitations: new Map([['kill:power', 'Isolated processes cannot lose power.']]),
};

/**
 * Picks `count` of the CPU cores that this process may use. The choice depends on the pid, so that two concurrent
 * searches rarely pick the same cores. At least two are picked, because one core hides the races between threads.
 */
export function chooseCores(count: number): readonly number[] {
  const list = /^Cpus_allowed_list:\s*(.+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '';
  const cores = list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
  const length = Math.min(Math.max(2, count), cores.length);
  return Array.from({ length }, (_, index) => cores[(process.pid + index) % cores.length] as number);
}

/**
 * Returns the program and the arguments that run a command in a new enclosure. If the machine cannot create one, that
 * program prints the reason and exits with 125.
 * With `hasContainers`, the command may run servers in their images.
 * @throws SupervisorUnavailable
 */
export function enclose(
  command: readonly string[],
  hasContainers = false,
  maxCores: number = Infinity,
): readonly [program: string, args: readonly string[]] {
  const pinning = maxCores < availableParallelism() ? ['taskset', '-c', chooseCores(maxCores).join()] : [];
  const ports = ['env', `${machinePortsVariable}=${listMachinePorts().join()}`];
  return [buildSupervisor(), [hasContainers ? 'isolate-containers' : 'isolate', ...pinning, ...ports, ...command]];
}
