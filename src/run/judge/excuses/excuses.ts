/** Lists the events that did not count against the system. `--fail-on` can turn some of these events into findings. */
import { nodeId } from '../../../core/ids.ts';
import type { NodeWarning } from '../../../core/node-warnings.ts';
import { describeObservation } from '../../../core/observation-text.ts';
import { type Observation, ofKind } from '../../../core/observations.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import type { Excuse } from '../../../report/excuses.ts';
import type { FindingReport } from '../../../report/run-report.ts';
import type { Test } from '../../plan/plan.ts';
import { type MarkEvent, observationsIn, warningsIn } from '../../history/marks.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { firstLine } from '../../facts/findings.ts';
import { exceedsSurvival } from '../../plan/survival.ts';

/** An excuse with its node and time, which `--fail-on` needs to turn the excuse into a finding. */
type Event = Excuse & Pick<FindingReport, 'node' | 'at'>;

interface Run {
  readonly marks: readonly MarkEvent[];
  readonly faults: readonly LoggedFault[];
}

function toEvent(
  test: Test,
  { faults, marks }: Run,
  { kind: rule, isFromStatus, nodes, at, text }: NodeWarning,
): Event {
  const event = { node: nodes.at(-1) ?? '', at, text };
  if (rule === 'exit-after-stall') return { kind: 'crash', ...event };
  if (isFromStatus !== true) return { kind: 'warning', rule, ...event };
  // Excuse the warning if the store's data need not survive the earlier crashes. A node that lost its data may have
  // lost its term too. Its own exit has the same effect as a kill.
  const earlier = faults.filter(({ begunAt }) => begunAt <= at).map(({ begin }) => begin.fault);
  for (const exit of ofKind(observationsIn(marks), 'exit'))
    if (exit.at <= at && nodes.includes(exit.node)) earlier.push({ kind: 'kill', nodes: [nodeId(exit.node)] });
  return test.system.kind === 'store' && exceedsSurvival(test, earlier)
    ? { kind: 'untolerated-fault', ...event }
    : { kind: 'status', rule, ...event };
}

/** exits.ts judges an exit after a stall, except in runs of version 1.0, which recorded only the warning. */
function listEvents(test: Test, run: Run): readonly Event[] {
  const hasExit = ofKind(observationsIn(run.marks), 'exit').some(({ exit }) =>
    exit.circumstances.includes('thread-stall'),
  );
  return warningsIn(run.marks).flatMap((one) =>
    hasExit && one.kind === 'exit-after-stall' ? [] : toEvent(test, run, one),
  );
}

const isFailedOn = ({ plan }: Test, { kind }: Excuse): boolean => plan.failOn?.some((one) => one === kind) === true;

/** Returns the findings that `--fail-on` makes of warnings. exits.ts handles `crash`, and refused-starts.ts `down`. */
export const failOnEvents = (test: Test, run: Run): readonly FindingReport[] =>
  (test.plan.failOn === undefined ? [] : listEvents(test, run))
    .filter((event) => isFailedOn(test, event))
    .map(({ kind, node, at, text }) => ({ kind: kind === 'crash' ? 'exit' : kind, node, at, text }));

export interface ExcusedFindings {
  /** The findings about nodes that failed to restart, but were allowed to stay down. */
  readonly down: readonly FindingReport[];
  readonly exits: readonly Observation[];
  /** The other findings that a fault has excused. */
  readonly untolerated: readonly FindingReport[];
  /** Whether the replicas differed at the end, and no check has judged that. */
  readonly hasUnjudgedDifference: boolean;
}

/** Returns the first excuse of each kind and rule. */
export function listExcuses(test: Test, run: Run, excused: ExcusedFindings): readonly Excuse[] {
  const observations = observationsIn(run.marks);
  const all: readonly Excuse[] = [
    ...excused.down.map(({ text }) => ({ kind: 'down', text }) as const),
    ...ofKind(observations, 'unserving-majority').map(({ kind, leader, waited }) => ({
      kind,
      text: `The other nodes did not serve within ${formatElapsed(waited)} after the leader ${leader} was cut off.`,
    })),
    ...excused.exits.map((one) => ({ kind: 'crash', text: describeObservation(one) }) as const),
    ...listEvents(test, run).filter((event) => !isFailedOn(test, event)),
    ...(excused.hasUnjudgedDifference ? ofKind(observations, 'differing-replicas') : []).map((one) => ({
      kind: one.kind,
      text: describeObservation(one),
    })),
    ...excused.untolerated.map(({ text }) => ({ kind: 'untolerated-fault', text }) as const),
  ];
  return all
    .filter((one, index) => all.findIndex(({ kind, rule }) => kind === one.kind && rule === one.rule) === index)
    .map(({ kind, rule, text }) => ({ kind, ...(rule && { rule }), text: firstLine(text) }));
}
