/** `harness maelstrom`: translates Maelstrom's command line into `harness test` or `harness serve`. */
import { readFileSync } from 'node:fs';
import { StartupError, UsageError, messageOf } from '../../core/errors.ts';
import { formatLatency } from '../../core/options/latency.ts';
import { unknownName } from '../../core/suggest.ts';
import { type FlagValues, noChoices, readOptions } from '../../frontend/options/flag.ts';
import { testFlags } from '../../frontend/options/run-flags.ts';
import type { Terminal } from '../../frontend/terminal.ts';
import { anyTransactionModels, findGuarantee } from '../../protocol/guarantees.ts';
import type { Reporter } from '../../report/reporter.ts';
import { impliesTransactionModel } from '../../run/judge/models/transactions.ts';
import { maxDelay } from '../../run/plan/network.ts';
import { durationLimits, rateLimits } from '../../run/plan/plan.ts';
import { readCount, readNumber, readSeconds, readString } from '../flag-values.ts';

/** Maelstrom's exit code if a node dies, or does not complete its setup. */
const deadNodeCode = 255;

export async function maelstromCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  const [command, ...args] = flags['args'] as readonly string[];
  if (command === undefined)
    throw new UsageError('Choose a command: harness maelstrom test, or harness maelstrom serve.');
  if (command === 'serve') return await (await import('./serve.ts')).serveCommand(flags, terminal);
  if (command !== 'test') throw unknownName('command of harness maelstrom', command, ['serve', 'test']);
  let hasDeadNode = false;
  const findDeadNodes: Reporter = {
    name: 'dead nodes',
    summary: 'selects the exit code',
    async write({ findings }) {
      hasDeadNode ||= findings.some(({ kind }) => kind === 'exit');
    },
  };
  const { showTest } = await import('../../frontend/test.ts');
  try {
    // Maelstrom always prints its statistics, and the challenges set targets for them.
    const { exitCode } = await showTest(
      readOptions(testFlags(noChoices), toTestFlags({ ...flags, args }, terminal.note)),
      { ...terminal, verbose: true },
      [findDeadNodes],
    );
    return hasDeadNode ? deadNodeCode : exitCode;
  } catch (error) {
    if (!(error instanceof StartupError)) throw error;
    terminal.note(error.message);
    return deadNodeCode;
  }
}

const sharedFlags = ['bin', 'availability', 'topology', 'env', 'seed', 'store'];
const logFlags = ['log-stderr', 'log-net-send', 'log-net-recv'];

/** Returns the flags of `harness test` for Maelstrom's flags. `note` is called for each value that had to be changed. */
export function toTestFlags(flags: FlagValues, note: (text: string) => void): FlagValues {
  if (flags['bin'] === undefined) throw new UsageError('Name the program to test: --bin FILE.');
  for (const arg of flags['args'] as readonly string[])
    if (/^[–—]/.test(arg))
      note(`Warning: "${arg}" starts with a typographic dash, so it is not a flag. It is passed to the program.`);
  const workload = readString(flags, 'workload') ?? 'lin-kv';
  const nodes = readNodes(flags);
  const latency = readLatency(flags);
  const distribution = readString(flags, 'latency-dist');
  const timeLimit = readSeconds(flags, 'time-limit') ?? 60;
  const [, maxTimeout] = durationLimits['operation-timeout'];
  const timeout = workload === 'lin-kv' ? Math.min(Math.max(1, latency / 100), maxTimeout) : 5;
  return {
    ...Object.fromEntries([...sharedFlags, ...logFlags].map((flag) => [flag, flags[flag]])),
    ...(latency === 0 && distribution === undefined ? {} : { network: formatLatency(latency, distribution) }),
    ...(typeof nodes === 'number' ? { 'node-count': String(nodes) } : { 'node-names': nodes.join(',') }),
    ...readFaults(flags, typeof nodes === 'number' ? nodes : nodes.length, timeLimit, note),
    'bin-arg': flags['args'],
    workload,
    set: readWorkloadOptions(flags, workload),
    claim: workload.startsWith('txn-') ? readClaim(flags) : undefined,
    concurrency: flags['concurrency'] ?? '1n',
    rate: String(readRate(flags, note)),
    'time-limit': String(timeLimit),
    'operation-timeout': String(timeout),
    seeds: String(readCount(flags, 'test-count', 1)),
  };
}

/** A uniform delay lasts up to twice its mean. */
const maxLatency = maxDelay / 2;

function readLatency(flags: FlagValues): number {
  const latency = readNumber(flags, 'latency') ?? 0;
  if (latency >= 0 && latency <= maxLatency) return latency;
  throw new UsageError(`--latency must be from 0 to ${maxLatency} milliseconds; got ${latency}.`);
}

/** Returns the number of nodes, or else their names. */
function readNodes(flags: FlagValues): number | readonly string[] {
  const count = readNumber(flags, 'node-count');
  if (count !== undefined) return count;
  const file = readString(flags, 'nodes-file');
  const names = [
    ...(file === undefined ? [] : readNodesFile(file)),
    ...(readString(flags, 'nodes')?.split(/,\s*/) ?? []),
    ...((flags['node'] as readonly string[] | undefined) ?? []),
  ];
  return names.length === 0 ? ['n1', 'n2', 'n3', 'n4', 'n5'] : names;
}

function readNodesFile(file: string): readonly string[] {
  try {
    return readFileSync(file, 'utf8')
      .trim()
      .split(/\s*\n\s*/);
  } catch (error) {
    throw new UsageError(`Cannot read --nodes-file ${file}: ${messageOf(error)}.`, { cause: error });
  }
}

function readFaults(flags: FlagValues, nodeCount: number, timeLimit: number, note: (text: string) => void): FlagValues {
  const names = readString(flags, 'nemesis')?.split(',') ?? [];
  const other = names.find((name) => name.trim() !== 'partition');
  if (other !== undefined)
    throw new UsageError(`--nemesis must be partition; got "${other}". For other faults, use harness test --bin.`);
  if (names.length === 0) return {};
  if (nodeCount === 1) {
    note('A single node cannot be partitioned, so no fault is injected.');
    return {};
  }
  // Cap the nemesis interval at half the time limit. With a longer interval, a run could have no partition or be
  // partitioned throughout, and would be inconclusive.
  const given = readSeconds(flags, 'nemesis-interval');
  const interval = Math.min(given ?? 10, timeLimit / 2);
  if (given !== undefined && interval < given) note(`Using --nemesis-interval ${interval}, half of the time limit.`);
  return { nemesis: 'partition:jepsen', 'nemesis-interval': String(interval) };
}

function readRate(flags: FlagValues, note: (text: string) => void): number {
  const rate = readNumber(flags, 'rate') ?? 5;
  const [minRate] = rateLimits;
  if (rate < 0 || rate >= minRate) return rate;
  note(`Using --rate ${minRate}, the lowest rate.`);
  return minRate;
}

const keyOptions = { 'key-count': 'keys', 'max-writes-per-key': 'max-writes-per-key' };

/** Returns the arguments of `--set`. As in Maelstrom, a flag that does not apply to the workload is ignored. */
function readWorkloadOptions(flags: FlagValues, workload: string): readonly string[] {
  const options = workload.startsWith('txn-')
    ? { ...keyOptions, 'max-txn-length': 'max-txn-length' }
    : workload === 'kafka'
      ? keyOptions
      : {};
  return Object.entries<string>(options).flatMap(([flag, option]) =>
    flags[flag] === undefined ? [] : `${option}=${readCount(flags, flag, 1)}`,
  );
}

/**
 * Returns the strongest model in `--consistency-models`, named as `--claim` expects. Returns undefined if the default
 * claim applies.
 */
function readClaim(flags: FlagValues): string | undefined {
  const levels = (readString(flags, 'consistency-models') ?? 'strict-serializable')
    .split(',')
    .map((name) => findGuarantee(name, anyTransactionModels));
  const strongest = levels.find((level) =>
    levels.every((other) => level === other || impliesTransactionModel(level, other)),
  );
  if (strongest === undefined)
    throw new UsageError(`None of ${levels.join(', ')} implies the others. Run one test for each model.`);
  return strongest === 'strict-serializable' ? undefined : strongest;
}
