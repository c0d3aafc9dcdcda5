/** Takes the stacks of a node that runs on real time. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreErrors } from '../../core/errors.ts';
import { dumpStacks, readIntervalMs } from '../os/stack-dump.ts';
import { type ProcessIdentity, findDescendants, isAlive, killProcess } from './process-table.ts';

/**
 * Kills the processes afterward, because the descendants cannot be found once `root` has exited. `root` is the process
 * that harness has started. `read` returns the node's output since its last call.
 */
export function takeProcessStacks(root: ProcessIdentity | null, read: () => string): Promise<string> {
  const processes = root === null ? [] : [root, ...findDescendants(root)].filter(isAlive);
  return dumpStacks({
    pids: processes.map(({ pid }) => pid),
    send: (pid, signal) => {
      if (processes.some((one) => one.pid === pid && isAlive(one))) ignoreErrors(() => process.kill(pid, signal));
    },
    read: () => sleep(readIntervalMs).then(read),
  }).finally(() => processes.forEach(killProcess));
}
