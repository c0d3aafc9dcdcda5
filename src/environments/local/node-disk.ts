/**
 * A disk of its own for the data of a node, which can lose power: a file system in a file, mounted where only the node sees
 * it. Whatever the node has not flushed is lost, as it would be on a machine. The journal is committed once a minute if
 * nobody asks for it. The kernel removes the mount when its namespace ends.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../core/errors.ts';
import { runTool } from '../real/run-tool.ts';
import { withTimeout } from '../real/timeouts.ts';
import type { IoGroup } from './io-group.ts';
import type { Namespace } from './namespace.ts';

/** The file takes no more room than its content. */
const size = '4G';
/** Without blocks that only root can use, which a full disk would still have. */
const make = 'truncate -s "$2" "$1" && mkfs.ext4 -q -F -m 0 -E lazy_itable_init=1 "$1"';
const mount = 'mount -o loop,commit=60 "$1" "$2"';
/** EXT4_IOC_SHUTDOWN with the flag that flushes nothing, not even the journal. */
const cut = `perl -e 'my $how = pack("L", 2); open(F, "<", $ARGV[0]) and ioctl(F, 0x8004587d, $how) or die "$!\\n"' "$2"`;

/** Written and never flushed: if it is there afterwards, no power was lost. */
const witness = '.unflushed';

/**
 * Takes all the room, in ever smaller pieces. The file in which the disk lies does not grow by them. Without its disk, the
 * folder is on that of the machine, which must never be filled.
 */
const fill = `mountpoint -q "$1" || exit 1
rm -f "$1/.probe"
for piece in 1G 64M 1M 64K 4K; do
  while fallocate -o "$(stat -c %s "$1/.filler" 2>/dev/null || echo 0)" -l $piece "$1/.filler" 2>/dev/null; do :; done
done`;
/** Writes a single block, and removes it again. */
const write = 'dd if=/dev/zero of="$1/.probe" bs=4096 count=1 conv=fsync; code=$?; rm -f "$1/.probe"; (exit $code)';

const patienceMs = 3_000;

/** In a folder that is removed afterwards. */
const trial = `truncate -s 16M "$1" && mkfs.ext4 -q -F "$1" && ${mount} && ${cut} && umount "$2"`;

let known: string | null | undefined;

/** Why no node can have a disk of its own here, and what to do, in whole sentences. Null if it can. */
export const whyNoDiskFaults = (): string | null => (known === undefined ? (known = findObstacle()) : known);

function findObstacle(): string | null {
  const needs = 'To lose power, or to have a full or slow disk, a node needs a disk of its own.';
  if (process.platform !== 'linux') return `${needs} Only Linux can make one.`;
  if (process.getuid?.() !== 0) return `${needs} Run harness as root for this.`;
  const why = complaintOfTrial();
  return why === null ? null : `${needs} None could be made here (${why}): it takes loop devices, e2fsprogs and perl.`;
}

function complaintOfTrial(): string | null {
  let folder: string | null = null;
  try {
    folder = mkdtempSync(join(tmpdir(), 'harness-disk-'));
    const disk = join(folder, 'disk');
    mkdirSync(disk);
    const words = ['--mount', 'sh', '-c', trial, 'disk', join(folder, 'image'), disk];
    const { status, stderr, error } = spawnSync('unshare', words, { encoding: 'utf8' });
    return status === 0 ? null : ((error?.message ?? stderr).trim().split('\n').at(-1) ?? 'no reason given');
  } catch (error) {
    return messageOf(error);
  } finally {
    // The mount has vanished with its namespace.
    if (folder !== null) rmSync(folder, { recursive: true, force: true });
  }
}

export class NodeDisk {
  /** The processes of the node. Null where their disk cannot be slowed down. */
  readonly #group: IoGroup | null;
  readonly #namespace: Namespace;
  readonly #image: string;
  readonly #directory: string;

  /** `image`: the file for the file system. `directory`: where the node finds its data. */
  constructor(namespace: Namespace, image: string, directory: string, group: IoGroup | null = null) {
    this.#group = group;
    this.#namespace = namespace;
    this.#image = image;
    this.#directory = directory;
  }

  /** The folder of the data for processes outside of the namespace. */
  get content(): string {
    return join('/proc', String(this.#namespace.pid), 'root', this.#directory);
  }

  async attach(): Promise<void> {
    mkdirSync(this.#directory, { recursive: true });
    await this.#run(`${make} && ${mount.replace('"$2"', '"$3"')}`, this.#image, size, this.#directory);
  }

  /** The node must be down. */
  async losePower(): Promise<void> {
    const steps = `echo lost > "$2/${witness}" && ${cut} && umount "$2"`;
    await this.#run(steps, this.#image, this.#directory);
  }

  /** Whether the disk has lost what was not flushed. */
  async regainPower(): Promise<boolean> {
    await this.#run(mount, this.#image, this.#directory);
    return !existsSync(join(this.content, witness));
  }

  /** So that no power failure undoes the set-up of the store. */
  async flush(): Promise<void> {
    await this.#run('sync -f "$1"', this.#directory);
  }

  /** The same for the folder of a node that starts right now. */
  flushAtOnce(): void {
    spawnSync('sync', ['-f', this.content]);
  }

  async fill(): Promise<void> {
    this.#requireAttached();
    await this.#run(fill, this.#directory);
  }

  /** Resolves to the error of a write for lack of room. Rejects if there is none. */
  async requireFull(): Promise<string> {
    const error = await this.#run(write, this.#directory).then(() => null, messageOf);
    const why = /No space left on device/.exec(error ?? '')?.[0];
    if (why === undefined) throw new Error(`the disk is not full: ${error ?? 'a write succeeded'}`);
    return why;
  }

  /** Whether all that `fill` has taken is still taken. The node itself may have removed files meanwhile. */
  isFilled(): boolean {
    return existsSync(join(this.content, '.filler'));
  }

  async makeRoom(): Promise<void> {
    await this.#run(`rm -f "$1/.filler" && { ${write}; }`, this.#directory);
  }

  /** `writes`: how many the node can make per second. Null: no limit. */
  slowDown(writes: number | null): void {
    if (this.#group === null) throw new Error('its writes cannot be limited');
    this.#requireAttached();
    const { dev } = statSync(this.content);
    // As the kernel packs them: see makedev(3).
    this.#group.limit(`${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`, writes);
  }

  /**
   * How many milliseconds it takes to write and sync this many blocks, as the node would. It is not waited for longer than
   * `patienceMs`, because the writes of the node come first.
   */
  async timeSyncs(count: number): Promise<number> {
    const command = ['dd', 'if=/dev/zero', `of=${this.#directory}/.probe`, 'bs=512', `count=${count}`, 'oflag=dsync'];
    const [program = '', ...words] = this.#namespace.inside(this.#group?.inside(command) ?? command);
    const begun = performance.now();
    await withTimeout(patienceMs, runTool(program, words));
    return performance.now() - begun;
  }

  #requireAttached(): void {
    const [own, around] = [this.content, join(this.content, '..')].map((path) => statSync(path).dev);
    if (own === around) throw new Error('the disk is not attached: it has no power');
  }

  async #run(script: string, ...words: readonly string[]): Promise<void> {
    const [program = '', ...all] = this.#namespace.inside(['sh', '-c', script, 'disk', ...words]);
    await runTool(program, all);
  }
}
