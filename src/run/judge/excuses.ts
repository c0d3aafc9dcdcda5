/** Lists the events that did not count against the system, and turns those that `--fail-on` names into findings. */
import { describeObservation } from '../../core/observation-text.ts';
import { ofKind } from '../../core/observations.ts';
import { formatElapsed } from '../../core/time-format.ts';
import type { Excuse } from '../../report/excuses.ts';
import type { FindingReport } from '../../report/run-report.ts';
import type { RunPlan } from '../plan/plan.ts';
import { type MarkEvent, observationsIn, warningsIn } from '../results/marks.ts';
import type { LoggedFault } from './fault-log.ts';
import { firstLine } from './findings.ts';

/** An excuse that `--fail-on` can turn into a finding of the node at the time `at`. */
type Event = Excuse & Pick<FindingReport, 'node' | 'at'>;

interface Run {
  readonly marks: readonly MarkEvent[];
  readonly faults: readonly LoggedFault[];
}

/** Returns the crashes that a fault or a restart policy has excused, and the warnings. */
function listEvents({ marks, faults }: Run): readonly Event[] {
  const afterFaults = faults.flatMap(({ effects, healed, active }) =>
    effects.flatMap((effect): readonly Event[] =>
      effect.kind === 'crashed' ? [{ kind: 'crash', node: effect.node, at: active.to, text: `${healed.text}.` }] : [],
    ),
  );
  const restarts = marks.flatMap((event) =>
    ofKind(observationsIn([event]), 'policy-restarts').map((one): Event => ({
      kind: 'crash',
      node: '',
      at: event.at,
      text: describeObservation(one),
    })),
  );
  const warnings = warningsIn(marks).map(({ kind: rule, isFromStatus, nodes, at, text }): Event => {
    const event = { node: nodes.at(-1) ?? '', at, text };
    if (rule === 'exit-after-stall') return { kind: 'crash', ...event };
    return { kind: isFromStatus === true ? 'status' : 'warning', rule, ...event };
  });
  return [...afterFaults, ...warnings, ...restarts];
}

const isFailedOn = ({ failOn = [] }: Pick<RunPlan, 'failOn'>, { kind }: Excuse): boolean =>
  failOn.some((one) => one === kind);

/** Returns the findings that `--fail-on crash` and `--fail-on status` add. refused-starts.ts handles `down`. */
export const failOnEvents = (plan: Pick<RunPlan, 'failOn'>, run: Run): readonly FindingReport[] =>
  listEvents(run)
    .filter((event) => isFailedOn(plan, event))
    .map(({ kind, node, at, text }) => ({ kind: kind === 'crash' ? 'exit' : kind, node, at, text }));

export interface ExcusedFindings {
  /** The findings that say that a node did not start again, where it need not. */
  readonly down: readonly FindingReport[];
  /** The other findings that a fault has excused. */
  readonly untolerated: readonly FindingReport[];
  /** Whether the replicas differed at the end, and no check has judged that. */
  readonly hasUnjudgedDifference: boolean;
}

/** Returns the first excuse of each kind and rule. */
export function listExcuses(plan: Pick<RunPlan, 'failOn'>, run: Run, excused: ExcusedFindings): readonly Excuse[] {
  const observations = observationsIn(run.marks);
  const all: readonly Excuse[] = [
    ...excused.down.map(({ text }) => ({ kind: 'down', text }) as const),
    ...ofKind(observations, 'unserving-majority').map(({ kind, leader, waited }) => ({
      kind,
      text: `The other nodes did not serve within ${formatElapsed(waited)} after the leader ${leader} was cut off.`,
    })),
    ...listEvents(run).filter((event) => !isFailedOn(plan, event)),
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
