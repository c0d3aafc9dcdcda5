/** `replay --step`, `--at` and `--break`: repeats a replay once more, and saves the core file of a node. */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { traitsOf } from '../../core/environment-traits.ts';
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { NodeId } from '../../core/ids.ts';
import { unknownName } from '../../core/suggest.ts';
import { instant } from '../../core/time.ts';
import type { Environment } from '../../environments/environment.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import { hasSymbols } from '../../environments/supervisor/gdb.ts';
import { NodeStopper, type StopRequest, type StoppedNode } from '../../environments/supervisor/node-stopper.ts';
import { isGoBinary } from '../../catalogue/foreign-binary.ts';
import { buildSolution } from '../../catalogue/lab/build.ts';
import { adapterPackage } from '../../catalogue/lab/overlay.ts';
import { readSolution } from '../../catalogue/lab/solution.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { StorySentence } from '../../report/message-trace.ts';
import type { RunReport } from '../../report/run-report.ts';
import { findOnPath } from '../../run/results/find-on-path.ts';
import { quote } from '../../run/plan/command.ts';
import type { Test } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { DebugOptions } from '../options.ts';
import { type SavedRun, resolveSaved } from '../saved-runs/saved-run.ts';
import { runTrial } from '../trial.ts';

export interface SavedCore extends Pick<StoppedNode, 'node' | 'at' | 'line' | 'process'> {
  readonly step: { readonly number: number; readonly text: string } | undefined;
  /** The shell command that opens the core file. */
  readonly command: string;
  readonly notes: readonly string[];
}

/** Validates `--step`, `--at`, `--node`, `--break` and `--last` before the replay starts. Throws a UsageError. */
export function checkDebugOptions(saved: SavedRun, { step, at, node, last, break: line }: DebugOptions): void {
  const { plan, path } = saved;
  if (!traitsOf(plan.environment).isDeterministic)
    throw new UsageError(
      `${path} ran on real time, so its steps do not repeat. To stop a node, find the failure with explore or --env sim.`,
    );
  if (!capabilitiesOf(resolveSaved(saved).system).isSupervised)
    throw new UsageError(
      `${plan.system} runs inside harness, so a node has no core file. Print its state with effects.log, replay the run, and read the output with \`harness logs\`.`,
    );
  if (step !== undefined && at !== undefined) throw new UsageError('Use either --step or --at, not both.');
  if (last === true && (line === undefined || (step ?? at) === undefined))
    throw new UsageError('--last needs --break, and either --step or --at.');
  if (step === undefined && line === undefined && (at === undefined || node === undefined))
    throw new UsageError(
      at === undefined
        ? '--node needs --step, --at or --break.'
        : `--at needs a node, such as --node ${plan.nodes[0]}.`,
    );
  if (node !== undefined && !plan.nodes.includes(node as NodeId)) throw unknownName('node', node, plan.nodes);
  if (findOnPath('gdb') === undefined)
    throw new UsageError('gdb writes the core file, but it is not on your PATH. Install it: sudo apt install gdb');
}

/**
 * Runs `test` again, stops a node at the point that `options` selects, and writes that node's core file. The second
 * argument is a finished replay of `test`. `--step` refers to the numbered story in its report, and the core file goes
 * into its folder.
 */
export async function saveCore(
  test: Test,
  { report, folder }: FinishedRun,
  options: DebugOptions,
  signal: AbortSignal,
): Promise<SavedCore> {
  if (folder === null) throw new UsageError('The replay was not saved, so there is no folder for the core file.');
  const step = options.step === undefined ? undefined : findStep(report, options.step);
  const actors = (step?.actors ?? []).filter((actor): actor is NodeId => test.plan.nodes.includes(actor as NodeId));
  const named = options.node === undefined ? actors : [options.node as NodeId];
  const line = options.break;
  if (named.length === 0 && line === undefined)
    throw new UsageError(`Step ${step?.number} names no node. Choose one with --node.`);
  const nodes = line === undefined ? named.slice(0, 1) : named.length > 0 ? named : test.plan.nodes;
  const at = instant(step?.at ?? Math.round((options.at ?? 0) * 1e9));
  const repeat = (repeated: Test, environment: Environment): Promise<FinishedRun> =>
    runTrial({ test: repeated, environment, signal });
  const unoptimized = await buildUnoptimized(test);
  const trace = unoptimized && (await repeat(unoptimized, simulation({ abandon: signal }))).report.trace;
  const isSame = trace?.hash === report.trace?.hash;

  const debug = async (target: Pick<StopRequest, 'nodes' | 'at' | 'watchUntil'>): Promise<NodeStopper> => {
    const done = new AbortController();
    const request = { ...target, line, generatedFolder: adapterPackage, folder: join(folder.path, 'debug') };
    const stopper = new NodeStopper(request, () => done.abort());
    const environment = simulation({ abandon: AbortSignal.any([signal, done.signal]) });
    await repeat((isSame ? unoptimized : undefined) ?? test, {
      ...environment,
      deploy: (deployment, own) => environment.deploy({ ...deployment, debugger: stopper }, own),
    }).catch((error: unknown) => {
      if (!done.signal.aborted) throw error;
    });
    return stopper;
  };
  const hit = options.last === true ? (await debug({ nodes, at: instant(0), watchUntil: at })).lastHit() : undefined;
  const stopped = (await debug(hit === undefined ? { nodes, at } : { nodes: [hit.node], at: hit.at })).result();
  const { command, notes } = chooseDebugger(stopped);
  const optimized =
    'Without optimization the lab takes other steps, so this is the optimized build. It hides some variables.';
  return { ...stopped, step, command, notes: unoptimized === undefined || isSame ? notes : [optimized, ...notes] };
}

function findStep({ messageTrace }: RunReport, step: number | 'key'): StorySentence & { readonly number: number } {
  const story = messageTrace?.story ?? [];
  const index = step === 'key' ? story.findIndex(({ isDecisive }) => isDecisive) : step - 1;
  const found = story[index];
  if (found !== undefined) return { ...found, number: index + 1 };
  if (story.length === 0) throw new UsageError('This run has no story. Choose a time with --at.');
  const steps = story.map(({ text }, other) => `\n  ${other + 1}. ${text}`).join('');
  const missing = step === 'key' ? 'key step' : `step ${step}`;
  throw new UsageError(`The story has no ${missing}. Choose among its ${pluralize(story.length, 'step')}:${steps}`);
}

/**
 * For a Go lab exercise, rebuilds the solution without optimizations, so that a debugger can show all variables.
 * Returns the test with that build, or undefined for any other system.
 */
async function buildUnoptimized(test: Test): Promise<Test | undefined> {
  const { plan, system } = test;
  if (plan.source?.flag !== 'lab' || system.kind !== 'program') return undefined;
  const path = await buildSolution(readSolution(plan.source.path), plan.workload !== 'raft', ['-gcflags=./...=-N -l']);
  return { ...test, system: { ...system, command: { ...system.command, path } } };
}

function chooseDebugger({ executable, core }: StoppedNode): Pick<SavedCore, 'command' | 'notes'> {
  const files = [executable, core].map((path) => quote(relative('.', path))).join(' ');
  // libthread_db would list each thread a second time, under its virtual id and without registers.
  const gdb = `gdb -iex 'set libthread-db-search-path /' ${files}`;
  // Delve refuses all but three versions of Go, although it can read the others.
  const delve = `dlv core --check-go-version=false ${files}`;
  if (!hasSymbols(executable))
    return { command: gdb, notes: ['The executable has no debug symbols, so gdb cannot show its variables.'] };
  if (!isGoBinary(readFileSync(executable))) return { command: gdb, notes: [] };
  return findOnPath('dlv') === undefined
    ? { command: gdb, notes: [`Delve also shows goroutines and maps. If you install it: ${delve}`] }
    : { command: delve, notes: [] };
}
