/**
 * A dedicated disk for a node's data: a loop-mounted file system that only the node can see. A simulated power failure
 * discards all unflushed writes, as on real hardware. The file system commits its journal only once a minute, unless a
 * sync forces a commit. The kernel removes the mount when the node's namespace disappears.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../core/errors.ts';
import { copyData } from '../os/copy-data.ts';
import { runTool } from '../real/run-tool.ts';
import { withTimeout } from '../os/timeouts.ts';
import type { IoGroup } from './io-group.ts';
import { type Namespace, whyNoNamespaces } from './namespace-network.ts';

/** The size of the disk image. The file is sparse, so it takes only as much space as its content. */
const size = '4G';
/** `-m 0` reserves no blocks for root, who could otherwise still write to a full disk. */
const make = 'truncate -s "$2" "$1" && mkfs.ext4 -q -F -m 0 -E lazy_itable_init=1 "$1"';
const mount = 'mount -o loop,commit=60 "$1" "$2"';
/**
 * Simulates a power failure by calling the ioctl EXT4_IOC_SHUTDOWN with the flag that flushes nothing, not even the
 * journal.
 */
const cut = `perl -e 'my $how = pack("L", 2); open(F, "<", $ARGV[0]) and ioctl(F, 0x8004587d, $how) or die "$!\\n"' "$2"`;

/** This file is written but never flushed. If it survives a power failure, the fault did not work. */
const markerFile = '.unflushed';

/**
 * Fills the disk by allocating ever smaller chunks. Allocating does not grow the image file. The mountpoint check is
 * essential: if the disk is not mounted, the folder is on the host's disk, which must never be filled.
 */
const fill = `mountpoint -q "$1" || exit 1
rm -f "$1/.probe"
for piece in 1G 64M 1M 64K 4K; do
  while fallocate -o "$(stat -c %s "$1/.filler" 2>/dev/null || echo 0)" -l $piece "$1/.filler" 2>/dev/null; do :; done
done`;
/** Writes a single block, and removes it again. */
const write = 'dd if=/dev/zero of="$1/.probe" bs=4096 count=1 conv=fsync; code=$?; rm -f "$1/.probe"; (exit $code)';

const syncTimeoutMs = 3_000;

/** A shell command that creates a small disk and cuts its power, to check that this machine supports it. */
const trial = `truncate -s 16M "$1" && mkfs.ext4 -q -F "$1" && ${mount} && ${cut} && umount "$2"`;

let cachedReason: string | null | undefined;

/** Explains in whole sentences why nodes cannot have dedicated disks, and what to do. Returns null if they can. */
export const whyNoDiskFaults = (): string | null =>
  cachedReason === undefined ? (cachedReason = checkPrerequisites()) : cachedReason;

function checkPrerequisites(): string | null {
  const needs = 'Power failures, full disks and slow disks require a dedicated disk for each node.';
  if (process.platform !== 'linux') return `${needs} Only Linux supports this; use --env sim.`;
  if (process.getuid?.() !== 0) return `${needs} Run harness as root, or use --env sim.`;
  const why = tryDisk();
  return why === null
    ? whyNoNamespaces('sim')
    : `${needs} Creating one failed (${why}). Check that loop devices, e2fsprogs and perl are available, or use --env sim.`;
}

function tryDisk(): string | null {
  let folder: string | null = null;
  try {
    folder = mkdtempSync(join(tmpdir(), 'harness-disk-'));
    const disk = join(folder, 'disk');
    mkdirSync(disk);
    const args = ['--mount', 'sh', '-c', trial, 'disk', join(folder, 'image'), disk];
    const { status, stderr, error } = spawnSync('unshare', args, { encoding: 'utf8' });
    return status === 0 ? null : ((error?.message ?? stderr).trim().split('\n').at(-1) ?? 'no reason given');
  } catch (error) {
    return messageOf(error);
  } finally {
    // No unmount is needed, because the mount disappeared with its namespace.
    if (folder !== null) rmSync(folder, { recursive: true, force: true });
  }
}

export class NodeDisk {
  /** The cgroup of the node's processes. Null if disks cannot be slowed down on this machine. */
  readonly #group: IoGroup | null;
  readonly #namespace: Namespace;
  readonly #image: string;
  readonly #directory: string;

  /** `image` is the file that holds the file system, and `directory` is its mount point. */
  constructor(namespace: Namespace, image: string, directory: string, group: IoGroup | null = null) {
    this.#group = group;
    this.#namespace = namespace;
    this.#image = image;
    this.#directory = directory;
  }

  /** The path through which processes outside the namespace can access the disk. */
  get content(): string {
    return join('/proc', String(this.#namespace.pid), 'root', this.#directory);
  }

  async attach(): Promise<void> {
    mkdirSync(this.#directory, { recursive: true });
    await this.#run(`${make} && ${mount.replace('"$2"', '"$3"')}`, this.#image, size, this.#directory);
  }

  /** Discards unflushed writes and unmounts the disk. The node must be down. */
  async losePower(): Promise<void> {
    const steps = `echo lost > "$2/${markerFile}" && ${cut} && umount "$2"`;
    await this.#run(steps, this.#image, this.#directory);
  }

  /** Mounts the disk again, and reports whether unflushed writes were really lost. */
  async regainPower(): Promise<boolean> {
    await this.#run(mount, this.#image, this.#directory);
    return !existsSync(join(this.content, markerFile));
  }

  /** Flushes the disk, so that a power failure cannot undo the store's initial setup. */
  async flush(): Promise<void> {
    await this.#run('sync -f "$1"', this.#directory);
  }

  /** Like `flush`, but synchronous, for a node that is about to start. */
  flushSync(): void {
    spawnSync('sync', ['-f', this.content]);
  }

  async fill(): Promise<void> {
    this.#requireAttached();
    await this.#run(fill, this.#directory);
  }

  /**
   * Checks that a write fails for lack of space, and returns the write's error message. Rejects if the write does not
   * fail in that way.
   */
  async requireFull(): Promise<string> {
    const error = await this.#run(write, this.#directory).then(() => null, messageOf);
    const why = /No space left on device/.exec(error ?? '')?.[0];
    if (why === undefined) throw new Error(`the disk is not full: ${error ?? 'a write succeeded'}`);
    return why;
  }

  /**
   * Reports whether the file that fills the disk still exists. Even if it does, the disk may have some space, because
   * the node may have deleted files.
   */
  isFilled(): boolean {
    return existsSync(join(this.content, '.filler'));
  }

  async freeSpace(): Promise<void> {
    await this.#run(`rm -f "$1/.filler" && { ${write}; }`, this.#directory);
  }

  /** Limits the node's writes per second. Null removes the limit. */
  slowDown(writes: number | null): void {
    if (this.#group === null) throw new Error('disk writes cannot be throttled on this machine');
    this.#requireAttached();
    const { dev } = statSync(this.content);
    // Decode the major and minor device numbers; see makedev(3).
    this.#group.limit(`${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`, writes);
  }

  /**
   * Measures how many milliseconds it takes to write and sync `count` blocks under the node's write limit. Gives up
   * after `syncTimeoutMs`, because these writes may be queued behind the node's own.
   */
  async timeSyncs(count: number): Promise<number> {
    const command = ['dd', 'if=/dev/zero', `of=${this.#directory}/.probe`, 'bs=512', `count=${count}`, 'oflag=dsync'];
    const [program = '', ...args] = this.#namespace.inside(this.#group?.inside(command) ?? command);
    const startedAt = performance.now();
    await withTimeout(syncTimeoutMs, runTool(program, args));
    return performance.now() - startedAt;
  }

  /**
   * Copies the files from the disk to the host folder underneath its mount point, so that they outlive the disk. The
   * node must be down.
   */
  save(): void {
    const own = new Set(['.filler', '.probe'].map((name) => join(this.content, name)));
    if (existsSync(this.content) && this.#isAttached())
      copyData(this.content, this.#directory, (path) => own.has(path));
  }

  #isAttached(): boolean {
    const [own, around] = [this.content, join(this.content, '..')].map((path) => statSync(path).dev);
    return own !== around;
  }

  #requireAttached(): void {
    if (!this.#isAttached()) throw new Error('the disk is not attached: it has no power');
  }

  async #run(script: string, ...args: readonly string[]): Promise<void> {
    const [program = '', ...all] = this.#namespace.inside(['sh', '-c', script, 'disk', ...args]);
    await runTool(program, all);
  }
}
