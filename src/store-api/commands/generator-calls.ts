/**
 * Calls a store definition's command generator with a timeout. An endless loop in it would otherwise block the event
 * loop, and with it every signal handler.
 */
import { Script, createContext } from 'node:vm';
import { listKindsIn } from '../../core/command-syntax.ts';
import type { RaceSyntax } from '../../core/race.ts';
import type { Json } from '../../core/json.ts';
import { type Random, seeded } from '../../core/random.ts';
import type { CommandSyntax } from '../../core/store-commands.ts';
import { isolated, raiseUnowned } from '../../environments/client-isolation.ts';
import { requireSpareFiles } from '../open-files.ts';

/** The timeout of one call. Generating a command takes microseconds, and Ctrl-C has no effect until the call has ended. */
const maxCallMs = 4_000;

/**
 * In Node, only a `vm` script can have a timeout for synchronous code. It also stops the functions that the script calls.
 */
const script = new Script('call()');
let context: { call?: () => unknown } | undefined;

/**
 * The number of file descriptors that must be free. The timeout runs on a thread with a new event loop, which needs
 * about six, and Node aborts without them. The rest is a margin for other threads.
 */
const spareFiles = 12;

/** A generator without a timeout checks the open files only once in this many draws, to stay cheap. */
const drawsPerCheck = 16;

/**
 * Returns the same generator without the cost of a time limit for each call. It runs as a part of the client, so an
 * endless loop in it still ends the run. So does a client that has used up the open files.
 */
export const watchOpenFiles =
  <Inputs extends unknown[], Result>(syntax: {
    generator(random: Random, description: Json): (...inputs: Inputs) => Result;
  }) =>
  (random: Random, description: Json): ((...inputs: Inputs) => Result) => {
    const draw = isolated(raiseUnowned, () => syntax.generator(random, description));
    let draws = 0;
    return (...inputs) => {
      if (++draws % drawsPerCheck === 0) requireSpareFiles(spareFiles);
      return isolated(raiseUnowned, () => draw(...inputs));
    };
  };

function callWithLimit<T>(call: () => T): T {
  requireSpareFiles(spareFiles);
  (context ??= createContext()).call = call;
  try {
    return script.runInContext(context, { timeout: maxCallMs, displayErrors: false }) as T;
  } catch (cause) {
    const hasTimedOut = (cause as { readonly code?: unknown } | null)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
    throw hasTimedOut ? new Error(`it did not return within ${maxCallMs / 1000} s`, { cause }) : cause;
  }
}

function start<Draw>(syntax: { generator(random: Random, description: Json): Draw }, ...inputs: [Random, Json]): Draw {
  const draw = callWithLimit(() => syntax.generator(...inputs));
  if (typeof draw !== 'function') throw new TypeError(`it returned ${String(draw)}`);
  return draw;
}

/**
 * How often `sampleKinds` starts a generator, and how many commands it draws each time. A generator enables a random
 * subset of its features when it starts, so finding a rare kind of command takes many starts.
 */
const trials = { starts: 500, draws: 100 };

/**
 * Runs the generator without a store, and yields the kind of each command, such as `HSET`. The generator receives
 * `inspected` as the result of the hook `inspect`.
 */
export function* sampleKinds(syntax: CommandSyntax, description: Json, inspected: Json): Generator<string, void> {
  for (let trial = 0; trial < trials.starts; trial++) {
    const draw = start(syntax, seeded(trial), description);
    const commands = callWithLimit(() => Array.from({ length: trials.draws }, () => draw([], inspected)));
    yield* commands.flatMap((command) => listKindsIn(syntax, command));
  }
}

/** Returns the same hooks, with a time limit on the generator. */
export const guardRaceGenerator = (syntax: RaceSyntax): RaceSyntax => ({
  ...syntax,
  generator(random, description) {
    const draw = start(syntax, random, description);
    return (names) => callWithLimit(() => draw(names));
  },
});

/** Returns the same hooks, with a time limit on the generator. `kinds` also yields the kinds found by sampling it. */
export const guardGenerator = (syntax: CommandSyntax): CommandSyntax => ({
  ...syntax,
  generator(random, description) {
    const draw = start(syntax, random, description);
    return (names, inspected) => callWithLimit(() => draw(names, inspected));
  },
  *kinds(description) {
    // A generator that takes parameters depends on the store's data, so sampling it without a store would miss kinds.
    if (syntax.kinds === undefined && start(syntax, seeded(0), description).length > 0) return;
    yield* syntax.kinds?.(description) ?? [];
    // Sample even if `kinds` is defined: a definition may override a built-in client's generator, but inherit its
    // `kinds`.
    yield* sampleKinds(syntax, description, null);
  },
});
