/** Makes the calls of the workload `commands`, and keeps the state that the next round needs. */
import { namesObject } from '../../src/core/command-syntax.ts';
import { noKey } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import {
  type CommandResult,
  type DumpRequest,
  type FileSummary,
  type QuietPoint,
  describeCommands,
  isFileCommand,
  isRejected,
  readDump,
  runCommand,
} from '../../src/core/store-commands.ts';
import { type Duration, inSeconds, nanoseconds, seconds } from '../../src/core/time.ts';
import type { Call } from '../../src/protocol/client.ts';
import type { Outcome } from '../../src/protocol/outcomes.ts';
import type { WorkloadPlan } from '../../src/generators/workload.ts';
import { describeChange } from './breach-text.ts';
import { minIdleChanges } from './rules.ts';

/** A sequence of calls and pauses. Each `yield` of a call returns its outcome. */
export type Steps<Result = void> = Generator<Call | Duration, Result, Outcome>;

/**
 * The timeout for dumping the empty store, before the first command. It is short, because an empty store has nothing to
 * replicate. If its dumps keep changing, the store's `dump` hook is probably wrong, and the user should learn that
 * soon.
 */
const maxFirstWait = seconds(15);

/** How often a call that must reach the store is tried, and the pause between two attempts. */
export const retries: { readonly attempts: number; readonly pause: Duration } = { attempts: 20, pause: seconds(0.5) };

/**
 * If the data changes without a command, the client watches the idle store by dumping it repeatedly. Further changes
 * point to another writer, such as a background job, and not to a bug. All values are in seconds.
 *
 * - `short`: how long to watch if the change affects only keys or tables that the run's random commands have used.
 *   Another writer is unlikely to use those.
 * - `long`: how long to watch otherwise. It is long enough to catch a job that runs every minute.
 * - `maxPause`: the longest pause between two dumps. The pause doubles until it reaches this value.
 */
const idleWatch = { short: 7, long: 63, maxPause: 16 };

const dumpCall = (value: DumpRequest): Call => ({ f: readDump, key: noKey, value });

/**
 * Whether all nodes returned the same data and that data has stopped changing, so that the run can go on. If a node
 * returned nothing or the replicas differ, going on is pointless: every later dump would time out too.
 */
export function isUsable(outcome: Outcome): boolean {
  if (outcome.type !== 'ok') return false;
  const { end, absent, differences, mistake } = outcome.value as QuietPoint;
  return end !== 'unsettled' && absent.length + differences.length === 0 && mistake === undefined;
}

/**
 * Whether the store answered with an error that reports a bug or a corruption. That ends the rounds, because all later
 * errors may only be its consequences.
 */
export function hasInternalError(outcome: Outcome): boolean {
  const result = outcome.type === 'ok' ? (outcome.value as CommandResult) : 'accepted';
  return isRejected(result) && result.isInternal === true;
}

export type CallHooks = Pick<WorkloadPlan, 'hasFailed' | 'onSuspicion'>;

export class Calls {
  /** The names of the keys or tables in the latest dump. */
  names: readonly string[] = [];
  /**
   * The latest result of the store's optional `inspect` hook. It is an input for generating the next random command.
   */
  inspected: Json = null;
  hasReplicas = false;
  /** Whether no command has been sent since the latest dump. */
  isAfterDump = false;
  readonly #request: DumpRequest;
  readonly #hooks: CallHooks;
  readonly #hasVerify: boolean;
  readonly #sent: Json[] = [];
  #hasWatched = false;
  /** The latest suspicion that was not cleared. */
  #standing: string | undefined;

  constructor(request: DumpRequest, hooks: CallHooks = {}, hasVerify = false) {
    this.#hasVerify = hasVerify;
    this.#request = request;
    this.#hooks = hooks;
  }

  /** Runs the steps that decide whether the suspicion `text` is a failure. It remains, unless `isCleared` accepts their result. */
  *decide<Result>(text: string, steps: Steps<Result>, isCleared: (result: Result) => boolean): Steps<Result> {
    this.#hooks.onSuspicion?.({ text, isOpen: true });
    const result = yield* steps;
    if (!isCleared(result)) this.#standing = text;
    this.#showStanding();
    return result;
  }

  #showStanding(): void {
    this.#hooks.onSuspicion?.(this.#standing === undefined ? undefined : { text: this.#standing, isOpen: false });
  }

  /** Records that the rounds end because of a possible failure, and returns true. */
  #suspect(text: string): true {
    this.#standing = text;
    this.#showStanding();
    return true;
  }

  /** Checks the whole history so far for a violation. */
  #hasFailed(): boolean {
    return this.#hooks.hasFailed?.() === true && this.#suspect('a violation');
  }

  /** Returns the store's description of its commands, or undefined if no node has answered. */
  *describe(file: FileSummary | null): Steps<Json | undefined> {
    for (let attempt = 0; attempt < retries.attempts; attempt++) {
      const outcome = yield { f: describeCommands, key: noKey, value: file };
      if (outcome.type === 'ok') return outcome.unrecorded ?? null;
      yield retries.pause;
    }
    return undefined;
  }

  *send(command: Json): Steps<Outcome> {
    const outcome = yield { f: runCommand, key: noKey, value: command };
    this.isAfterDump = false;
    // `#sent` identifies the tables that a background job is unlikely to write to (see `idleWatch`). Leave out the
    // commands of `--set file`, because they use the user's real tables, which may well have background jobs.
    if (!isFileCommand(command)) this.#sent.push(command);
    if (outcome.type === 'ok' && outcome.unrecorded !== undefined) this.inspected = outcome.unrecorded;
    return outcome;
  }

  /**
   * Whether to stop after this command: it got an internal error, or it got no reply and the checker finds a violation.
   * Only the checker knows whether a fault explains a missing reply.
   */
  endsRounds(outcome: Outcome): boolean {
    return outcome.type === 'info'
      ? this.#hasFailed()
      : hasInternalError(outcome) && this.#suspect('an internal error');
  }

  /** Waits until the dumps agree, and returns whether the run can go on. */
  *dump(request: Partial<DumpRequest>): Steps<boolean> {
    const outcome = yield dumpCall({ ...this.#request, ...request });
    this.isAfterDump = true;
    if (outcome.type !== 'ok') return false;
    const { digests, groups, changes, end, verified = {} } = outcome.value as QuietPoint;
    this.names = Object.keys(digests);
    this.hasReplicas = groups > 0;
    if (!isUsable(outcome)) return !this.#suspect('dumps that are missing or unequal');
    // Changed data is not always a violation, so ask the checker. A fault or an unanswered command may explain the
    // change.
    const isSuspect = changes.length > 0 || Object.values(verified).some((problem) => problem !== null);
    const hasFailed = isSuspect && this.#hasFailed();
    if (changes.length === 0) return !hasFailed;
    // Watch the idle store for further changes, which would reveal another writer, such as a background job. Skip that
    // if the dump waited until its deadline, because the data has then already stayed the same for a long time.
    const needsWatch = end !== 'deadline' && (hasFailed || !this.#hasWatched);
    if ((needsWatch && !(yield* this.#watchFor(changes))) || hasFailed) return false;
    // `known` lists the bugs that `harness explore` has already reported, and the run continues past them. Such a bug
    // may have damaged the store, so run the store's integrity check before sending more commands.
    if (!this.#hasVerify || (this.#request.known ?? []).length === 0) return true;
    return isUsable(yield dumpCall({ ...this.#request, verifies: true })) && !this.#hasFailed();
  }

  *#watchFor(changes: QuietPoint['changes']): Steps<boolean> {
    this.#hasWatched = true;
    const isNamed = changes.every(({ object }) => this.#sent.some((command) => namesObject(command, object)));
    const long = Math.min(idleWatch.long, inSeconds(nanoseconds(this.#request.within)));
    const watch = this.#watchIdle(isNamed ? idleWatch.short : Math.max(idleWatch.short, long));
    return yield* this.decide(`a change of the data, in which ${describeChange(changes[0]!)}`, watch, () => true);
  }

  /**
   * Dumps the idle store for `time` seconds, or longer if its data changes. Returns false if the data keeps changing,
   * or if the nodes give no equal dumps.
   */
  *#watchIdle(time: number): Steps<boolean> {
    let limit = time;
    let changed = 0;
    for (let waited = 0; waited < limit && changed < minIdleChanges;) {
      const pause = Math.min(waited + 1, idleWatch.maxPause);
      waited += pause;
      yield seconds(pause);
      const outcome = yield dumpCall(this.#request);
      if (outcome.type !== 'ok' || !isUsable(outcome)) return false;
      if ((outcome.value as QuietPoint).changes.length > 0 && changed++ === 0) limit = Math.max(limit, 3 * waited);
    }
    return changed < minIdleChanges;
  }

  dumpEmptyStore(): Steps<boolean> {
    const { settlesFor, within } = this.#request;
    return this.dump({ settlesFor: Math.min(settlesFor, seconds(1)), within: Math.min(within, maxFirstWait) });
  }
}
