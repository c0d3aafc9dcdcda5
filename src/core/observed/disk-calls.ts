/**
 * The system calls with which a supervised node changes its disk, and the faults at such a call. The effects follow
 * SQLite's I/O error tests and ALICE (Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014).
 */
import { type Duration, seconds } from '../time.ts';

/** `create` also stands for new directories and links, and `truncate` for opening a file with O_TRUNC. */
export const diskCallKinds = ['write', 'sync', 'create', 'truncate', 'allocate', 'rename', 'remove'] as const;

/** A place in a program that changes the disk. */
export interface CallSite {
  readonly call: (typeof diskCallKinds)[number];
  /** The path on the node's disk, with `*` for the parts that vary. */
  readonly file: string;
  /** A hash of the return addresses. */
  readonly stack: string;
  /** A hash of the binaries on the stack. Stacks are comparable only if it is equal. */
  readonly code: string;
  /** The program's functions, innermost first. Empty without symbols, and for interpreters. */
  readonly functions: readonly string[];
  /**
   * The values of `stack` and `code` as an earlier release computed them. They let a fault script saved by that release
   * find this call site. See `SiteAliases`.
   */
  readonly alias?: Pick<CallSite, 'stack' | 'code'>;
  /** The node's previous call, such as `sync wal/*.log`. It tells callers apart that the stack does not. */
  readonly previous: string;
}

export interface DiskCall {
  readonly site: CallSite;
  readonly path: string;
  /** The new path of a rename. Otherwise empty. */
  readonly target: string;
  /** The size of the file before the call, with reserved space. For a removal or a rename, the number of bytes that it frees. */
  readonly size: number;
  /** The range of a write. `end` is also the size that a truncation or an allocation requests. */
  readonly start: number;
  readonly end: number;
}

/** A disk call as an observer of the run sees it. */
export interface ObservedCall extends DiskCall {
  /**
   * The name of the system call, such as `pwrite64`. Empty for a call such as `msync`, whose arguments include neither
   * the file's path nor its descriptor.
   */
  readonly systemCall: string;
  /** The id of the thread, which is unique within an incarnation. */
  readonly thread: number;
  /**
   * The fault that was injected into this call, if any. `result` is the error, `crash`, or the number of bytes that a
   * short write wrote. `frames` is the call's stack, innermost frame first.
   */
  readonly injected?: { readonly result: 'ENOSPC' | 'EIO' | 'crash' | number; readonly frames: readonly string[] };
}

/**
 * - `kill`, `power` and `power-data` crash the node right after the call. A kill keeps all unsynced changes, `power`
 *   loses them all, and `power-data` loses the data but keeps the changes to names and sizes.
 * - `power-torn` is a power loss that keeps only a part of the write.
 * - `power-hung` lets a sync hang for `hangTime` while the node's other threads go on, and then cuts the power.
 * - `enospc` and `eio` fail the call, which then has no effect.
 * - `short` cuts a write at a block boundary, as a disk does when it fills up.
 */
export const callEffects = [
  'kill',
  'power',
  'power-data',
  'power-torn',
  'power-hung',
  'enospc',
  'eio',
  'short',
] as const;

export type CallEffect = (typeof callEffects)[number];

/** Long enough for the node to replicate what it has written, but not synced. */
export const hangTime: Duration = seconds(2);

/** The models of a simulated disk. See environments/simulation/disk/unsynced-changes.ts. */
export const fileSystems = ['ext4', 'posix'] as const;

export type FileSystem = (typeof fileSystems)[number];

export interface CallProblem {
  readonly type: 'call';
  /** Default: any site. */
  readonly site?: CallSite;
  /**
   * Selects the call, counting from 1 at the injection: the nth call of the site or, without a site, the first call of the
   * nth different site. Only calls to which the effect applies are counted.
   */
  readonly occurrence: number;
  /** Whether only renames and removals are counted. */
  readonly changesNames?: true;
  readonly effect: CallEffect;
  /** Whether later calls on the same file fail too, until the fault is healed. */
  readonly persists?: true;
  /**
   * For the effect `short`: whether the program's attempt to write the remaining bytes fails with ENOSPC. Later writes
   * succeed, as when a full disk gets space again.
   */
  readonly failsRetry?: true;
  /** Whether calls are counted from the first start of the node, which precedes the injection. */
  readonly atStart?: true;
}

export const blockBytes = 4096;

export const isCrashEffect = (effect: CallEffect): boolean => effect === 'kill' || effect.startsWith('power');

/** Returns a text that is equal for the calls of one site. */
export const identifySite = ({ call, file, stack }: CallSite): string => `${call} ${file} ${stack}`;

/** Whether a call belongs to a recorded site. In another build, the function names or else the previous call decide. */
export function isAtSite(site: CallSite, recorded: CallSite): boolean {
  if (site.call !== recorded.call || site.file !== recorded.file) return false;
  if (site.code === recorded.code) return site.stack === recorded.stack;
  if (site.alias?.code === recorded.code) return site.alias.stack === recorded.stack;
  const hasSymbols = site.functions.length > 0 && recorded.functions.length > 0;
  return hasSymbols ? site.functions.join() === recorded.functions.join() : site.previous === recorded.previous;
}

/** Returns the first block boundary of a write at which a full disk can cut it. It may be the write's end or beyond. */
export const firstCut = ({ start, size }: DiskCall): number =>
  Math.ceil(Math.max(start + 1, size) / blockBytes) * blockBytes;

/** Whether ext4 can have this effect on the call. Only a call that makes the file longer can run out of space. */
export function canAffect(effect: CallEffect, call: DiskCall): boolean {
  const kind = call.site.call;
  // A sync changes nothing that a kill could expose.
  if (effect === 'kill') return kind !== 'sync';
  if (effect === 'power-hung') return kind === 'sync';
  if (effect === 'power-torn') return kind === 'write' && firstCut({ ...call, size: 0 }) < call.end;
  if (effect === 'short') return kind === 'write' && firstCut(call) < call.end;
  if (effect !== 'enospc') return true;
  return kind === 'create' || ((kind === 'write' || kind === 'allocate') && call.end > call.size);
}

const callNouns: { readonly [Kind in CallSite['call']]: string } = {
  write: 'write to',
  sync: 'sync of',
  create: 'creation of',
  truncate: 'truncation of',
  allocate: 'allocation for',
  rename: 'rename of',
  remove: 'removal of',
};

/** Returns a phrase such as ``write to `1.cpd` ``. */
export const nameCall = ({ call }: CallSite, path: string, target = ''): string =>
  `${callNouns[call]} ${path === '' ? 'the data folder' : `\`${path}\``}${target === '' ? '' : ` to \`${target}\``}`;

const maxNamedFunctions = 3;

/** Returns a phrase such as ``, in `Append` < `makeupDiff` ``, or nothing if the site has no functions. */
export const nameFunctions = ({ functions }: CallSite): string =>
  functions.length === 0 ? '' : `, in \`${functions.slice(0, maxNamedFunctions).join('` < `')}\``;

const effectNames: { readonly [Effect in CallEffect]: string } = {
  kill: 'kill after',
  power: 'power loss after',
  'power-data': 'power loss that keeps only the names, after',
  'power-torn': 'power loss that tears',
  'power-hung': 'power loss after a hang of',
  enospc: 'ENOSPC on',
  eio: 'EIO on',
  short: 'partial completion of',
};

/** Returns a noun phrase such as ``ENOSPC on the write to `*.cpd`, in `makeupDiff` ``. */
export function describeCallProblem({
  site,
  changesNames,
  effect,
  persists,
  failsRetry,
  atStart,
}: CallProblem): string {
  const anyCall = changesNames === true ? 'a rename or removal' : 'a disk call';
  const call = site === undefined ? anyCall : `the ${nameCall(site, site.file)}`;
  const when = `${failsRetry === true ? ' with ENOSPC for the rest' : ''}${atStart === true ? ' at the first start' : ''}`;
  return `${persists === true ? 'persistent ' : ''}${effectNames[effect]} ${call}${when}${site === undefined ? '' : nameFunctions(site)}`;
}
