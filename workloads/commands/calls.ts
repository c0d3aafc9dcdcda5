/** Makes the calls of the workload `commands`, and keeps the state that the next round needs. */
import { noKey } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import {
  type CommandResult,
  type DumpRequest,
  type FileSummary,
  type QuietPoint,
  describeCommands,
  isRejected,
  readDump,
  runCommand,
} from '../../src/core/store-commands.ts';
import { type Duration, seconds } from '../../src/core/time.ts';
import type { Call } from '../../src/protocol/client.ts';
import type { Outcome } from '../../src/protocol/outcomes.ts';

/** A sequence of calls and pauses. Each `yield` of a call returns its outcome. */
export type Steps<Result = void> = Generator<Call | Duration, Result, Outcome>;

/** An empty store needs no time to catch up, so a hook that never settles is reported early. */
const maxFirstWait = seconds(15);

/** How often a call that must reach the store is tried, and the pause between two attempts. */
export const retries: { readonly attempts: number; readonly pause: Duration } = { attempts: 20, pause: seconds(0.5) };

export const dumpCall = (value: DumpRequest): Call => ({ f: readDump, key: noKey, value });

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

  constructor(request: DumpRequest) {
    this.#request = request;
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
    if (outcome.type === 'ok' && outcome.unrecorded !== undefined) this.inspected = outcome.unrecorded;
    return outcome;
  }

  /** Waits until the dumps agree, and returns whether the run can go on. */
  *dump(request: Partial<DumpRequest>): Steps<boolean> {
    const outcome = yield dumpCall({ ...this.#request, ...request });
    this.isAfterDump = true;
    if (outcome.type === 'ok') {
      const { digests, groups } = outcome.value as QuietPoint;
      this.names = Object.keys(digests);
      this.hasReplicas = groups > 0;
    }
    return isUsable(outcome);
  }

  dumpEmptyStore(): Steps<boolean> {
    const { settlesFor, within } = this.#request;
    return this.dump({ settlesFor: Math.min(settlesFor, seconds(1)), within: Math.min(within, maxFirstWait) });
  }
}
