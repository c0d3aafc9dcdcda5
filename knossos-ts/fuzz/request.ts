/** Parses the command line of the fuzzer. */
import { parseArgs } from 'node:util';

export interface FuzzRequest {
  /** The names of the fuzz targets to run. */
  readonly names: readonly string[];
  /** The number of histories per target. */
  readonly count: number;
  readonly first: number;
}

const usage = `npm run fuzz -- [--engine NAME] [--count N] [--seed N]

  --engine  only engines whose names start with NAME (default all)
  --count   number of histories per engine (default 1000000)
  --seed    the first seed (default: derived from the clock)`;

const usageError = (text: string) => ({ text, exitCode: 254 }) as const;

/** Parses the arguments. If they request help or are invalid, returns the text to print instead. */
export function parseRequest(
  args: readonly string[],
  known: readonly string[],
  now: number,
): FuzzRequest | { readonly text: string; readonly exitCode: 0 | 254 } {
  const values = parseFlags(args);
  if (typeof values === 'string') return usageError(`${values}\n\n${usage}`);
  if (values.help === true) return { text: `${usage}\n\nEngines: ${known.join(', ')}`, exitCode: 0 };
  const { engine = '', count = '1000000', seed = String(now % 2 ** 31) } = values;
  const names = known.filter((name) => name.startsWith(engine));
  if (names.length === 0) return usageError(`Unknown engine "${engine}". Known: ${known.join(', ')}.`);
  // Reject a count of 0, because a run without histories would always pass.
  if (!/^[1-9]\d{0,14}$/.test(count)) return usageError(`--count must be a positive integer; got "${count}".`);
  if (!/^\d{1,15}$/.test(seed)) return usageError(`--seed must be a non-negative integer; got "${seed}".`);
  return { names, count: Number(count), first: Number(seed) };
}

/** Returns an error message if the arguments cannot be parsed. */
function parseFlags(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        count: { type: 'string' },
        engine: { type: 'string' },
        seed: { type: 'string' },
        help: { type: 'boolean', short: 'h' },
      },
    }).values;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
