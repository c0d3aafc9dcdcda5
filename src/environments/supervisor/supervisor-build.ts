/** Compiles the supervisor on first use, and caches the executable by the content of its sources. */
import { spawnSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import {
  closeSync,
  constants,
  fsyncSync,
  openSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import which from 'which';
import { UnsupportedError, ignoreErrors } from '../../core/errors.ts';
import type { MachineLimitation } from '../environment.ts';
import { cacheFolders, isOwnFolder } from '../os/cache-folders.ts';
import { canAccess } from '../os/file-access.ts';

/**
 * The folder of the C sources. They are not copied to `dist`, so the path points into `src` even when this module runs
 * from `dist`.
 */
const sourceFolder = fileURLToPath(new URL('./native', import.meta.url)).replace(
  /\/dist(\/src\/environments\/supervisor\/native)$/,
  '$1',
);

/** Warnings are errors only in tests, because a future compiler may add new ones. */
const baseFlags = ['-std=gnu11', '-O2', '-D_GNU_SOURCE', '-Wall', '-Wextra'];

export class SupervisorUnavailable extends UnsupportedError {
  readonly limitation: MachineLimitation;

  constructor(cause: string, fix?: string) {
    super(
      `The simulation cannot run a program on this machine, because ${cause}.${fix === undefined ? '' : ` ${fix}.`}`,
    );
    this.limitation = { cause, fix };
  }
}

const installCompiler =
  'Install gcc and the C library headers, on Debian or Ubuntu with: sudo apt-get install gcc libc6-dev';

const noCompiler = (): SupervisorUnavailable =>
  new SupervisorUnavailable('the supervisor needs a C compiler, and `cc` could not be started', installCompiler);

export const isSupportedPlatform = (): boolean =>
  process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch);

/** Returns the path of the executable. Several threads and processes may call this at once. */
export function buildSupervisor(extraFlags: readonly string[] = []): string {
  const platform = process.platform === 'darwin' ? 'macOS' : process.platform;
  if (!isSupportedPlatform())
    throw new SupervisorUnavailable(
      `the supervisor needs Linux on x86-64 or arm64, and this is ${platform} on ${process.arch}`,
    );
  const flags = [...baseFlags, ...extraFlags];
  const names = readdirSync(sourceFolder, { recursive: true, encoding: 'utf8' }).filter((name) => /\.[ch]$/.test(name));
  const hash = createHash('sha256').update([process.arch, ...flags].join(' '));
  for (const name of names.toSorted()) hash.update(`\0${name}\0`).update(readFileSync(join(sourceFolder, name)));
  const name = `supervisor-${hash.digest('hex').slice(0, 16)}`;

  const folders = cacheFolders();
  for (const folder of folders) {
    if (!isOwnFolder(folder)) continue;
    const path = join(folder, name);
    if (!isCached(path) && canAccess(folder, constants.W_OK))
      compileOnce([...flags, ...names.filter((source) => source.endsWith('.c'))], path);
    if (canAccess(path, constants.X_OK)) return path;
  }
  throw new SupervisorUnavailable(
    `harness cannot keep an executable in ${folders.join(' or ')}`,
    'Set XDG_CACHE_HOME to a folder of your own that has free space and allows executables',
  );
}

const isCached = (path: string): boolean => (statSync(path, { throwIfNoEntry: false })?.size ?? 0) > 0;

/**
 * How long to wait while another process compiles the supervisor. The wait is limited because that process may be
 * suspended.
 */
const lockTimeoutMs = 180_000;

/**
 * Compiles the supervisor, or waits for another thread or process that is already compiling it. The `flock` command
 * locks a file that this process has open, so the lock remains after that command exits, and the kernel releases it if
 * this process is killed. If locking fails, each process compiles for itself, which only costs time.
 */
function compileOnce(args: readonly string[], path: string): void {
  if (which.sync('cc', { nothrow: true }) === null) throw noCompiler();
  const lock = ignoreErrors(() => openSync(`${path}.lock`, 'w'));
  try {
    const isHeldElsewhere = lock !== null && spawnSync('flock', ['-n', '0'], { stdio: [lock] }).status === 1;
    if (isHeldElsewhere) {
      process.stderr.write("Waiting for another command to compile the simulation's supervisor.\n");
      spawnSync('flock', ['0'], { stdio: [lock], timeout: lockTimeoutMs });
    }
    if (isCached(path)) return;
    process.stderr.write("Compiling the simulation's supervisor. This is done once, and takes about 10 s.\n");
    compile(args, path);
  } finally {
    if (lock !== null) closeSync(lock);
    if (isCached(path)) rmSync(`${path}.lock`, { force: true });
  }
}

/**
 * Compiles to a unique name, and then syncs and renames the file, so that a partly written executable is never visible.
 * Creates nothing if the disk is full.
 */
function compile(args: readonly string[], path: string): void {
  const partial = `${path}.${randomUUID()}`;
  try {
    const { error, status, stderr } = spawnSync('cc', [...args, '-o', partial], {
      cwd: sourceFolder,
      encoding: 'utf8',
      env: { ...process.env, LC_ALL: 'C' },
    });
    if (error !== undefined) throw noCompiler();
    if (status !== 0) {
      if (/No space left on device|Disk quota exceeded/.test(stderr)) return;
      const lines = stderr.trim().split('\n');
      const problem = lines.find((line) => line.includes('error')) ?? lines[0];
      throw new SupervisorUnavailable(`\`cc\` could not compile the supervisor (${problem})`, installCompiler);
    }
    const file = openSync(partial, 'r');
    fsyncSync(file);
    closeSync(file);
    renameSync(partial, path);
  } finally {
    rmSync(partial, { force: true });
  }
}
