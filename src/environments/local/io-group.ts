/**
 * A control group for the processes of a node, in which the kernel limits how often they write to a device. Whoever syncs a
 * file then waits for each write. The group is a folder of the kernel, and can be removed when it has no process any more.
 */
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../core/errors.ts';

export const controlGroups = '/sys/fs/cgroup/';

/** The first version of control groups, with which syncs were seen to slow down. */
const root = `${controlGroups}blkio`;
const limits = 'blkio.throttle.write_iops_device';

let known: string | null | undefined;

/** Why no disk can be slowed down here, in whole sentences. Null if it can. */
export function whyNoIoLimits(): string | null {
  if (known !== undefined) return known;
  const needs = 'Disks are slowed down by the blkio controller of cgroup v1';
  try {
    new IoGroup(`harness-trial-${process.pid}`).remove();
    known = null;
  } catch (error) {
    known = `${needs}, which cannot be used here (${messageOf(error)}). Choose disk:full.`;
  }
  return known;
}

export class IoGroup {
  readonly path: string;

  /** @throws if the kernel has no such groups, or does not let harness make one. */
  constructor(name: string) {
    if (!existsSync(join(root, limits))) throw new Error(`there is no ${join(root, limits)}`);
    this.path = join(root, name);
    mkdirSync(this.path);
  }

  /** The command that runs the given one in the group, as the same process. */
  inside(command: readonly string[]): readonly string[] {
    return ['sh', '-c', 'echo $$ > "$0" && exec "$@"', join(this.path, 'cgroup.procs'), ...command];
  }

  /** `device`: such as `7:0`. `writes`: per second. Null: as many as there are. */
  limit(device: string, writes: number | null): void {
    writeFileSync(join(this.path, limits), `${device} ${writes ?? 0}`);
  }

  /** It must be empty. */
  remove(): void {
    rmdirSync(this.path);
  }
}
