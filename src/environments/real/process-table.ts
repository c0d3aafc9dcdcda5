/**
 * Reads the operating system's process table, from /proc on Linux and through `ps` elsewhere. A process is identified
 * by its pid and its start time, because pids are reused. If the lookup fails, the process's state is unknown. The
 * harness kills only processes that are known to be alive, and cleans up only after processes that are known to be
 * dead.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, readdirSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { ignoreErrors } from '../../core/errors.ts';
import { readProcStat } from '../os/proc-stat.ts';

export interface ProcessIdentity {
  readonly pid: number;
  /** The start time of the process, as an opaque value. It distinguishes processes that had the same pid. */
  readonly startedAt: string;
}

/** The scope in which a pid is valid: one pid namespace during one boot of one machine. */
export interface PidScope {
  readonly machine: string;
  readonly boot: string;
  readonly namespace: string;
}

export type Liveness = 'alive' | 'dead' | 'unknown';

/**
 * Placeholder for a start time, boot id or pid namespace that could not be read. Comparisons treat it as different from
 * every value, including itself.
 */
const unknown = 'unknown';

const isLinux = process.platform === 'linux';
/**
 * Use /proc only if it belongs to our pid namespace. If it was mounted for another namespace, its pids refer to other
 * processes.
 */
const hasProc = isLinux && linkTarget('/proc/self') === String(process.pid);

/** Returns the identity of a process, or null if it does not exist or is a zombie. */
export function identify(pid: number): ProcessIdentity | null {
  const stat = hasProc ? readStat(String(pid)) : isLinux ? null : readPs(pid);
  if (stat === null) return mayExist(pid) ? { pid, startedAt: unknown } : null;
  return 'ZX'.includes(stat.state) ? null : { pid, startedAt: stat.startedAt };
}

/**
 * Returns false only if signaling the pid fails with ESRCH. No other evidence proves that a process is gone: /proc may
 * hide other users' processes, and `ps` may fail.
 */
function mayExist(pid: number): boolean {
  try {
    return pid > 0 && process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

export const ownIdentity = (): ProcessIdentity => identify(process.pid) ?? { pid: process.pid, startedAt: unknown };

/** Checks whether a process in the current pid scope is still running. */
export function checkLiveness({ pid, startedAt }: ProcessIdentity): Liveness {
  const now = identify(pid);
  if (now === null) return 'dead';
  if (now.startedAt === unknown || startedAt === unknown) return 'unknown';
  return now.startedAt === startedAt ? 'alive' : 'dead';
}

/** True only if the process is known to be alive. Not the opposite of `isDead`. */
export const isAlive = (identity: ProcessIdentity): boolean => checkLiveness(identity) === 'alive';

/** True only if the process is known to be dead. */
export const isDead = (identity: ProcessIdentity): boolean => checkLiveness(identity) === 'dead';

/**
 * Returns all descendants of a process, including those in other process groups. Returns none for a process that has
 * exited or failed to spawn. A process that failed to spawn has pid 0, and every process would otherwise count as its
 * descendant.
 */
export function findDescendants({ pid, startedAt }: ProcessIdentity): readonly ProcessIdentity[] {
  if (pid <= 1 || !isAlive({ pid, startedAt })) return [];
  const parents = hasProc ? parentsByProc() : parentsByPs();
  const found = new Set([pid]);
  // Make one pass per generation, because a child may be listed before its parent.
  for (let before = 0; before !== found.size;) {
    before = found.size;
    for (const [child, parent] of parents) if (found.has(parent)) found.add(child);
  }
  found.delete(pid);
  return [...found].flatMap((one) => identify(one) ?? []);
}

function parentsByProc(): readonly (readonly [pid: number, parent: number])[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.flatMap((pid) => {
    const stat = readStat(pid);
    return stat === null ? [] : [[Number(pid), stat.parent] as const];
  });
}

const parentsByPs = (): readonly (readonly [pid: number, parent: number])[] =>
  (runQuery('ps', ['-axo', 'pid=,ppid=']) ?? '').split('\n').map((line) => {
    const [pid = 0, parent = 0] = line.trim().split(/\s+/).map(Number);
    return [pid, parent] as const;
  });

/** Returns the number of threads if all of them are stopped, and 0 if any is running or the process is gone. */
export function stoppedThreads(pid: number): number {
  if (!hasProc) return readPs(pid)?.state === 'T' ? 1 : 0;
  const threads = ignoreErrors(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  const stopped = threads.every((thread) => readStat(`${pid}/task/${thread}`)?.state === 'T');
  return stopped ? threads.length : 0;
}

/**
 * Sends SIGKILL to the process and, if it is a group leader, to its group. Returns false unless the process was known
 * to be alive.
 */
export function killProcess(identity: ProcessIdentity): boolean {
  if (!isAlive(identity)) return false;
  const hadGroup = kill(-identity.pid);
  return kill(identity.pid) || hadGroup;
}

function kill(pid: number): boolean {
  return ignoreErrors(() => process.kill(pid, 'SIGKILL')) ?? false;
}

export function pidScope(): PidScope {
  const machine = machineId(['/etc/machine-id', '/var/lib/dbus/machine-id']) ?? hostname();
  if (isLinux)
    return {
      machine,
      boot: firstLine('/proc/sys/kernel/random/boot_id') || unknown,
      namespace: linkTarget('/proc/self/ns/pid') ?? unknown,
    };
  return {
    // Version 0.1.0 identified processes differently: by kern.boottime, and by start times in the local time zone. The
    // platform suffix makes each version treat the other's runs as belonging to another machine, so that neither
    // mistakes them for dead runs.
    machine: `${machine} (${process.platform})`,
    // Unlike kern.boottime, the boot session's UUID does not change when the clock is corrected.
    boot: runQuery('sysctl', ['-n', 'kern.bootsessionuuid']) || unknown,
    namespace: 'only',
  };
}

/**
 * Compares two pid scopes. Returns `same` if pids from `there` are valid in `here`, and `rebooted` if `there` is
 * another boot of this machine.
 */
export function compareScopes(there: PidScope, here: PidScope): 'same' | 'rebooted' | 'unknown' {
  if (there.machine !== here.machine || there.boot === unknown || here.boot === unknown) return 'unknown';
  if (there.boot !== here.boot) return 'rebooted';
  return there.namespace === here.namespace && here.namespace !== unknown ? 'same' : 'unknown';
}

/**
 * Returns the machine id from the first of the files that contains one (see machine-id(5)). In container images and on
 * machines that have not booted yet, the file is missing, is empty or contains `uninitialized`.
 */
export const machineId = (files: readonly string[]): string | null =>
  files.map((file) => firstLine(file)?.trim() ?? '').find((id) => /^[0-9a-f]{32}$/i.test(id)) ?? null;

interface Stat {
  readonly state: string;
  readonly startedAt: string;
  /** The parent's pid. It is available only if the table is read from /proc. */
  readonly parent: number;
}

function readStat(name: string): Stat | null {
  const fields = readProcStat(name) ?? [];
  const state = fields[0];
  const startedAt = fields[19];
  return state && startedAt ? { state, startedAt, parent: Number(fields[1]) } : null;
}

function readPs(pid: number): Stat | null {
  const line = runQuery('ps', ['-o', 'state=,lstart=', '-p', String(pid)]) ?? '';
  const [, state, startedAt] = /^(\S)\S*\s+(.+ \d{4})$/.exec(line) ?? [];
  return state && startedAt ? { state, startedAt, parent: 0 } : null;
}

/**
 * Runs a program and returns its output, or null if it fails. Uses `spawnSync`, because the janitor would spend more
 * time loading a process library than doing its work.
 */
function runQuery(program: string, args: readonly string[]): string | null {
  // Fix the locale and time zone, so that `ps` prints the same start time for every caller. Extend the PATH, because
  // under cron it does not include sysctl.
  const env = { ...process.env, PATH: `${process.env['PATH'] ?? '/usr/bin'}:/bin:/usr/sbin`, LC_ALL: 'C', TZ: 'UTC0' };
  const { status, stdout } = spawnSync(program, args, { encoding: 'utf8', env, timeout: 10_000 });
  return status === 0 ? stdout.trim() : null;
}

function firstLine(path: string): string | null {
  return ignoreErrors(() => readFileSync(path, 'utf8').split('\n')[0] as string);
}

function linkTarget(path: string): string | null {
  return ignoreErrors(() => readlinkSync(path));
}
