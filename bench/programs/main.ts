/**
 * `npm run bench:programs [routing] [latency] [raft]`: measures the testing of node programs against its targets, and
 * exits with 1 if one is missed. Needs Linux for virtual time, and Go for `raft`.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Operation, pairOperations, parseJsonLines } from 'knossos-ts';
import { main } from '../../src/cli/main.ts';
import { formatCount } from '../../src/core/format.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { measure, perCpuSecond } from '../figure.ts';

const folder = mkdtempSync(join(tmpdir(), 'harness-bench-'));
const node = [process.execPath, '--bin-arg', fileURLToPath(new URL('./node.js', import.meta.url))];

function printResult(name: string, text: string, isMet: boolean): void {
  process.stdout.write(`${name.padEnd(16)}${isMet ? 'met   ' : 'MISSED'}  ${text}\n`);
  if (!isMet) process.exitCode = 1;
}

async function runTest(flags: string, program: readonly string[]): Promise<RunReport> {
  const output: string[] = [];
  const notes: string[] = [];
  const terminal = {
    print: (text: string) => output.push(text),
    note: (text: string) => notes.push(text),
    colour: false,
  };
  const args = ['test', ...flags.split(' '), '--seed', '1', '--json', '--store', folder, '--bin', ...program];
  if ((await main(args, terminal)) !== 0)
    throw new Error(`${args.join(' ')} failed:\n${[...notes, ...output].join('\n')}`);
  return JSON.parse(output.join('\n')) as RunReport;
}

/** Three nodes pass 300 messages around as fast as the harness routes them. */
async function routing(): Promise<void> {
  let seconds = 0;
  const figure = await measure('routing', 'messages', async () => {
    const { messages, durations } = await runTest('--workload echo --node-count 3 --time-limit 5', [
      ...node,
      '--bin-arg',
      '100',
    ]);
    seconds = durations.run;
    return messages?.all ?? 0;
  });
  const [rate, perCpu] = [figure.count / seconds, perCpuSecond(figure)].map(Math.round) as [number, number];
  const text = `${formatCount(rate)} messages per second (target 20,000); ${formatCount(perCpu)} per CPU second of the harness`;
  printResult('routing', text, rate >= 20_000);
}

const gridSide = 5;
const hopMs = 100;

/** The number of hops between the nodes of two operations. */
function distance(...operations: readonly [Operation, Operation]): number {
  const [one, other] = operations.map(({ node: name = '' }) => Number(name.slice(1))) as [number, number];
  const rows = Math.floor(one / gridSide) - Math.floor(other / gridSide);
  return Math.abs(rows) + Math.abs((one % gridSide) - (other % gridSide));
}

/**
 * Returns the sorted stable latencies that these calls would have if each hop took exactly the latency and nothing else
 * took time. The stable latency of a broadcast lasts until the start of the last read that misses it.
 */
function theoreticalLatencies(operations: readonly Operation[]): readonly number[] {
  const reads = operations.filter(({ f }) => f === 'read');
  const stableLatency = (broadcast: Operation): number => {
    const ages = reads.map((read) => ({ read, age: (read.invokedAt - broadcast.invokedAt) / 1e6 }));
    return Math.max(0, ...ages.flatMap(({ read, age }) => (age < hopMs * distance(broadcast, read) ? age : [])));
  };
  return operations
    .filter(({ f }) => f === 'broadcast')
    .map(stableLatency)
    .toSorted((one, other) => one - other);
}

/** Challenge 3d of Gossip Glomers, with a node that floods the grid. */
async function latency(): Promise<void> {
  for (const environment of ['local', 'sim']) {
    const flags = `--workload broadcast --node-count ${gridSide ** 2} --concurrency 1n --rate 100 --time-limit 10`;
    const { name, workloadFigures } = await runTest(`${flags} --latency ${hopMs} --env ${environment}`, node);
    const { events } = parseJsonLines(readFileSync(join(folder, name, 'history.jsonl'), 'utf8'));
    const theory = theoreticalLatencies(pairOperations(events));
    const measured = workloadFigures?.values['stableLatencies'] as readonly {
      quantile: number;
      milliseconds: number;
    }[];
    for (const { quantile, milliseconds } of measured.filter((one) => one.quantile > 0)) {
      const expected = theory[Math.min(theory.length - 1, Math.floor(quantile * theory.length))] ?? Number.NaN;
      const error = milliseconds / expected - 1;
      const text = `quantile ${quantile}: ${milliseconds.toFixed(0)} ms, in theory ${expected.toFixed(0)} ms (${(100 * error).toFixed(1)}%; target within 10%)`;
      printResult(`latency, ${environment}`, text, Math.abs(error) <= 0.1);
    }
  }
}

/** The CPU seconds of the descendants that have exited: `cutime` and `cstime` of proc(5), in hundredths of a second. */
function childCpuSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

/** The example Raft on virtual time, including the start of the nodes, the checks and the reports. */
async function raft(): Promise<void> {
  const program = join(folder, 'raft');
  const source = fileURLToPath(new URL('../../../examples/programs/raft.go', import.meta.url));
  execFileSync('go', ['build', '-o', program, source], { stdio: 'inherit' });
  const flags = '--workload lin-kv --node-count 3 --rate 30 --env sim';
  // The first run may have to build the supervisor.
  await runTest(`${flags} --time-limit 5`, [program]);
  const before = childCpuSeconds();
  const { count, cpuSeconds } = await measure('raft', 'virtual seconds', async () => {
    const { durations } = await runTest(`${flags} --time-limit 60`, [program]);
    return durations.run;
  });
  const [own, children] = [cpuSeconds / count, (childCpuSeconds() - before) / count];
  const parts = `harness ${own.toFixed(3)}, nodes and supervisors ${children.toFixed(3)}`;
  printResult(
    'raft',
    `${(own + children).toFixed(3)} CPU seconds per virtual second (target 0.1): ${parts}`,
    own + children <= 0.1,
  );
}

const selected = process.argv.slice(2);
try {
  for (const [name, part] of Object.entries({ routing, latency, raft }))
    if (selected.length === 0 || selected.includes(name)) await part();
} finally {
  rmSync(folder, { recursive: true, force: true });
}
