/**
 * A cgroup for a node's processes, through which the kernel limits their rate of writes to a device. Under the limit, a
 * process that syncs a file must wait for each write. The cgroup is a folder under /sys, and can be removed once it has
 * no processes.
 */
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { threadId } from 'node:worker_threads';
import { messageOf } from '../../core/errors.ts';

/** Uses cgroup v1, because its limits were observed to slow down syncs. */
const root = '/sys/fs/cgroup/blkio';
const limits = 'blkio.throttle.write_iops_device';

let cachedReason: string | null | undefined;

/** Explains in whole sentences why disks cannot be slowed down on this machine. Returns null if they can. */
export function whyNoIoLimits(): string | null {
  if (cachedReason !== undefined) return cachedReason;
  const needs = 'Slow disks require the blkio controller of cgroup v1';
  try {
    new IoGroup(`harness-trial-${process.pid}-${threadId}`).remove();
    cachedReason = null;
  } catch (error) {
    cachedReason = `${needs}, which is not usable here (${messageOf(error)}). Use disk:full instead.`;
  }
  return cachedReason;
}

export class IoGroup {
  readonly path: string;

  /** @throws if the kernel lacks the blkio controller, or the harness may not create a cgroup. */
  constructor(name: string) {
    if (!existsSync(join(root, limits))) throw new Error(`${join(root, limits)} does not exist`);
    this.path = join(root, name);
    mkdirSync(this.path);
  }

  /** Wraps a command so that it runs in this cgroup, keeping its PID. */
  inside(command: readonly string[]): readonly string[] {
    return ['sh', '-c', 'echo $$ > "$0" && exec "$@"', join(this.path, 'cgroup.procs'), ...command];
  }

  /** Limits the writes per second to a device such as `7:0`. Null removes the limit. */
  limit(device: string, writes: number | null): void {
    writeFileSync(join(this.path, limits), `${device} ${writes ?? 0}`);
  }

  /** Removes the cgroup, which must be empty. */
  remove(): void {
    rmdirSync(this.path);
  }
}
