/**
 * Cleans up after the harness exits. The harness reports its processes and files over a pipe. When the pipe closes,
 * even through a crash, this program kills the remaining processes (including stopped ones), removes the temporary
 * files and exits.
 */
import { existsSync, rmSync, rmdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreTerminationSignals } from '../real/termination-signals.ts';
import type { ProcessIdentity } from '../real/process-table.ts';
import { isDead, killProcess } from '../real/process-table.ts';
import { cgroupRoot } from './io-group.ts';

type Message =
  | { readonly kind: 'started' | 'gone'; readonly process: ProcessIdentity }
  /** A file or folder to remove at the end. */
  | { readonly kind: 'remove'; readonly path: string };

ignoreTerminationSignals();

const processes = new Map<number, ProcessIdentity>();
const paths: string[] = [];

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line) as Message;
  if (message.kind === 'remove') paths.push(message.path);
  else if (message.kind === 'started') processes.set(message.process.pid, message.process);
  else processes.delete(message.process.pid);
}

for (let round = 0; round < 50; round++) {
  const left = [...processes.values()].filter((identity) => !isDead(identity));
  if (left.length === 0) break;
  for (const identity of left) killProcess(identity);
  await sleep(10);
}
for (const path of paths) await remove(path);

/**
 * Removes a file or folder. A cgroup is a special case: its files cannot be deleted, and rmdir succeeds only once the
 * kernel has released its last process.
 */
async function remove(path: string): Promise<void> {
  if (!path.startsWith(cgroupRoot)) return rmSync(path, { recursive: true, force: true });
  for (let round = 0; round < 200 && existsSync(path); round++) {
    try {
      return rmdirSync(path);
    } catch {
      await sleep(10);
    }
  }
}
