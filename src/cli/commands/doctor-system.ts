/** `harness doctor --system`: runs a store twice in simulation, and reports whether the runs are identical. */
import { formatDuration } from '../../core/time-format.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { Interruption, UnsupportedError, UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { inSeconds, nanoseconds, seconds } from '../../core/time.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import { type Step, describeFirstDifference } from '../../campaigns/explore/determinism.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { run } from '../../run/run.ts';
import type { RunReport } from '../../report/run-report.ts';
import { requireSupervisor } from '../../environments/supervisor/supervised-process.ts';
import { totalCpuSeconds } from '../../environments/supervisor/supervised-cpu.ts';
import { catalogue as own } from '../catalogue.ts';
import { configure } from '../configuration.ts';
import { readRequest } from '../execution/request.ts';
import { planTest, savingSettings } from '../execution/run-test.ts';
import { type FlagValues, defaultResultsFolder, readNumber, readString } from '../flag-values.ts';
import { type Terminal, interruptible } from '../terminal.ts';

/** The output of `--json`. */
export interface Diagnosis {
  readonly system: string;
  /** `untested` means that no operation succeeded, in which case identical runs prove little. */
  readonly result: 'repeats' | 'differs' | 'unsupported' | 'untested';
  readonly exitCode: 0 | 2;
  readonly headline: string;
  /** Why the store is not deterministic, or null if it is. */
  readonly reason: string | null;
  /** The first run. Null if the store did not start. */
  readonly run: RunFacts | null;
}

interface RunFacts {
  readonly version: string | null;
  readonly nodes: number;
  readonly okOperations: number;
  /** The nemeses with a confirmed fault. */
  readonly faults: readonly string[];
  /** The headline of the run's verdict. The verdict does not affect the diagnosis. */
  readonly verdict: string;
  readonly virtualSeconds: number;
  /** The CPU time of harness, the servers, the clients and their supervisors. */
  readonly cpuSeconds: number;
  readonly warnings: readonly string[];
  readonly command: string;
}

interface Trial {
  readonly facts: RunFacts;
  readonly steps: readonly Step[];
  /** Why the simulation ended the run early, or null. */
  readonly failure: string | null;
}

/** Resolves to exit code 0 if the store is deterministic, and to 2 otherwise. */
export async function doctorSystemCommand(given: FlagValues, { print, note }: Terminal): Promise<number> {
  if ((readString(given, 'env') ?? 'sim') !== 'sim')
    throw new UsageError('doctor tries a system only in simulation. Remove --env.');
  const { catalogue, flags, source } = await configure(given, own);
  const { system, workload, nodeCount: requested, set } = readRequest(flags, Object.keys(catalogue.systems));
  const nodeCount = requested ?? catalogue.systems[system]?.nodeCount ?? 3;
  const seed = readNumber(given, 'seed') ?? 1;
  const request = { system, workload, nodeCount, set, seed, source, nemesis: 'all', timeLimit: 10, rate: 25 };
  const diagnosis = await interruptible(
    { note },
    (signal) => diagnose(request, catalogue, note, signal),
    'Interrupted: stopping the nodes.',
  );
  print(given['json'] === true ? JSON.stringify(diagnosis, null, 2) : formatDiagnosis(diagnosis));
  return diagnosis.exitCode;
}

async function diagnose(
  request: PlanRequest,
  catalogue: Catalogue,
  note: Terminal['note'],
  signal: AbortSignal,
): Promise<Diagnosis> {
  const chosen = { environment: simulation(), reason: 'doctor was given a system' };
  const plan = (): Test => planTest({ request, chosen, catalogue }, request.seed);
  const { name, title = name, kind } = plan().system;
  const conclude = (result: Diagnosis['result'], reason: string | null, facts: RunFacts | null): Diagnosis => {
    const headline = `${title} ${predicates[result]}.`;
    return { system: name, result, exitCode: result === 'repeats' ? 0 : 2, headline, reason, run: facts };
  };
  note(`Running ${title} twice in simulation, with faults and seed ${request.seed}.`);
  try {
    // Compile the supervisor now, so that compiling does not count toward the measured cost of a run.
    if (capabilitiesOf({ kind }).isSupervised) requireSupervisor();
    const first = await runTrial(plan, signal);
    if (first.failure !== null) return conclude('unsupported', first.failure, first.facts);
    if (first.facts.okOperations === 0) return conclude('untested', 'No operation succeeded.', first.facts);
    const difference = describeFirstDifference(first.steps, (await runTrial(plan, signal)).steps);
    return conclude(difference === null ? 'repeats' : 'differs', difference, first.facts);
  } catch (error) {
    if (error instanceof UnsupportedError) return conclude('unsupported', error.message, null);
    throw error;
  }
}

const predicates = {
  repeats: 'repeats in simulation: two runs with the same seed were identical',
  differs: 'runs in simulation, but does not repeat',
  unsupported: 'cannot be simulated',
  untested: 'starts in simulation, but does not serve its clients',
} as const satisfies Record<Diagnosis['result'], string>;

async function runTrial(plan: () => Test, signal: AbortSignal): Promise<Trial> {
  const steps: Step[] = [];
  const environment = simulation({ observe: (at, who, kind, input) => void steps.push({ at, who, kind, input }) });
  const settings = { ...savingSettings({ store: defaultResultsFolder }), resultsFolder: null };
  const cpuBefore = await totalCpuSeconds();
  const { report, warnings } = await run({ ...settings, test: plan(), completed: plan, environment, signal });
  if (signal.aborted) throw new Interruption('Interrupted before there was a result.');
  const facts: RunFacts = {
    version: report.versions.store ?? null,
    nodes: report.plan.nodes.length,
    okOperations: report.counts.ok,
    faults: [...new Set(report.faults.filter(({ proof }) => proof.held).map(({ nemesis }) => nemesis))].toSorted(),
    verdict: report.outcome.headline,
    virtualSeconds: inSeconds(nanoseconds(steps.at(-1)?.at ?? 0)),
    cpuSeconds: (await totalCpuSeconds()) - cpuBefore,
    warnings,
    command: report.command,
  };
  return { facts, steps, failure: findEnvironmentFailure(report) };
}

const findEnvironmentFailure = ({ coverage }: RunReport): string | null =>
  coverage.map(({ text }) => /The environment failed: (.*)/s.exec(text)?.[1]).find(Boolean) ?? null;

function formatDiagnosis({ exitCode, headline, reason, run: facts }: Diagnosis): string {
  const reasons = reason === null ? [] : reason.split('\n').map((line) => `  ${line}`);
  const rows = facts === null ? [] : ['', ...listFacts(facts).map(([label, text]) => `  ${label.padEnd(12)}${text}`)];
  return [`${exitCode === 0 ? '✓' : '?'} ${headline}`, ...reasons, ...rows].join('\n');
}

function listFacts(facts: RunFacts): readonly (readonly [label: string, text: string])[] {
  const [cpu, virtual] = [facts.cpuSeconds, facts.virtualSeconds].map((time) => formatDuration(seconds(time)));
  return [
    ...(facts.version === null ? [] : [['version', facts.version] as const]),
    ['run', `${pluralize(facts.nodes, 'node')}, ${pluralize(facts.okOperations, 'successful operation')}`],
    ['faults', facts.faults.length === 0 ? 'none confirmed' : facts.faults.join(', ')],
    ['cost', `${cpu} of CPU time for ${virtual} of virtual time, including startup`],
    ['verdict', facts.verdict],
    ...facts.warnings.map((warning) => ['warning', warning] as const),
    ['repeat', facts.command],
  ];
}
