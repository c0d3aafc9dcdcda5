/**
 * The disk of a supervised server or node program: a real folder that outlives the server's incarnations. This class
 * decides how long writes and syncs take, and whether they fail. A write takes effect once its latency has elapsed.
 */
import type { SiteAliases } from '../../../core/observed/site-aliases.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Observation } from '../../../core/observed/observations.ts';
import { constants } from 'node:os';
import type { ObservedCall } from '../../../core/observed/disk-calls.ts';
import { assertSimulation } from '../../../core/errors.ts';
import type { Random } from '../../../core/random.ts';
import { type Cancel, type Duration, microseconds, milliseconds, nanoseconds } from '../../../core/time.ts';
import { redact } from '../../../core/secrets.ts';
import type { Supervisor } from '../../supervisor/supervised-process.ts';
import {
  type Answerer,
  type RequestEvent,
  type ResponseEvent,
  eventKinds,
} from '../../supervisor/supervisor-channel.ts';
import type { Timeline } from '../runtime/timeline.ts';
import {
  type DiskRequest,
  type OutsideUse,
  decodeDiskEvent,
  describeFileEvent,
  displayPath,
  encodeInodes,
} from './disk-events.ts';
import { type FolderSnapshot, restoreSnapshot, takeSnapshot } from './folder-snapshot.ts';
import { type NodePowerLoss, type PowerLossStyle, dropCache, losePower, unlockDirectories } from './power-loss.ts';
import { UnsyncedChanges } from './unsynced-changes.ts';
import { WrittenBytes } from './written-bytes.ts';
import { CallWatch, type CallWatcher } from './call-watch.ts';

export interface ServerDiskOptions {
  readonly node: string;
  /** The real path of the folder. */
  readonly folder: string;
  /** Lists the paths of the image's volumes. Set only if the folder holds such volumes. */
  readonly volumes?: (() => readonly string[]) | undefined;
  /** Whether a file outside the disk is in a volume that other services mount too. */
  readonly isShared?: ((path: string) => boolean) | undefined;
  readonly timeline: Timeline;
  /** The random stream for all latencies, and for the data that a power loss discards. */
  readonly random: Random;
  /** Queues an event for the current incarnation, and wakes it. */
  readonly send: (event: RequestEvent) => void;
  /** Called when a write has left unsynced data, and when a sync has started. */
  readonly onActivity: (kind: 'write' | 'sync') => void;
  readonly onCall?: ((call: ObservedCall) => void) | undefined;
  readonly siteAliases?: SiteAliases | undefined;
  /** Default: ext4. */
  readonly fileSystem?: 'posix' | undefined;
}

export interface SavedDisk {
  readonly snapshot: FolderSnapshot;
  readonly maxInodeNumber: number;
}

export type TimedCall = 'write' | 'sync';

type Range = readonly [min: Duration, max: Duration];

/**
 * The latency of a quick write. The supervisor applies this latency itself, which saves a round trip to the harness.
 */
const quickWriteTime: Range = [microseconds(20), microseconds(60)];
const slowWriteTime: Range = [microseconds(100), milliseconds(2)];
export const syncTime: Range = [microseconds(200), milliseconds(4)];
/**
 * The latency of a sync that has nothing to write. It is short because PostgreSQL syncs a thousand such files after a
 * crash.
 */
const cleanSyncTime: Range = [microseconds(20), microseconds(200)];
/** The choices for the maximum number of quick writes between two slow writes. Each disk picks one value at random. */
const quickRuns = [1000, 100, 100, 6, 0];

const { ENOSPC, EIO } = constants.errno;

interface DiskUse {
  hadFault: boolean;
  wasWritten: boolean;
  wasSynced: boolean;
  /** A file outside the disk: the last one that the server synced, or the first one written if none was synced. */
  outsidePath: string | null;
  /** A file in a shared volume that the server has written or synced. */
  sharedPath: string | null;
  /** The writes that followed `startServing`. A mapped file counts as written. */
  readonly workload: { wasWritten: boolean; outsidePath: string | null };
}

export class ServerDisk {
  readonly use: DiskUse = {
    hadFault: false,
    wasWritten: false,
    wasSynced: false,
    outsidePath: null,
    sharedPath: null,
    workload: { wasWritten: false, outsidePath: null },
  };
  /** When the latest incarnation started, and when the server last wrote to a file. */
  readonly times: { startedAt: number; wroteAt: number } = { startedAt: -Infinity, wroteAt: -Infinity };
  readonly #written: WrittenBytes;
  readonly #options: ServerDiskOptions;
  readonly #changes: UnsyncedChanges;
  readonly #calls: CallWatch;
  readonly #maxQuickWrites: number;
  readonly #quickWriteTime: Duration;
  /** The timers of the current incarnation's requests. */
  readonly #pending = new Set<Cancel>();
  readonly #delays = new Set<{ readonly sync: Duration }>();
  /** The active faults that make writes or syncs fail, each represented by its `onFailure` callback. */
  readonly #failures = { write: new Set<() => void>(), sync: new Set<() => void>() };
  readonly #writeWatchers = new Set<() => void>();
  /** The path of the first mapped file whose writes the supervisor could not track. */
  #untrackedPath: string | null = null;
  #hasMappings = false;
  /** The first observation of each kind. */
  readonly #observed = new Map<Observation['kind'], Observation>();
  readonly #dropped: string[] = [];
  /**
   * The state of the server's current incarnation. It is `launched` until its first disk event, and then `running`
   * until it is detached from the disk. If the launch fails, it never reaches `running`.
   */
  #incarnation: 'launched' | 'running' | 'down' = 'down';
  #hasFailed = false;
  #isServing = false;
  #maxInodeNumber = 0;

  constructor(options: ServerDiskOptions) {
    this.#options = options;
    this.#changes = new UnsyncedChanges(options.fileSystem === 'posix' ? options.folder : undefined);
    this.#written = new WrittenBytes(options.folder);
    this.#maxQuickWrites = options.random.pick(quickRuns);
    this.#quickWriteTime = this.#draw(quickWriteTime);
    this.#calls = new CallWatch(
      () => {
        this.#hasFailed = true;
      },
      options.onCall,
      options.siteAliases,
    );
  }

  /** The callback that answers the supervisor before each disk call. Undefined if no calls are watched. */
  get answerer(): Answerer | undefined {
    return this.#calls.answerer;
  }

  /** Whether a call of the latest incarnation has failed because of a fault. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** The time that faults add to each sync. */
  get slowness(): number {
    return Math.max(0, ...[...this.#delays].map(({ sync }) => sync));
  }

  /** Returns the events to send to the supervisor of a new incarnation, so that it tracks changes to the folder. */
  attach(): readonly RequestEvent[] {
    this.#assertDown('starting an incarnation');
    this.#incarnation = 'launched';
    this.times.startedAt = this.#options.timeline.now();
    // Drop the blocks that a failed sync left unwritten. Exiting is the correct reaction to a failed sync, so the new
    // incarnation must not read those blocks from the cache and mistake them for durable data.
    this.#dropCache();
    this.#hasFailed = false;
    this.#isServing = false;
    this.#calls.restart();
    const data = encodeInodes(this.#changes.files.values());
    return [this.#grantWrites(0, this.#spaceError), { kind: eventKinds.inodes, number: this.#maxInodeNumber, data }];
  }

  /** Attributes the further writes of this incarnation to the workload, and not to its startup. */
  startServing(): void {
    this.#isServing = true;
  }

  /** Handles an event of the kind `disk`. */
  handle(encoded: ResponseEvent): void {
    const { node, timeline, onActivity } = this.#options;
    const event = decodeDiskEvent(encoded);
    if (this.#incarnation === 'launched') this.#incarnation = 'running';
    if (event.kind === 'halt') return this.#calls.halted();
    if (event.kind === 'no-space') return this.#reportFailure('write');
    if ('thread' in event) return this.#serve(event);
    if (event.kind === 'outside') return this.#recordOutside(event);
    if (event.kind === 'inode') {
      this.#maxInodeNumber = Math.max(this.#maxInodeNumber, event.number);
      return this.#changes.updateStatus(event);
    }
    if (event.kind !== 'close') timeline.trace(node, 'file', describeFileEvent(event), () => this.#written.read(event));
    if (event.kind === 'write' || event.kind === 'map') this.use.wasWritten = true;
    if ((event.kind === 'write' && this.#isServing) || event.kind === 'map') this.use.workload.wasWritten = true;
    if (event.kind === 'write') this.times.wroteAt = timeline.now();
    if (event.kind === 'map') this.#hasMappings = true;
    if (event.kind === 'map' && !event.isTracked) this.#untrackedPath ??= event.path;
    if (!this.#changes.record(event, timeline.now()) || 'age' in event) return;
    for (const watcher of this.#writeWatchers) watcher();
    onActivity('write');
  }

  /** Kills an incarnation, and records its last writes to mapped files. Unsynced data stays unsynced. */
  detach(supervisor: Supervisor): void {
    if (this.#hasMappings)
      for (const event of supervisor.kill()) if (event.kind === eventKinds.disk) this.handle(event);
    supervisor.stop();
    for (const cancel of this.#pending) cancel();
    this.#pending.clear();
    this.#incarnation = 'down';
  }

  /** Makes everything durable that has been written so far. */
  flush(): void {
    this.#changes.flush();
  }

  /** Like `flush`, but with `--file-system posix` a name stays unsynced until its directory is synced. */
  settle(): void {
    this.#changes.settle();
  }

  /** Copies the files, with their virtual inode numbers and timestamps. The server must be down. */
  save(): SavedDisk {
    const snapshot = takeSnapshot(this.#options.folder, (inode) => this.#changes.files.get(inode)?.status ?? null);
    return { snapshot, maxInodeNumber: this.#maxInodeNumber };
  }

  /** Replaces the files before the server's first start. They count as synced. */
  restore({ snapshot, maxInodeNumber }: SavedDisk): void {
    this.#assertDown('restoring the files');
    restoreSnapshot(snapshot, this.#options.folder, (inode, status) => this.#changes.updateStatus({ inode, status }));
    this.#maxInodeNumber = maxInodeNumber;
  }

  /**
   * Reports the files whose changes the simulated disk could not track: at most one file outside the disk, one in a
   * shared volume, and one memory-mapped file.
   */
  finalObservations(): readonly Observation[] {
    const { outsidePath } = this.use.workload;
    const { hadFault, sharedPath } = this.use;
    const { node } = this.#options;
    const isNew = hadFault && outsidePath !== null && !this.#observed.has('outside-file');
    return [
      ...(isNew ? [this.#outsideFile(outsidePath, false)] : []),
      ...(hadFault && sharedPath !== null ? [{ kind: 'shared-file', node, path: redact(sharedPath) } as const] : []),
      ...this.#observed.values(),
    ];
  }

  /** Discards unsynced changes. The server must be down. */
  losePower(style: PowerLossStyle): NodePowerLoss {
    const { node, folder, timeline, random } = this.#options;
    this.#assertDown('a power loss');
    this.use.hadFault = true;
    this.#changes.age(timeline.now());
    if (this.#options.volumes !== undefined) unlockDirectories(folder);
    const dropped = this.dropCache();
    const loss = losePower(folder, this.#changes, random, style);
    timeline.trace(node, 'power', JSON.stringify(loss));
    if (this.#untrackedPath !== null)
      this.#observe({ kind: 'untracked-file', path: redact(displayPath(this.#untrackedPath)) });
    return { node, dropped, ...loss };
  }

  /**
   * Discards the blocks that were never written because a sync failed. Returns a description of the blocks lost since
   * the last `dropCache`, or null. If a disk call has failed, stop the server before calling this method.
   */
  dropCache(): string | null {
    this.#dropCache();
    const losses = this.#dropped.splice(0).join(' and ');
    return losses === '' ? null : `${this.#options.node} lost ${losses} that a failed sync had not written`;
  }

  #dropCache(): void {
    if (!this.#hasFailed) return;
    this.#assertDown('dropping the page cache');
    const { folder, volumes } = this.#options;
    if (volumes !== undefined) unlockDirectories(folder);
    this.#dropped.push(...dropCache(folder, this.#changes));
  }

  /** Adds `sync` to the latency of every sync that starts from now on. */
  slowDown(sync: Duration): Cancel {
    this.use.hadFault = true;
    const delay = { sync };
    this.#delays.add(delay);
    return () => void this.#delays.delete(delay);
  }

  /**
   * Makes one kind of call fail:
   * - `write`: a write fails with ENOSPC if it needs new space.
   * - `sync`: a sync fails with EIO.
   *
   * Calls `onFailure` after each of the server's failed calls, possibly during the server's step.
   */
  fail(call: TimedCall, onFailure: () => void): Cancel {
    this.use.hadFault = true;
    this.#failures[call].add(onFailure);
    const announce = (): void => this.#options.send(answer(0, `${this.#spaceError}`));
    if (call === 'write') announce();
    return () => {
      if (this.#failures[call].delete(onFailure) && call === 'write') announce();
    };
  }

  isFailing(call: TimedCall): boolean {
    return this.#failures[call].size > 0;
  }

  /** Lets a fault intervene in the server's calls. */
  watchCalls(watcher: CallWatcher): Cancel {
    this.use.hadFault = true;
    return this.#calls.watch(watcher);
  }

  /** Calls `watcher` during the server's step, whenever a write has left unsynced data. */
  watchWrites(watcher: () => void): Cancel {
    this.#writeWatchers.add(watcher);
    return () => void this.#writeWatchers.delete(watcher);
  }

  /**
   * Simulates a write or a sync that touches no file. It takes as long as a real call, and fails whenever a real call
   * that needs disk space would fail.
   */
  probe(call: TimedCall, done: (hasFailed: boolean) => void): void {
    this.#perform(call, false, done);
  }

  get #spaceError(): number {
    return this.isFailing('write') ? ENOSPC : 0;
  }

  /**
   * Asserts that the server is down and the disk is idle, before `action` changes the files. A running server would
   * otherwise see its files change in a way that no real disk can cause.
   */
  #assertDown(action: string): void {
    const { node } = this.#options;
    const { size } = this.#pending;
    assertSimulation(
      this.#incarnation !== 'running',
      () => `${action} requires that ${node} is down, but it is running`,
    );
    assertSimulation(size === 0, () => `${action} requires an idle disk, but ${node} has ${size} pending requests`);
  }

  #reportFailure(call: TimedCall): void {
    this.#hasFailed = true;
    for (const onFailure of this.#failures[call]) onFailure();
  }

  #observe(observation: Observation): void {
    if (!this.#observed.has(observation.kind)) this.#observed.set(observation.kind, observation);
  }

  #recordOutside({ path, isSync }: OutsideUse): void {
    if (this.#options.isShared?.(path) === true) return void (this.use.sharedPath = path);
    if (isSync || this.use.outsidePath === null) this.use.outsidePath = path;
    if (this.#isServing) this.use.workload.outsidePath ??= path;
    if (isSync) this.#observe(this.#outsideFile(path, true));
  }

  #outsideFile(path: string, wasSynced: boolean): Observation {
    const { node, volumes } = this.#options;
    return { kind: 'outside-file', node, path: redact(path), wasSynced, volumes: volumes?.() ?? null };
  }

  #perform(call: TimedCall, isClean: boolean, done: (hasFailed: boolean) => void): Cancel {
    const time =
      call === 'write' ? this.#draw(slowWriteTime) : this.#draw(isClean ? cleanSyncTime : syncTime) + this.slowness;
    return this.#options.timeline.after(nanoseconds(time), () => done(this.isFailing(call)));
  }

  #serve({ kind, thread, inode, descriptor }: DiskRequest): void {
    const { send, onActivity } = this.#options;
    const call = kind === 'write-request' ? 'write' : 'sync';
    if (call === 'sync' && inode !== 0n) this.use.wasSynced = true;
    if (call === 'sync' && this.#calls.hangsSync(thread)) return;
    const finishSync = call === 'sync' ? this.#changes.startSync(inode, descriptor) : null;
    const mustFail = call === 'sync' && this.#calls.failsSync(thread);
    const cancel = this.#perform(call, this.#changes.isClean(inode), (isFailing) => {
      this.#pending.delete(cancel);
      // Always grant a write, even if the disk is full. The supervisor fails the write itself if necessary, because
      // only the supervisor knows whether the write needs new space.
      if (call === 'write') return send(this.#grantWrites(thread, 0));
      const hasFailed = isFailing || mustFail;
      send(answer(thread, `${hasFailed ? EIO : 0}`));
      // First make old writes durable. The kernel would already have written them back, so a failed sync cannot lose
      // them.
      if (hasFailed) this.#changes.age(this.#options.timeline.now());
      finishSync?.(hasFailed);
      if (hasFailed) this.#reportFailure(call);
    });
    this.#pending.add(cancel);
    if (call === 'sync') onActivity('sync');
  }

  /**
   * Builds the answer to a thread's request. The answer also tells the supervisor how many further writes it may
   * perform without asking.
   */
  #grantWrites(thread: number, error: number): RequestEvent {
    const count = this.#maxQuickWrites === 0 ? 0 : this.#options.random.below(this.#maxQuickWrites + 1);
    return answer(thread, `${error} ${count} ${this.#quickWriteTime}`);
  }

  #draw([min, max]: Range): Duration {
    return nanoseconds(min + this.#options.random.below(max - min + 1));
  }
}

/**
 * Returns an observation if the store seems to keep its data outside its volumes. In that case, the disk faults never
 * touched the data, and so tested nothing.
 */
export function findUnusedVolumes(disks: readonly ServerDisk[]): readonly Observation[] {
  const kind = 'unused-volumes' as const;
  const uses = disks.map(({ use }) => use);
  if (!uses.some(({ hadFault }) => hadFault)) return [];
  const isSynced = uses.some(({ wasWritten, wasSynced }) => wasWritten && wasSynced);
  const writes = isSynced ? uses.map(({ workload }) => workload) : uses;
  const isWritten = writes.some(({ wasWritten }) => wasWritten);
  if (isSynced && isWritten) return [];
  const [path] = writes.flatMap(({ outsidePath }) => outsidePath ?? []);
  const [shared] = uses.flatMap(({ sharedPath }) => sharedPath ?? []);
  if (path !== undefined) return [{ kind, use: isSynced ? 'startup-only' : 'unsynced', path: redact(path) }];
  if (shared !== undefined) return [{ kind, use: 'shared', path: redact(shared) }];
  return isSynced || isWritten ? [] : [{ kind, use: 'unwritten' }];
}

const answer = (thread: number, data: string): RequestEvent => ({ kind: eventKinds.disk, number: thread, data });

/** The disks of servers or node programs. */
export interface NodeDisks {
  disk(node: NodeId): ServerDisk;
  /** Must be called before a node is killed to simulate a power loss. */
  powerOff?(node: NodeId): void;
}
