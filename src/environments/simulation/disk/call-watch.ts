/**
 * Decides the outcome of each call that changes a node's disk. The call may proceed, fail, hang, be shortened or halt
 * the node. The supervisor asks for this decision before the call (`disk-watch.c`).
 */
import { constants } from 'node:os';
import type { SiteAliases } from '../../../core/observed/site-aliases.ts';
import type { Cancel } from '../../../core/time.ts';
import { type CallSite, type DiskCall, type ObservedCall, diskCallKinds } from '../../../core/observed/disk-calls.ts';
import type { Answerer } from '../../supervisor/supervisor-channel.ts';
import { listFrames, readStack } from './call-stack.ts';

export type Intervention =
  | { readonly kind: 'fail'; readonly error: 'ENOSPC' | 'EIO' }
  | { readonly kind: 'shorten'; readonly length: number }
  /** Never completes the sync. The node must be killed later. */
  | { readonly kind: 'hang' }
  /** Lets the call complete, and then stops all threads. `onHalt` must kill the node. */
  | { readonly kind: 'halt'; readonly onHalt: () => void };

/** Called in the middle of the node's step. Returns null to leave the call alone. */
export type CallWatcher = (call: DiskCall) => Intervention | null;

export class CallWatch {
  readonly #watchers = new Set<CallWatcher>();
  readonly #onFailure: () => void;
  readonly #onCall: ((call: ObservedCall) => void) | undefined;
  readonly #aliases: SiteAliases | undefined;
  /** The threads and asynchronous requests whose next sync fails. */
  readonly #failingSyncs = new Set<number>();
  readonly #hangingSyncs = new Set<number>();
  #onHalt: (() => void)[] = [];
  #previous = '';

  /** `onFailure` is called whenever a call fails or is shortened, and `onCall` before every call. */
  constructor(onFailure: () => void, onCall?: (call: ObservedCall) => void, aliases?: SiteAliases) {
    this.#aliases = aliases;
    this.#onCall = onCall;
    this.#onFailure = onFailure;
  }

  /** The callback that answers the supervisor before each disk call. Undefined if no calls are watched. */
  get answerer(): Answerer | undefined {
    return this.#watchers.size === 0 && this.#onCall === undefined ? undefined : (question) => this.#answer(question);
  }

  /** Adds a watcher. Watchers see each call in the order in which they were added, until one of them intervenes. */
  watch(watcher: CallWatcher): Cancel {
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }

  /**
   * Returns whether a watcher chose to fail this sync, and clears that choice. Must be called for each sync request.
   */
  failsSync(requester: number): boolean {
    return this.#failingSyncs.delete(requester);
  }

  /** Like `failsSync`, for a sync that must never complete. */
  hangsSync(requester: number): boolean {
    return this.#hangingSyncs.delete(requester);
  }

  /** Must be called when the supervisor reports that it has halted the node. */
  halted(): void {
    for (const onHalt of this.#onHalt.splice(0)) onHalt();
  }

  /** Must be called when the node starts. */
  restart(): void {
    this.#failingSyncs.clear();
    this.#hangingSyncs.clear();
    this.#onHalt = [];
    this.#previous = '';
  }

  #answer(question: Buffer): ReturnType<Answerer> {
    const [numbers = '', ...texts] = question.toString().split('\0');
    const [kind = 0, requester = 0, size = 0, start = 0, end = 0] = numbers.split(' ').map(Number);
    const [path = '', target = ''] = texts.slice(0, 2).map((text) => text.slice('./'.length));
    const call = diskCallKinds[kind] ?? 'write';
    const file = generalizePath(path);
    const site: CallSite = { call, file, ...readStack(texts[2] ?? '', this.#aliases), previous: this.#previous };
    this.#previous = `${call} ${file}`;
    const asked = { site, path, target, size, start, end };
    let intervention: Intervention | null = null;
    for (const watcher of this.#watchers) intervention ??= watcher(asked);
    const injected = intervention && { result: resultOf(intervention), frames: listFrames(texts[2] ?? '') };
    this.#onCall?.({ ...asked, systemCall: texts[3] ?? '', thread: requester, ...(injected && { injected }) });
    if (intervention === null) return { result: 0, halts: false };
    return this.#intervene(intervention, call === 'sync' ? requester : null);
  }

  #intervene(intervention: Intervention, syncRequester: number | null): ReturnType<Answerer> {
    if (intervention.kind === 'halt') {
      this.#onHalt.push(intervention.onHalt);
      return { result: 0, halts: true };
    }
    if (intervention.kind === 'hang') {
      if (syncRequester !== null) this.#hangingSyncs.add(syncRequester);
      return { result: 0, halts: false };
    }
    this.#onFailure();
    if (syncRequester !== null) this.#failingSyncs.add(syncRequester);
    const result = intervention.kind === 'shorten' ? intervention.length : -constants.errno[intervention.error];
    return { result, halts: false };
  }
}

const resultOf = (intervention: Intervention): NonNullable<ObservedCall['injected']>['result'] =>
  intervention.kind === 'fail' ? intervention.error : intervention.kind === 'shorten' ? intervention.length : 'crash';

/** Replaces sequence numbers, hashes and the random parts of temporary names by `*`. */
export const generalizePath = (path: string): string =>
  path
    .replaceAll(/\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|(?<=\btmp)\w{6,}/gi, '*')
    .replaceAll(/[a-z\d]{6,}/gi, (word) => (/\d[a-z]|^[\da-f]{8,}$/i.test(word) ? '*' : word))
    .replaceAll(/[\d*]+(?:[-_][\d*]+)*/g, '*');
