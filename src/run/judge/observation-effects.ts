/** Decides what each kind of observation means for a run. */
import { describeObservation } from '../../core/observed/observation-text.ts';
import type { Observation } from '../../core/observed/observations.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { RunPlan } from '../plan/plan.ts';
import { type MarkEvent, observationsIn } from '../history/marks.ts';

/**
 * What an observation, such as an interruption or a node's exit, does to a run. No effect counts against the system.
 *
 * - `failure`: the run ends at once, and is inconclusive.
 * - `incomplete`: a phase was not completed, so the run is at best inconclusive.
 * - `gap`: the run tested too little to pass. A violation still counts.
 * - `remark`: shown with the verdict, in the console, on the report page and in results.json.
 * - `console-only`: printed as a warning after the run, and not shown on the report page.
 * - `evidence`: has no effect by itself. A check or a notice (src/report/notices.ts) may use it and show it. For
 *   example, excuses/exits.ts may fail a run because a node exited, and excuses/assertions.ts because an assertion
 *   failed.
 */
type Effect = 'failure' | 'incomplete' | 'gap' | 'remark' | 'console-only' | 'evidence';

const effects: { readonly [Kind in Observation['kind']]: Effect } = {
  'environment-error': 'failure',
  spin: 'failure',
  'external-pause': 'failure',
  'unreadable-log': 'failure',

  interruption: 'incomplete',
  'unsaved-history': 'incomplete',
  'not-ready': 'incomplete',
  'late-healing': 'incomplete',
  'no-more-writes': 'incomplete',
  'late-final-reads': 'incomplete',
  'unowned-keys': 'incomplete',
  'step-budget': 'incomplete',
  'message-loop': 'incomplete',
  'skipped-liveness': 'incomplete',
  'undecided-liveness': 'incomplete',

  'unused-volumes': 'gap',
  'unread-assertions': 'gap',

  'store-remark': 'remark',
  'pod-restarts': 'remark',
  'relay-outages': 'remark',
  'abandoned-tour': 'remark',
  'ext4-control': 'remark',
  'skipped-second-recovery': 'remark',
  'uncompared-replicas': 'remark',

  blocked: 'console-only',
  'ignored-requests': 'console-only',
  'failed-service': 'console-only',
  'fell-behind': 'console-only',
  'unconnected-nodes': 'console-only',
  'skipped-services': 'console-only',
  'spared-dependency': 'console-only',
  'unfinished-job': 'console-only',
  'outside-file': 'console-only',
  'shared-file': 'console-only',
  'untracked-file': 'console-only',

  'repeated-call': 'evidence',
  'ended-attempt': 'evidence',
  'refused-call': 'evidence',
  'false-suspicion': 'evidence',
  'node-warning': 'evidence',
  unstarted: 'evidence',
  'pending-restart': 'evidence',
  'half-open': 'evidence',
  'silent-node': 'evidence',
  'differing-replicas': 'evidence',
  'unserving-majority': 'evidence',
  'unserving-group': 'evidence',
  'clock-control': 'evidence',
  'finished-tour': 'evidence',
  'recovered-disk': 'evidence',
  exit: 'evidence',
  'assertion-after-stall': 'evidence',
  'failed-assertion': 'evidence',
  properties: 'evidence',
  'cut-assertion': 'evidence',
};

export const effectOf = ({ kind }: Observation): Effect => effects[kind];

export const withEffect = (all: readonly Observation[], effect: Effect): readonly Observation[] =>
  all.filter((one) => effectOf(one) === effect);

export function listWarnings(marks: readonly MarkEvent[], report: RunReport, plan: RunPlan): readonly string[] {
  const all = observationsIn(marks);
  const silent = all.filter(({ kind }) => kind === 'silent-node' && isSilenceRelevant(report, plan));
  return [...withEffect(all, 'console-only'), ...silent].map(describeObservation);
}

/**
 * Whether to warn that a node was still running at the end of the run, but did not respond. The warning is printed only
 * if it may explain one of these results:
 * - The run could neither pass nor fail (exit code 2).
 * - A node did not start again.
 * - The cluster stopped making progress. This case does not apply with `--liveness`, because harness may then keep
 *   nodes down on purpose.
 */
const isSilenceRelevant = ({ outcome, findings }: RunReport, plan: RunPlan): boolean =>
  outcome.exitCode === 2 ||
  findings.some(({ kind }) => kind === 'no-restart' || (kind === 'liveness' && !plan.liveness));
