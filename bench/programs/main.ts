/**
 * `npm run bench:programs [routing] [latency] [raft]`: measures the testing of node programs against its targets, and
 * exits with 1 if one is missed. Needs Linux for virtual time, and Go for `raft`.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Operation, pairOperations } from 'knossos-ts';
import { programCatalogue } from '../../src/catalogue/built-in.ts';
import { chooseEnvironment } from '../../src/campaigns/environments.ts';
import { savingSettings } from '../../src/campaigns/run-test.ts';
import { formatCount } from '../../src/core/format.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import type { FinishedRun } from '../../src/run/finish.ts';
import type { ProgramSystem } from '../../src/protocol/system.ts';
import { totalCpuSeconds } from '../../src/environments/supervisor/supervised-cpu.ts';
import { measure, perCpuSecond } from '../figure.ts';
import { runTrial } from '../../src/campaigns/trial.ts';

const folder = mkdtempSync(join(tmpdir(), 'harness-bench-'));
const node = (...args: readonly string[]): ProgramSystem['command'] => ({
  path: process.execPath,
  args: [fileURLToPath(new URL('./node.js', import.meta.url)), ...args],
});

function printResult(name: string, text: string, isMet: boolean): void {
  process.stdout.write(`${name.padEnd(16)}${isMet ? 'met   ' : 'MISSED'}  ${text}\n`);
  if (!isMet) process.exitCode = 1;
}

/**
 * Runs and checks a test, and saves its history and logs. Reports are not rendered, because their cost is mostly fixed.
 */
async function runTest(
  command: ProgramSystem['command'],
  name: 'local' | 'sim',
  request: Omit<PlanRequest, 'system' | 'seed'>,
): Promise<FinishedRun> {
  const choice = await chooseEnvironment(name);
  const signal = new AbortController().signal;
  const environment = await choice.open({ tryPackets: false, pull: 'never', progress: () => {}, signal });
  const test = expand({ ...request, system: 'node', seed: 1 }, choice, programCatalogue('node', command));
  const finished = await runTrial({ ...savingSettings({ store: folder }), test, environment, signal });
  const { exitCode, headline, reasons } = finished.report.outcome;
  if (exitCode !== 0) throw new Error([headline, ...reasons].join('\n'));
  return finished;
}

/** Measures message throughput: three nodes pass 300 messages around as fast as the harness can route them. */
async function routing(): Promise<void> {
  let overhead = 0;
  const figure = await measure('routing', 'messages', async () => {
    const { report } = await runTest(node('100'), 'local', { workload: 'echo', nodeCount: 3, timeLimit: 5 });
    overhead = report.durations.setup + report.durations.check;
    return report.messages?.all ?? 0;
  });
  // Use wall-clock time. The run's own clock stops while the harness lags, so it would overstate the rate.
  const rate = Math.floor(figure.count / (figure.seconds - overhead));
  const perCpu = `${formatCount(Math.floor(perCpuSecond(figure)))} per CPU second of the harness`;
  printResult('routing', `${formatCount(rate)} messages per second (target 20,000); ${perCpu}`, rate >= 20_000);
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
 * Returns the ideal stable latency of each broadcast, sorted, assuming that each hop takes exactly `hopMs` and nothing
 * else takes time. A broadcast's stable latency is the time until the start of the last read that misses it.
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

/** Measures broadcast latency in challenge 3d of Gossip Glomers, with a node program that floods the grid. */
async function latency(): Promise<void> {
  const load = { nodeCount: gridSide ** 2, concurrency: '1n', rate: 100, timeLimit: 10 };
  const request = { workload: 'broadcast', network: { delay: hopMs }, ...load };
  for (const environment of ['local', 'sim'] as const) {
    const { report, history } = await runTest(node(), environment, request);
    const theory = theoreticalLatencies(pairOperations(history));
    const measured = report.workloadFigures?.values['stableLatencies'] as readonly {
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

/** Measures the example Raft program on virtual time, including node startup and the checks. */
async function raft(): Promise<void> {
  const program = join(folder, 'raft');
  const source = fileURLToPath(new URL('../../../examples/programs/raft.go', import.meta.url));
  execFileSync('go', ['build', '-o', program, source], { stdio: 'inherit' });
  const command = { path: program, args: [] };
  const request = { workload: 'lin-kv', nodeCount: 3, rate: 30 };
  // The first run may have to build the supervisor.
  await runTest(command, 'sim', { ...request, timeLimit: 5 });
  const before = await totalCpuSeconds();
  const { count, cpuSeconds } = await measure('raft', 'virtual seconds', async () => {
    const { report } = await runTest(command, 'sim', { ...request, timeLimit: 60 });
    return report.durations.run;
  });
  const nodeSeconds = (await totalCpuSeconds()) - before - cpuSeconds;
  const own = cpuSeconds / count;
  const children = nodeSeconds / count;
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
