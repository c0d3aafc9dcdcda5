/** Sums up a run in one row. */
import type { Evidence, Incident } from '../../src/report/incident.ts';
import type { RunOutcome, RunReport } from '../../src/report/run-report.ts';
import type { RunSummary } from '../../src/report/run-summary.ts';
import { figuresOf } from '../../src/report/figures.ts';
import { modelNoun } from '../../src/report/labels.ts';
import { incidentsOf } from '../incidents.ts';
import { meanwhile } from './meanwhile.ts';
import { planOf, setOf } from './plan-words.ts';
import { reasonsOf, verdictOf } from '../verdict.ts';

/**
 * A row with a planted bug shows whether harness finds it. If it does not, the row is undecided, although the system kept its
 * promise.
 */
export const rowCodeOf = ({ exitCode }: Pick<RunOutcome, 'exitCode'>, bug: string | null): RunOutcome['exitCode'] =>
  exitCode === 0 && bug !== null ? 2 : exitCode;

export const missedText = (bug: string): string => `The planted bug ${bug} was not found.`;

/** `folder`: the name of the run in the store, or null if it was not kept. */
export function summaryOf(run: RunReport, folder: string | null = run.name): RunSummary {
  const { plan, outcome, durations, startedAt } = run;
  const incidents = outcome.exitCode === 1 ? incidentsOf(run).filter(({ promised }) => promised) : [];
  const [first] = incidents;
  return {
    ...identityOf({ ...plan, nemesis: plan.nemeses.join(',') }, run.command),
    ...(run.versions.store === undefined ? {} : { version: run.versions.store }),
    seeds: { first: plan.seed, count: 1, failed: outcome.exitCode === 1 ? 1 : 0 },
    startedAt,
    seconds: durations.setup + durations.run + durations.check,
    kind: outcome.kind,
    exitCode: rowCodeOf(outcome, plan.bug),
    brief: first === undefined ? briefOf(run) : troubleOf(first),
    sentence: first?.sentence ?? sentenceWithout(run),
    failures: first === undefined ? 0 : incidents.reduce((sum, { keyCount }) => sum + Math.max(1, keyCount), 0),
    during: first === undefined ? null : meanwhile(first, run),
    folder,
    holds: run.consistency?.holds ?? run.models.flatMap(({ model, valid }) => (valid === true ? [model] : [])),
    figures: figuresOf(run),
  };
}

export type Identity = Pick<
  RunSummary,
  'title' | 'system' | 'bug' | 'set' | 'workload' | 'nemesis' | 'environment' | 'plan' | 'repeat'
>;

/** What was tested. `command` repeats it. */
export function identityOf(
  {
    system,
    bug,
    workload,
    environment,
    nemesis,
  }: Pick<RunSummary, 'system' | 'bug' | 'workload' | 'environment' | 'nemesis'>,
  command: string,
): Identity {
  const tested = { system, bug, set: setOf(command), workload, nemesis: nemesis === '' ? 'none' : nemesis };
  return { ...tested, title: titleOf(tested), environment, plan: planOf(command), repeat: command };
}

type Titled = Pick<RunSummary, 'system' | 'bug' | 'set' | 'workload' | 'nemesis'>;

/** `raft × partition`; the bug, the options and the workload only if they are not the usual ones. */
export function titleOf({ system, bug, set, workload, nemesis }: Titled): string {
  const variant = [...(bug === null ? [] : [`bug ${bug}`]), ...(set === '' ? [] : [set])].join(', ');
  const who = variant === '' ? system : `${system} (${variant})`;
  return `${who} × ${nemesis === 'none' ? 'no faults' : nemesis}${workload === 'register' ? '' : `, ${workload}`}`;
}

/** What broke: `linearizability violated`. */
function troubleOf({ models: [model], evidence, nodes }: Incident): string {
  return model === undefined ? troubles[evidence.kind](nodes[0] ?? 'a node') : `${modelNoun(model)} violated`;
}

const troubles: { readonly [kind in Evidence['kind']]: (node: string) => string } = {
  key: () => 'consistency violated',
  cycle: () => 'consistency violated',
  replicas: () => 'replicas diverged',
  crash: (node) => `${node} failed`,
  progress: () => 'no progress',
};

/** What is said of a run without an incident. */
export const outcomeWords: { readonly [kind in RunOutcome['kind']]: string } = {
  valid: 'passed',
  violated: 'claim violated',
  finding: 'failed',
  unknown: 'undecided',
  inconclusive: 'inconclusive',
};

/** What is said of a run without an incident; null if nothing is missing. */
function sentenceWithout(run: RunReport): string | null {
  const { outcome, plan } = run;
  if (outcome.exitCode === 0) return plan.bug === null ? null : missedText(plan.bug);
  return reasonsOf(run)[0] ?? outcome.headline;
}

function briefOf(run: RunReport): string {
  if (verdictOf(run) === 'missed') return 'bug not found';
  const held = run.models.find(({ claimed, judged, valid }) => claimed && judged && valid === true);
  return run.outcome.kind === 'valid' && held !== undefined
    ? `${modelNoun(held.model)} holds`
    : outcomeWords[run.outcome.kind];
}
