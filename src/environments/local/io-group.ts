/**
 * A cgroup for a node's processes, through which the kernel limits their rate of writes to a device. Under the limit, a
 * process that syncs a file must wait for each write. The cgroup is a folder under /sys, and can be removed once it has
 * no processes.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { threadId } from 'node:worker_threads';
import { ignoreErrors, messageOf } from '../../core/errors.ts';

/** The kernel's interface for I/O limits in one version of cgroups. */
interface Controller {
  /** The root of the hierarchy. */
  readonly root: string;
  /** The file of a cgroup that holds its limits. */
  readonly limits: string;
  /** Formats a limit in writes per second. Null stands for no limit. */
  readonly format: (writes: number | null) => string;
}

const v1: Controller = {
  root: '/sys/fs/cgroup/blkio',
  limits: 'blkio.throttle.write_iops_device',
  format: (writes) => String(writes ?? 0),
};

/**
 * In cgroup v2, only the root may both have processes and give a controller to its children. The nodes' cgroups are
 * therefore children of the root, and not of the harness's own cgroup.
 */
const v2: Controller = {
  root: '/sys/fs/cgroup',
  limits: 'io.max',
  format: (writes) => `wiops=${writes ?? 'max'}`,
};

const findController = (): Controller => (existsSync(join(v2.root, 'cgroup.controllers')) ? v2 : v1);

/**
 * Whether the `io` controller of cgroup v2 can be enabled in the root cgroup. In a container, the apparent root is an
 * ordinary cgroup, as its file `cgroup.type` shows. That cgroup has processes, so it cannot enable the controller.
 */
const offersIo = (): boolean =>
  !existsSync(join(v2.root, 'cgroup.type')) && /\bio\b/.test(readFileSync(join(v2.root, 'cgroup.controllers'), 'utf8'));

let cachedReason: string | null | undefined;

/** Explains in whole sentences why disks cannot be slowed down on this machine. Returns null if they can. */
export function whyNoIoLimits(): string | null {
  if (cachedReason !== undefined) return cachedReason;
  try {
    const controller = findController();
    const trial = join(controller.root, `harness-trial-${process.pid}-${threadId}`);
    // Create only an empty cgroup. This function runs whenever a test is planned, so it must not enable the `io`
    // controller of v2, which would affect the whole machine.
    mkdirSync(trial);
    const canLimit = existsSync(join(trial, controller.limits)) || (controller === v2 && offersIo());
    rmdirSync(trial);
    if (!canLimit) throw new Error('the kernel cannot throttle disks');
    cachedReason = null;
  } catch (error) {
    cachedReason =
      `Slow disks require a cgroup with ${findController().limits}, and creating one failed (${messageOf(error)}). ` +
      'Run harness as root outside a container, or use disk:full or --env sim.';
  }
  return cachedReason;
}

/**
 * Removes the cgroups whose names start with `prefix`. Waits up to a second for each, because killed processes take a
 * moment to leave.
 */
export function removeIoGroups(prefix: string): void {
  const { root } = findController();
  const names = ignoreErrors(() => readdirSync(root)) ?? [];
  for (const path of names.filter((name) => name.startsWith(prefix)).map((name) => join(root, name)))
    for (let attempt = 0; attempt < 100; attempt++) {
      ignoreErrors(() => rmdirSync(path));
      if (!existsSync(path)) break;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    }
}

const enableIo = (cgroup: string): void => writeFileSync(join(cgroup, 'cgroup.subtree_control'), '+io');

export class IoGroup {
  readonly path: string;
  /** The cgroups to remove afterward, `path` among them. */
  readonly created: string[] = [];
  readonly #controller = findController();

  /** Creates the cgroup. The caller must first check that `whyNoIoLimits` returns null. */
  constructor(name: string) {
    const { root } = this.#controller;
    this.path = join(root, name);
    try {
      if (this.#controller === v2) {
        // The controller stays enabled in the root afterward, because other cgroups may have started to use it.
        enableIo(root);
        // Keep systemd from disabling `io` in the root, which would drop the limits. systemd does that once none of its
        // own units uses `io`, but the kernel refuses while a child of the root has `io` enabled too. A child with `io`
        // enabled cannot hold processes, so create a separate, empty cgroup for this purpose.
        enableIo(this.#create(`${this.path}-pin`));
      }
      this.#create(this.path);
    } catch (error) {
      this.remove();
      throw error;
    }
  }

  /** Wraps a command so that it runs in this cgroup, keeping its PID. */
  inside(command: readonly string[]): readonly string[] {
    return ['sh', '-c', 'echo $$ > "$0" && exec "$@"', join(this.path, 'cgroup.procs'), ...command];
  }

  /** Limits the writes per second to a device such as `7:0`. Null removes the limit. */
  limit(device: string, writes: number | null): void {
    const { limits, format } = this.#controller;
    writeFileSync(join(this.path, limits), `${device} ${format(writes)}`);
  }

  /** Removes the cgroups, which must be empty. */
  remove(): void {
    for (const path of this.created) rmdirSync(path);
  }

  #create(path: string): string {
    mkdirSync(path);
    this.created.push(path);
    return path;
  }
}
