/** Lists the events that did not count against the system. `--fail-on` can turn some of these events into findings. */
import type { NodeWarning } from '../../../core/node-warnings.ts';
import { describeObservation } from '../../../core/observation-text.ts';
import { ofKind } from '../../../core/observations.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import type { Excuse } from '../../../report/excuses.ts';
import type { FindingReport } from '../../../report/run-report.ts';
import type { Test } from '../../plan/plan.ts';
import { type MarkEvent, observationsIn, warningsIn } from '../../history/marks.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { firstLine } from '../../facts/findings.ts';
import { exceedsSurvival } from './refused-starts.ts';

/** An excuse with its node and time, which `--fail-on` needs to turn the excuse into a finding. */
type Event = Excuse & Pick<FindingReport, 'node' | 'at'>;

interface Run {
  readonly marks: readonly MarkEvent[];
  readonly faults: readonly LoggedFault[];
}

/** Returns the crashes that a fault or a restart policy has excused. An exit with the code 0 is no crash. */
const listCrashes = (marks: readonly MarkEvent[]): readonly Event[] =>
  marks.flatMap((mark) =>
    observationsIn([mark]).flatMap((one): readonly Event[] => {
      if (one.kind === 'crash-after-disk-error')
        return [
          {
            kind: 'crash',
            node: one.node,
            at: one.at,
            text: [describeObservation(one), ...(one.lines ?? [])].join('\n    '),
          },
        ];
      if ((one.kind !== 'exit-after-message' && one.kind !== 'policy-restarts') || one.isClean === true) return [];
      const text = 'node' in one ? `After a fault at a message, ${one.exit}` : describeObservation(one);
      return [{ kind: 'crash', node: 'node' in one ? one.node : '', at: mark.at, text }];
    }),
  );

function toEvent(test: Test, { faults }: Run, { kind: rule, isFromStatus, nodes, at, text }: NodeWarning): Event {
  const event = { node: nodes.at(-1) ?? '', at, text };
  if (rule === 'exit-after-stall') return { kind: 'crash', ...event };
  if (isFromStatus !== true) return { kind: 'warning', rule, ...event };
  // Excuse the warning if the store's data need not survive the earlier crashes. A node that lost its data may have
  // lost its term too.
  const earlier = faults.filter(({ begunAt }) => begunAt <= at).map(({ begin }) => begin.fault);
  return test.system.kind === 'store' && exceedsSurvival(test, earlier)
    ? { kind: 'untolerated-fault', ...event }
    : { kind: 'status', rule, ...event };
}

const listEvents = (test: Test, run: Run): readonly Event[] => [
  ...listCrashes(run.marks),
  ...warningsIn(run.marks).map((warning) => toEvent(test, run, warning)),
];

const isFailedOn = ({ plan }: Test, { kind }: Excuse): boolean => plan.failOn?.some((one) => one === kind) === true;

/** Returns the findings that `--fail-on crash` and `--fail-on status` add. refused-starts.ts handles `down`. */
export const failOnEvents = (test: Test, run: Run): readonly FindingReport[] =>
  (test.plan.failOn === undefined ? [] : listEvents(test, run))
    .filter((event) => isFailedOn(test, event))
    .map(({ kind, node, at, text }) => ({ kind: kind === 'crash' ? 'exit' : kind, node, at, text }));

export interface ExcusedFindings {
  /** The findings about nodes that failed to restart, but were allowed to stay down. */
  readonly down: readonly FindingReport[];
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
