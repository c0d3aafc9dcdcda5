/**
 * Generates the rounds of the workload `commands`. A round has a burst of commands, a quiet point, one fault, and
 * another quiet point. In some rounds the commands continue during the fault, and a failover and a restart follow. One
 * client makes all calls, so no command is in flight during a quiet point.
 */
import { listKindsIn } from '../../src/core/command-syntax.ts';
import { UsageError, messageOf } from '../../src/core/errors.ts';
import { noKey } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { type Random, logUniform } from '../../src/core/random.ts';
import { type Duration, type Instant, nanoseconds, plus, seconds } from '../../src/core/time.ts';
import type { Generator as CallGenerator, GeneratorStep } from '../../src/generators/generator.ts';
import type { Call } from '../../src/protocol/client.ts';
import {
  type CommandSupport,
  type DumpRequest,
  type QuietPoint,
  describeCommands,
  readDump,
  runCommand,
} from '../../src/core/store-commands.ts';
import type { Outcome } from '../../src/protocol/outcomes.ts';

export interface RoundsPlan {
  readonly support: CommandSupport;
  readonly rounds: number;
  /** The maximum number of commands in a burst. */
  readonly maxBurst: number;
  /** The kinds of command that are not sent. */
  readonly avoided: readonly string[];
  readonly dump: DumpRequest;
}

/** A sequence of calls and pauses. Each `yield` of a call returns its outcome. */
type Steps<Result = void> = Generator<Call | Duration, Result, Outcome>;

/** The probabilities that a round sends commands during its fault, verifies the data, or dumps after each command. */
const probabilities = { load: 0.3, verify: 0.25, singleCommands: 0.15 };
const singleCommands = 6;
/**
 * The commands during a fault are spread over a time between `minTime` and `maxTime`, in seconds. Each pause is `growth`
 * times as long as the one before, so that the commands overlap both a short resync and a slow failover.
 */
const load = { commands: 60, minTime: 0.1, maxTime: 3, growth: 1.08 };
/** The load ends after this many commands without a reply, because each may have waited for its timeout. */
const maxUnanswered = 5;
/** An empty store needs no time to catch up, so a hook that never settles is reported early. */
const maxFirstWait = seconds(15);
const describeAttempts = 20;
const maxDraws = 100;

export const dumpCall = (value: DumpRequest): Call => ({ f: readDump, key: noKey, value });

/** Whether the run can go on after a quiet point. Otherwise every later one would only wait for its deadline. */
export function isUsable(outcome: Outcome): boolean {
  if (outcome.type !== 'ok') return false;
  const { end, absent, differences, mistake } = outcome.value as QuietPoint;
  return end !== 'unsettled' && absent.length + differences.length === 0 && mistake === undefined;
}

class Rounds {
  readonly #plan: RoundsPlan;
  readonly #random: Random;
  #draw: (names: readonly string[]) => Json = () => null;
  #names: readonly string[] = [];
  #hasReplicas = false;

  constructor(plan: RoundsPlan, random: Random) {
    this.#plan = plan;
    this.#random = random;
  }

  *play(): Steps {
    const { support, rounds, dump } = this.#plan;
    const description = yield* describe();
    if (description === undefined) return;
    this.#draw = blameDefinition(() => support.syntax.generator(this.#random.fork('commands'), description));
    if (
      !(yield* this.#dump({
        settlesFor: Math.min(dump.settlesFor, seconds(1)),
        within: Math.min(dump.within, maxFirstWait),
      }))
    )
      return;
    for (let round = 0; round < rounds; round++)
      if (!(yield* this.#playRound(this.#random.fork(`round ${round}`)))) return;
  }

  *#playRound(random: Random): Steps<boolean> {
    const { support, maxBurst } = this.#plan;
    const burst = Math.ceil(logUniform(Math.min(5, maxBurst), maxBurst, random));
    // A store that has stopped answering would make every further command wait for its timeout.
    for (let sent = 0; sent < burst; sent++) if ((yield* this.#send()) !== 'ok') break;
    if (support.hasAtomicCommands && random.chance(probabilities.singleCommands))
      for (let sent = 0; sent < singleCommands; sent++) {
        if (!(yield* this.#dump({}))) return false;
        yield* this.#send();
      }
    const loadTime = random.chance(probabilities.load)
      ? seconds(logUniform(load.minTime, load.maxTime, random))
      : undefined;
    if (!(yield* this.#dump({ event: loadTime ?? 'quiet' }))) return false;
    if (loadTime !== undefined) {
      yield* this.#sendDuring(loadTime);
      if (this.#hasReplicas && !(yield* this.#restartFromReplica())) return false;
    }
    return yield* this.#dump(support.hasVerify && random.chance(probabilities.verify) ? { verifies: true } : {});
  }

  *#sendDuring(time: Duration): Steps {
    let unanswered = 0;
    for (let sent = 0; sent < load.commands && unanswered < maxUnanswered; sent++) {
      yield nanoseconds(Math.ceil(time * (load.growth - 1) * load.growth ** (sent - load.commands)));
      if ((yield* this.#send()) === 'info') unanswered++;
    }
  }

  /**
   * A replica that caught up while commands were arriving may have them in memory, but not on its disk. Restarting it does
   * not show that, because it then copies the data from its leader again. It must become the leader first.
   */
  *#restartFromReplica(): Steps<boolean> {
    return (yield* this.#dump({ event: 'failover' })) && (yield* this.#dump({ event: 'restart' }));
  }

  /** Returns `ok` if the store has answered, and `fail` if no command has reached it. */
  *#send(): Steps<Outcome['type']> {
    const { avoided, support } = this.#plan;
    for (let draws = 0; draws < maxDraws; draws++) {
      const value = blameDefinition(() => JSON.parse(JSON.stringify(this.#draw(this.#names))) as Json);
      if (avoided.length > 0 && listKindsIn(support.syntax, value).some((kind) => avoided.includes(kind))) continue;
      const outcome = yield { f: runCommand, key: noKey, value };
      return outcome.type;
    }
    return 'fail';
  }

  *#dump(request: Partial<DumpRequest>): Steps<boolean> {
    const outcome = yield dumpCall({ ...this.#plan.dump, ...request });
    if (outcome.type === 'ok') {
      const { digests, groups } = outcome.value as QuietPoint;
      this.#names = Object.keys(digests);
      this.#hasReplicas = groups > 0;
    }
    return isUsable(outcome);
  }
}

function* describe(): Steps<Json | undefined> {
  for (let attempt = 0; attempt < describeAttempts; attempt++) {
    const outcome = yield { f: describeCommands, key: noKey, value: null };
    if (outcome.type === 'ok') return outcome.unrecorded ?? null;
    yield seconds(0.5);
  }
  return undefined;
}

function blameDefinition<T>(draw: () => T): T {
  try {
    return draw();
  } catch (cause) {
    const rule = 'It must return a function, and that function must return a command as JSON';
    throw new UsageError(`The generator of the store's commands failed: ${messageOf(cause)}. ${rule}.`, { cause });
  }
}

/**
 * Returns the generator of the main phase. Unlike other generators it has state, because each call depends on the outcome
 * of the previous one, and so does the definition's own generator. It ignores a nemesis's request for an immediate call.
 */
export function playRounds(plan: RoundsPlan): CallGenerator {
  let steps: Steps | undefined;
  let outcome: Outcome = { type: 'ok', value: null };
  let isBusy = false;
  let resumesAt: Instant | undefined;
  const generator: CallGenerator = {
    next({ now, free, random, isUrgent }): GeneratorStep {
      if (isBusy || isUrgent === true) return { kind: 'wait', until: 'event', rest: generator };
      if (resumesAt !== undefined && now < resumesAt) return { kind: 'wait', until: resumesAt, rest: generator };
      steps ??= new Rounds(plan, random).play();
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
      if (event.kind === 'complete') outcome = event.outcome;
      return generator;
    },
  };
  return generator;
}
