/**
 * Generates the rounds that send the user's own commands from `--set file`. No command is sent during a fault, because
 * later commands depend on earlier ones. For example, if a fault interrupted a `CREATE TABLE`, every later `INSERT`
 * into that table might fail.
 */
import type { Random } from '../../src/core/random.ts';
import type { CommandFile, CommandSupport, DumpRequest, FileCommand } from '../../src/core/store-commands.ts';
import { Calls, type Steps, hasInternalError, retries } from './calls.ts';
import { drawEnds, listLifetimes } from './file-cuts.ts';

interface FilePlan {
  readonly support: CommandSupport;
  readonly rounds: number;
  readonly dump: DumpRequest;
  readonly hasFailed?: (() => boolean) | undefined;
}

export function* playFile({ commands, skipped, resets = [] }: CommandFile, plan: FilePlan, random: Random): Steps {
  const calls = new Calls(plan.dump, plan);
  const lifetimes = listLifetimes(commands);
  const dropped = lifetimes.map((one) => ({
    object: one.object,
    createdAt: commands[one.created]!.value.fileLine,
    droppedAt: commands[one.dropped]!.value.fileLine,
  }));
  const summary = {
    commands: commands.length,
    skipped,
    ...(dropped.length > 0 && { dropped }),
    ...(resets.length > 0 && { resets }),
  };
  if ((yield* calls.describe(summary)) === undefined) return;
  if (!(yield* calls.dumpEmptyStore())) return;
  const session = new Map<string, FileCommand>();
  let start = 0;
  for (const end of drawEnds(commands.length, lifetimes, plan.rounds, random.fork('cuts'))) {
    // The previous fault may have closed the connection, so resend the commands that configure it.
    if (end > start) for (const value of session.values()) if (!(yield* deliver(calls, value))) return;
    for (const { value, session: name, ends = [] } of commands.slice(start, end)) {
      if (!(yield* deliver(calls, value))) return;
      for (const ended of ends) session.delete(ended);
      if (name === undefined) continue;
      // Delete the entry first, so that `set` moves it to the end. The commands are then resent in the order of last
      // use.
      session.delete(name);
      session.set(name, value);
    }
    start = end;
    if (!(yield* calls.dump({ event: 'quiet' }))) return;
    if (!(yield* calls.dump(plan.support.hasVerify ? { verifies: true } : {}))) return;
  }
}

/**
 * Sends a command, and retries while it definitely has not reached the store. Returns true if the store replied without
 * an internal error, so that the next command may be sent.
 */
function* deliver(calls: Calls, command: FileCommand): Steps<boolean> {
  for (let attempt = 0; attempt < retries.attempts; attempt++) {
    const outcome = yield* calls.send(command);
    if (outcome.type !== 'fail') return outcome.type === 'ok' && !hasInternalError(outcome);
    yield retries.pause;
  }
  return false;
}
