/**
 * Generates the rounds of the workload `commands`. A round has four steps:
 *
 * 1. Send a burst of commands.
 * 2. Dump every node's data until the dumps stop changing. This step is called a quiet point.
 * 3. Inject one fault. Some rounds keep sending commands during the fault. If the store has replicas, those rounds then
 *    force a failover and restart all nodes.
 * 4. Dump the data again.
 *
 * One client makes all calls, so no command is in flight during a dump.
 */
import { UsageError, isUsageError, messageOf } from '../../src/core/errors.ts';
import type { Json } from '../../src/core/json.ts';
import { type Random, logUniform } from '../../src/core/random.ts';
import { type Duration, type Instant, nanoseconds, plus, seconds } from '../../src/core/time.ts';
import type { Generator as CallGenerator, GeneratorStep } from '../../src/generators/generator.ts';
import {
  type CommandFile,
  type CommandResult,
  type CommandSupport,
  type CommandSyntax,
  type DumpRequest,
  keepsDump,
  readDump,
} from '../../src/core/store-commands.ts';
import type { Call } from '../../src/protocol/client.ts';
import type { Outcome } from '../../src/protocol/outcomes.ts';
import { checkAvoided, isAvoided, withoutAvoided } from './avoided-kinds.ts';
import { type CallHooks, Calls, type Steps, isUsable } from './calls.ts';
import { playFile } from './file-rounds.ts';

export interface RoundsPlan extends CallHooks {
  readonly support: CommandSupport;
  readonly generator: CommandSyntax['generator'];
  readonly rounds: number;
  /** The maximum number of commands in a burst. */
  readonly maxBurst: number;
  /** The kinds of command that are not sent. */
  readonly avoided: readonly string[];
  /** The commands of `--set file`, such as SQL migrations. They are sent instead of random commands. */
  readonly file: CommandFile | undefined;
  readonly dump: DumpRequest;
}

/**
 * The probability of each optional step of a round:
 *
 * - `load`: keep sending commands during the fault.
 * - `verify`: run the store's integrity check.
 * - `singleCommands`: send a few commands with dumps between them, to see whether a rejected command changes the data.
 */
const probabilities = { load: 0.3, verify: 0.25, singleCommands: 0.15 };
const singleCommands = 6;
/**
 * During a fault, the client spreads its commands over a random time of `minTime` to `maxTime` seconds. The pause
 * between commands is multiplied by `growth` each time. Most commands thus arrive early, during a replica's quick
 * resync, and a few arrive late, during a slow failover.
 */
const load = { commands: 60, minTime: 0.1, maxTime: 3, growth: 1.08 };
/**
 * The client stops sending during a fault after this many commands without a reply, because each may have waited for
 * its full timeout.
 */
const maxUnanswered = 2;
const maxDraws = 100;
const burstBeforeRestart = 60;

class Rounds {
  readonly #plan: RoundsPlan;
  readonly #random: Random;
  readonly #calls: Calls;
  #draw: ReturnType<CommandSyntax['generator']> = () => null;

  constructor(plan: RoundsPlan, random: Random) {
    this.#plan = plan;
    this.#random = random;
    this.#calls = new Calls(plan.dump, plan, plan.support.hasVerify);
  }

  *play(): Steps {
    if (!(yield* this.#createGenerator()) || !(yield* this.#calls.dumpEmptyStore())) return;
    for (let round = 0; round < this.#plan.rounds; round++)
      if (!(yield* this.#playRound(this.#random.fork(`round ${round}`)))) return;
  }

  /**
   * Dumps the data, sends a burst of random commands, and dumps the data again. With `--set file`, it stops after the
   * first dump, because the run may send only the user's own commands.
   */
  *playBurst(): Steps {
    const { support, file, maxBurst } = this.#plan;
    if (!(yield* this.#calls.dump(support.hasVerify ? { verifies: true } : {})) || file !== undefined) return;
    if ((yield* this.#createGenerator()) && (yield* this.#sendBurst(Math.min(maxBurst, burstBeforeRestart))))
      yield* this.#calls.dump({});
  }

  /**
   * Asks the store which commands it has, and creates the generator for them. Returns false if no node has answered.
   */
  *#createGenerator(): Steps<boolean> {
    const description = yield* this.#calls.describe(null);
    if (description === undefined) return false;
    this.#draw = blameDefinition(() => this.#plan.generator(this.#random.fork('commands'), description));
    const { avoided, support } = this.#plan;
    const error = blameDefinition(() => checkAvoided(avoided, support.syntax.kinds?.(description) ?? []));
    if (error !== undefined) throw error;
    return true;
  }

  *#playRound(random: Random): Steps<boolean> {
    const { support, maxBurst } = this.#plan;
    const burst = Math.ceil(logUniform(Math.min(5, maxBurst), maxBurst, random));
    if (!(yield* this.#sendBurst(burst))) return false;
    if (support.hasAtomicCommands && random.chance(probabilities.singleCommands))
      for (let sent = 0; sent < singleCommands; sent++) {
        if (!(yield* this.#calls.dump({}))) return false;
        if ((yield* this.#send()) === 'failed') return false;
      }
    const loadTime = random.chance(probabilities.load)
      ? seconds(logUniform(load.minTime, load.maxTime, random))
      : undefined;
    if (!(yield* this.#calls.dump({ event: loadTime ?? 'quiet' }))) return false;
    if (loadTime !== undefined) {
      if (!(yield* this.#sendDuring(loadTime))) return false;
      if (this.#calls.hasReplicas && !(yield* this.#restartFromReplica())) return false;
    }
    return yield* this.#calls.dump(support.hasVerify && random.chance(probabilities.verify) ? { verifies: true } : {});
  }

  /** Returns false if the run cannot go on. */
  *#sendBurst(count: number): Steps<boolean> {
    const calls = this.#calls;
    for (let sent = 0; sent < count; sent++) {
      const command = this.#drawCommand();
      if (command === undefined) break;
      const dumpsAround = this.#plan.support.syntax.dumpsAround?.(command) === true;
      if (dumpsAround && !calls.isAfterDump && !(yield* calls.dump({}))) return false;
      const outcome = yield* calls.send(command);
      if (calls.endsRounds(outcome)) return false;
      // A store that has stopped answering would make every further command wait for its timeout.
      if (outcome.type !== 'ok') break;
      if (dumpsAround && keepsDump(outcome.value as CommandResult) && !(yield* calls.dump({}))) return false;
    }
    return true;
  }

  /** Returns false if the run cannot go on. */
  *#sendDuring(time: Duration): Steps<boolean> {
    let unanswered = 0;
    for (let sent = 0; sent < load.commands && unanswered < maxUnanswered; sent++) {
      yield nanoseconds(Math.ceil(time * (load.growth - 1) * load.growth ** (sent - load.commands)));
      const result = yield* this.#send();
      if (result === 'failed') return false;
      if (result === 'unanswered') unanswered++;
    }
    return true;
  }

  /**
   * Forces a failover, and then restarts all nodes, to find writes that a replica holds only in memory. Without the
   * failover, the restarted replica would copy those writes from the leader again, which would hide the loss.
   */
  *#restartFromReplica(): Steps<boolean> {
    return (yield* this.#calls.dump({ event: 'failover' })) && (yield* this.#calls.dump({ event: 'restart' }));
  }

  /** Sends one random command. Returns `failed` if it got no reply and the history now shows a violation. */
  *#send(): Steps<'done' | 'unanswered' | 'failed'> {
    const command = this.#drawCommand();
    const outcome = command === undefined ? undefined : yield* this.#calls.send(command);
    if (outcome?.type !== 'info') return 'done';
    return this.#calls.endsRounds(outcome) ? 'failed' : 'unanswered';
  }

  /** Draws a random command. Returns undefined if `--set avoid` has excluded all of `maxDraws` draws. */
  #drawCommand(): Json | undefined {
    const { avoided, support } = this.#plan;
    const { names, inspected } = this.#calls;
    for (let draws = 0; draws < maxDraws; draws++) {
      const value = blameDefinition(() => toJson(this.#draw(names, inspected)));
      if (!isAvoided(support.syntax, avoided, value)) return value;
    }
    return undefined;
  }
}

export function toJson(command: unknown): Json {
  const text = JSON.stringify(command) as string | undefined;
  if (text === undefined) throw new TypeError(`a draw returned ${String(command)}`);
  return JSON.parse(text) as Json;
}

export function blameDefinition<T>(draw: () => T): T {
  try {
    return draw();
  } catch (cause) {
    if (isUsageError(cause)) throw cause;
    const rule = 'It must return a function, and that function must return a command as JSON';
    throw new UsageError(`The generator of the store's commands failed: ${messageOf(cause)}. ${rule}.`, { cause });
  }
}

/** Returns the generator of the main phase. */
export const playRounds = (plan: RoundsPlan): CallGenerator =>
  toGenerator((random) =>
    plan.file === undefined
      ? new Rounds(plan, random).play()
      : playFile(withoutAvoided(plan.support.syntax, plan.avoided, plan.file), plan, random),
  );

/**
 * Returns the generator for the phase just before the cluster's final restart, when all faults have healed. It dumps
 * the data, sends a burst of commands, and dumps the data again.
 */
export const playBurst = (plan: RoundsPlan): CallGenerator =>
  toGenerator((random) => new Rounds(plan, random.fork(`burst ${random.unit()}`)).playBurst());

/**
 * Returns the generator that dumps the nodes' data at the end of a run. It skips the dump if the run has already
 * failed, or if its own previous dump was unusable, for example because a node did not answer.
 */
export function playLastQuietPoint({
  support,
  dump,
  hasFailed,
}: Pick<RoundsPlan, 'support' | 'dump' | 'hasFailed'>): CallGenerator {
  let isFutile = false;
  return toGenerator(
    function* () {
      if (!isFutile && hasFailed?.() !== true) yield* new Calls(dump).dump(support.hasVerify ? { verifies: true } : {});
    },
    (call, outcome) => void (isFutile ||= call.f === readDump && !isUsable(outcome)),
  );
}

/**
 * Turns a coroutine into a workload generator. The coroutine yields calls and pauses, and receives each call's outcome.
 *
 * The result is mutable, unlike other workload generators, because a coroutine has state. It ignores requests for an
 * immediate call (`isUrgent`).
 */
export function toGenerator(
  start: (random: Random) => Steps,
  onCompleted?: (call: Call, outcome: Outcome) => void,
): CallGenerator {
  let steps: Steps | undefined;
  let outcome: Outcome = { type: 'ok', value: null };
  let isBusy = false;
  let resumesAt: Instant | undefined;
  const generator: CallGenerator = {
    next({ now, free, random, isUrgent }): GeneratorStep {
      if (isBusy || isUrgent === true) return { kind: 'wait', until: 'event', rest: generator };
      if (resumesAt !== undefined && now < resumesAt) return { kind: 'wait', until: resumesAt, rest: generator };
      steps ??= start(random);
      const { done, value } = steps.next(outcome);
      if (done === true) return { kind: 'done' };
      if (typeof value === 'number') {
        resumesAt = plus(now, value);
        return generator.next({ now, free, threads: free, random });
      }
      isBusy = true;
      return { kind: 'call', process: free[0]!.process, call: value, rest: generator };
    },
    update(event) {
      isBusy = event.kind === 'invoke';
      if (event.kind !== 'complete') return generator;
      outcome = event.outcome;
      onCompleted?.(event.call, outcome);
      return generator;
    },
  };
  return generator;
}
