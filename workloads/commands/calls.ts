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

/** A sequence of calls and pauses. Each `yield` of a call returns its outcome. */
export type Steps<Result = void> = Generator<Call | Duration, Result, Outcome>;

/** An empty store needs no time to catch up, so a hook that never settles is reported early. */
const maxFirstWait = seconds(15);

/** How often a call that must reach the store is tried, and the pause between two attempts. */
export const retries: { readonly attempts: number; readonly pause: Duration } = { attempts: 20, pause: seconds(0.5) };

/**
 * After the data has changed without a command, further dumps show whether it keeps changing, as it does under another
 * writer. The watch lasts `short` seconds if a generated command has named the object. Otherwise it lasts `long` seconds,
 * which outlasts a job that runs every minute. The pauses double up to `maxPause`.
 */
const idleWatch = { short: 7, long: 63, maxPause: 16 };

/** With this many changes between idle dumps, the changes are taken for the work of another writer. */
export const minIdleChanges = 2;

const dumpCall = (value: DumpRequest): Call => ({ f: readDump, key: noKey, value });

/** Whether the run can go on after a quiet point. Otherwise every later one would only wait for its deadline. */
export function isUsable(outcome: Outcome): boolean {
  if (outcome.type !== 'ok') return false;
  const { end, absent, differences, mistake } = outcome.value as QuietPoint;
  return end !== 'unsettled' && absent.length + differences.length === 0 && mistake === undefined;
}

/** An internal error ends the rounds, because the store may answer all later commands with consequences of it. */
export function hasInternalError(outcome: Outcome): boolean {
  const result = outcome.type === 'ok' ? (outcome.value as CommandResult) : 'accepted';
  return isRejected(result) && result.isInternal === true;
}

export class Calls {
  /** The names of the objects in the latest dump. */
  names: readonly string[] = [];
  /** The latest result of the definition's hook `inspect`. */
  inspected: Json = null;
  hasReplicas = false;
  /** Whether no command has been sent since the latest dump. */
  isAfterDump = false;
  readonly #request: DumpRequest;
  readonly #hasFailed: () => boolean;
  readonly #hasVerify: boolean;
  readonly #sent: Json[] = [];
  #hasWatched = false;

  /** `hasFailed` asks the judge whether a rule is broken. If so, the rounds end. */
  constructor(request: DumpRequest, hasFailed: () => boolean = () => false, hasVerify = false) {
    this.#hasVerify = hasVerify;
    this.#request = request;
    this.#hasFailed = hasFailed;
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
    // A user's file names the very tables that the user's background jobs write to.
    if (!isFileCommand(command)) this.#sent.push(command);
    if (outcome.type === 'ok' && outcome.unrecorded !== undefined) this.inspected = outcome.unrecorded;
    return outcome;
  }

  /** Whether the outcome of a command ends the rounds. Only the judge knows whether a fault excuses a missing reply. */
  endsRounds(outcome: Outcome): boolean {
    return outcome.type === 'info' ? this.#hasFailed() : hasInternalError(outcome);
  }

  /** Waits until the dumps agree, and returns whether the run can go on. */
  *dump(request: Partial<DumpRequest>): Steps<boolean> {
    const outcome = yield dumpCall({ ...this.#request, ...request });
    this.isAfterDump = true;
    if (outcome.type !== 'ok') return false;
    const { digests, groups, changes, end, verified = {} } = outcome.value as QuietPoint;
    this.names = Object.keys(digests);
    this.hasReplicas = groups > 0;
    if (!isUsable(outcome)) return false;
    // Only the judge knows whether a fault or a command without a reply excuses the change.
    const isSuspect = changes.length > 0 || Object.values(verified).some((problem) => problem !== null);
    const hasFailed = isSuspect && this.#hasFailed();
    if (changes.length === 0) return !hasFailed;
    // A quiet point that has reached its deadline has already seen the data stay the same for a long time.
    const needsWatch = end !== 'deadline' && (hasFailed || !this.#hasWatched);
    if ((needsWatch && !(yield* this.#watchFor(changes))) || hasFailed) return false;
    // The run goes on after a known change, unless that has also damaged the store.
    if (!this.#hasVerify || (this.#request.known ?? []).length === 0) return true;
    return isUsable(yield dumpCall({ ...this.#request, verifies: true })) && !this.#hasFailed();
  }

  *#watchFor(changes: QuietPoint['changes']): Steps<boolean> {
    this.#hasWatched = true;
    const isNamed = changes.every(({ object }) => this.#sent.some((command) => namesObject(command, object)));
    const long = Math.min(idleWatch.long, inSeconds(nanoseconds(this.#request.within)));
    return yield* this.#watchIdle(isNamed ? idleWatch.short : Math.max(idleWatch.short, long));
  }

  /** Takes dumps for `time` seconds, and longer once one has changed. Returns whether the run can go on. */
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
