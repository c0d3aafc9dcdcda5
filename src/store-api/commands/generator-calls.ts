/** Calls a definition's generator, and interrupts it if it never returns. It would block the event loop, and every signal. */
import { Script, createContext } from 'node:vm';
import { listKindsIn } from '../../core/command-syntax.ts';
import type { RaceSyntax } from '../../core/race.ts';
import type { Json } from '../../core/json.ts';
import { type Random, seeded } from '../../core/random.ts';
import type { CommandSyntax } from '../../core/store-commands.ts';

/** A draw takes microseconds. The limit is short, because Ctrl-C has no effect until it has passed. */
const maxCallMs = 4_000;

/** Only a script can be given a timeout. The timeout also stops the functions that the script calls. */
const script = new Script('call()');
let context: { call?: () => unknown } | undefined;

function callWithLimit<T>(call: () => T): T {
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

/** A generator picks the features of a run when it starts, so a rare kind needs many starts. */
const trials = { starts: 500, draws: 100 };

/** Yields the kinds in trial draws. `inspected` stands for the result of the hook `inspect`. */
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

/** Returns the same hooks, with a time limit on the generator, and with the default of `kinds`. */
export const guardGenerator = (syntax: CommandSyntax): CommandSyntax => ({
  ...syntax,
  generator(random, description) {
    const draw = start(syntax, random, description);
    return (names, inspected) => callWithLimit(() => draw(names, inspected));
  },
  *kinds(description) {
    // Trial draws would miss the kinds that a generator draws only when the store has certain data.
    if (syntax.kinds === undefined && start(syntax, seeded(0), description).length > 0) return;
    yield* syntax.kinds?.(description) ?? [];
    // A definition may have replaced the generator of a built-in client, but not its list.
    yield* sampleKinds(syntax, description, null);
  },
});
