/** `harness doctor --system`: runs a store twice in simulation, and reports whether the runs are identical. */
import { describeObservation } from '../../core/observed/observation-text.ts';
import { withEffect } from '../../run/judge/observation-effects.ts';
import { outputLines } from '../../../reports/index.ts';
import { type Step, describeFirstDifference } from '../../campaigns/seeds/determinism.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { buildRequest } from '../../campaigns/request.ts';
import { formatRunCommand, planTest, savingSettings } from '../../campaigns/run-test.ts';
import { catalogue as own } from '../../catalogue/built-in.ts';
import { loadDefinitions } from '../../catalogue/configuration.ts';
import { Interruption, UnsupportedError, UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { formatDuration } from '../../core/time-format.ts';
import { inSeconds, nanoseconds, seconds } from '../../core/time.ts';
import type { Environment } from '../../environments/environment.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import { totalCpuSeconds } from '../../environments/supervisor/supervised-cpu.ts';
import { findMachineLimitation } from '../../environments/supervisor/supervised-process.ts';
import { withNodes } from '../../frontend/nodes.ts';
import { withDefaults } from '../../frontend/options/defaults.ts';
import { type FlagValues, noChoices, readOptions } from '../../frontend/options/flag.ts';
import { testFlags } from '../../frontend/options/run-flags.ts';
import { placeSystems } from '../../frontend/placement.ts';
import { reportersOfBatches } from '../../frontend/run-reports.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import { writeReports } from '../../run/finish.ts';
import { readString } from '../flag-values.ts';
import { runTrial } from '../../campaigns/trial.ts';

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
  /** The command that shrinks the run. Set only if the run has failed and was saved. */
  readonly shrinkCommand?: string;
  /** Why the run did not pass: its unmet requirements, or its findings with the output that they quote. */
  readonly reasons: readonly string[];
  /** The folders of the runs. Those of a store are kept unless it passes and repeats. */
  readonly folders: readonly string[];
  readonly virtualSeconds: number;
  /** The CPU time of harness, the servers, the clients and their supervisors. */
  readonly cpuSeconds: number;
  readonly warnings: readonly string[];
  readonly command: string;
}

interface Trial {
  readonly facts: RunFacts;
  readonly steps: readonly Step[];
  readonly hasPassed: boolean;
  readonly discard: () => void;
  /** Why the simulation ended the run early, or null. */
  readonly failure: string | null;
}

/** Resolves to exit code 0 if the store is deterministic, and to 2 otherwise. */
export async function doctorSystemCommand(given: FlagValues, { print, note }: Terminal): Promise<number> {
  if ((readString(given, 'env') ?? 'sim') !== 'sim')
    throw new UsageError('doctor tries a system only in simulation. Remove --env.');
  const options = readOptions(testFlags(noChoices), given);
  const definitions = await withNodes(await loadDefinitions(options, own), { ...options, env: 'sim' }, { note });
  const { catalogue, source } = definitions;
  const { system, workload, nodeCount: requested, set } = buildRequest(withDefaults(options, definitions), definitions);
  const nodeCount = requested ?? catalogue.systems[system]?.nodeCount ?? 3;
  const seed = options.seed ?? 1;
  // The request sets no time limit or timeouts, so that they are derived from the store's measured timing.
  const request = { system, workload, nodeCount, set, seed, source, nemesis: ['all'], rate: 25 };
  const diagnosis = await interruptible(
    { note },
    (signal) => diagnose(request, catalogue, () => placeSystems(options, definitions, [system]), note, signal),
    'Interrupted: stopping the nodes.',
  );
  print(given['json'] === true ? JSON.stringify(diagnosis, null, 2) : formatDiagnosis(diagnosis));
  return diagnosis.exitCode;
}

async function diagnose(
  request: PlanRequest,
  catalogue: Catalogue,
  place: () => Promise<void>,
  note: Terminal['note'],
  signal: AbortSignal,
): Promise<Diagnosis> {
  const chosen = { environment: simulation(), reason: 'doctor was given a system' };
  const plan = (): Test => planTest({ request, chosen, catalogue }, request.seed);
  const { name, title = name } = plan().system;
  const conclude = (result: Diagnosis['result'], reason: string | null, facts: RunFacts | null): Diagnosis => {
    const headline = `${title} ${predicates[result]}.`;
    return { system: name, result, exitCode: result === 'repeats' ? 0 : 2, headline, reason, run: facts };
  };
  try {
    // This also compiles the supervisor, so that compiling does not count toward the measured cost of a run.
    await place();
    note(`Running ${title} twice in simulation, with faults and seed ${request.seed}.`);
    const first = await tryRun(plan, signal);
    if (first.failure !== null) return conclude('unsupported', first.failure, first.facts);
    if (first.facts.okOperations === 0) return conclude('untested', 'No operation succeeded.', first.facts);
    const second = await tryRun(plan, signal);
    const difference = describeFirstDifference(first.steps, second.steps);
    if (difference !== null)
      return conclude('differs', withLimitation(difference), {
        ...first.facts,
        folders: [...first.facts.folders, ...second.facts.folders],
      });
    second.discard();
    if (first.hasPassed) first.discard();
    return conclude('repeats', null, first.hasPassed ? { ...first.facts, folders: [] } : first.facts);
  } catch (error) {
    if (error instanceof UnsupportedError) return conclude('unsupported', error.message, null);
    throw error;
  }
}

function withLimitation(difference: string): string {
  const limitation = findMachineLimitation();
  return limitation === null ? difference : `A possible cause: on this machine, ${limitation}.\n${difference}`;
}

const maxReasons = 4;

const predicates = {
  repeats: 'repeats in simulation: two runs with the same seed were identical',
  differs: 'runs in simulation, but does not repeat',
  unsupported: 'cannot be simulated',
  untested: 'starts in simulation, but does not serve its clients',
} as const satisfies Record<Diagnosis['result'], string>;

async function tryRun(plan: () => Test, signal: AbortSignal): Promise<Trial> {
  const steps: Step[] = [];
  const observed = [
    simulation({ observe: (at, who, kind, input, detail) => void steps.push({ at, who, kind, input, detail }) }),
  ];
  // Observe only the first deployment. A failed run is repeated for its message diagram.
  const plain = simulation();
  const environment: Environment = { ...plain, deploy: (...args) => (observed.pop() ?? plain).deploy(...args) };
  const resultsFolder = capabilitiesOf(plan().system).isSupervised ? defaultResultsFolder : null;
  const settings = { ...savingSettings({ store: defaultResultsFolder }), resultsFolder, keepData: 'always' } as const;
  const cpuBefore = await totalCpuSeconds();
  const finished = await runTrial({ ...settings, test: plan(), completed: plan, environment, signal });
  if (signal.aborted) throw new Interruption('Interrupted before there was a result.');
  const { report, warnings, folder } = finished;
  const hasPassed = report.outcome.exitCode === 0;
  const failure = findEnvironmentFailure(report);
  const reasons = report.outcome.reasons.slice(
    0,
    report.outcome.exitCode === 1 ? Math.min(1, report.findings.length) : maxReasons,
  );
  const facts: RunFacts = {
    version: report.versions.store ?? null,
    nodes: report.plan.nodes.length,
    okOperations: report.counts.ok,
    faults: [...new Set(report.faults.filter(({ proof }) => proof.held).map(({ nemesis }) => nemesis))].toSorted(),
    verdict: report.outcome.headline,
    ...(report.outcome.exitCode === 1 &&
      folder !== null && { shrinkCommand: formatRunCommand('shrink', folder.path, { store: defaultResultsFolder }) }),
    reasons: hasPassed || failure !== null ? [] : [...reasons, ...outputLines(report)],
    folders: folder === null ? [] : [folder.path],
    virtualSeconds: inSeconds(nanoseconds(steps.at(-1)?.at ?? 0)),
    cpuSeconds: (await totalCpuSeconds()) - cpuBefore,
    warnings,
    command: report.command,
  };
  const files = reportersOfBatches.filter(({ name }) => name !== 'console');
  if (folder !== null && !hasPassed) await writeReports(finished, files, { print: () => {}, colour: false });
  const discard = (): void => void (folder && discardRun(defaultResultsFolder, folder));
  return { facts, steps, hasPassed, discard, failure };
}

function findEnvironmentFailure({ reasonData = [] }: RunReport): string | null {
  const observations = reasonData.flatMap((reason) => (reason.kind === 'coverage' ? (reason.observations ?? []) : []));
  return withEffect(observations, 'failure').map(describeObservation).join(' ') || null;
}

function formatDiagnosis({ exitCode, headline, reason, run: facts }: Diagnosis): string {
  const reasons = reason === null ? [] : reason.split('\n').map((line) => `  ${line}`);
  const rows =
    facts === null
      ? []
      : [
          '',
          ...listFacts(facts).map(([label, text]) => `  ${label.padEnd(12)}${text.replaceAll('\n', '\n'.padEnd(15))}`),
        ];
  // A short search may miss this failure, so it must not go unnoticed below the check mark.
  const failure =
    exitCode === 0 && facts?.shrinkCommand !== undefined
      ? [`  Both runs failed, as the verdict below shows. To find the cause: ${facts.shrinkCommand}`]
      : [];
  return [`${exitCode === 0 ? '✓' : '?'} ${headline}`, ...failure, ...reasons, ...rows].join('\n');
}

function listFacts(facts: RunFacts): readonly (readonly [label: string, text: string])[] {
  const [cpu, virtual] = [facts.cpuSeconds, facts.virtualSeconds].map((time) => formatDuration(seconds(time)));
  return [
    ...(facts.version === null ? [] : [['version', facts.version] as const]),
    ['run', `${pluralize(facts.nodes, 'node')}, ${pluralize(facts.okOperations, 'successful operation')}`],
    ['faults', facts.faults.length === 0 ? 'none confirmed' : facts.faults.join(', ')],
    ['cost', `${cpu} of CPU time for ${virtual} of virtual time, including startup`],
    ['verdict', [facts.verdict, ...facts.reasons].join('\n')],
    ...facts.warnings.map((warning) => ['warning', warning] as const),
    ...facts.folders.map((folder) => ['saved', folder] as const),
    ['repeat', facts.command],
  ];
}
