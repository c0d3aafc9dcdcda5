/** Applies the table of notices (src/report/notices.ts) to a run. */
import { formatCount } from '../../../core/format.ts';
import { groupBy } from '../../../core/group-by.ts';
import { nodeId } from '../../../core/ids.ts';
import type { NodeWarning } from '../../../core/observed/node-warnings.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import { type Observation, ofKind } from '../../../core/observed/observations.ts';
import {
  type NoticeFacts,
  type Excuse,
  type Notice,
  adviseOn,
  findNotices,
  noticeKinds,
} from '../../../report/notices.ts';
import type { FindingReport, RunReport } from '../../../report/run-report.ts';
import { firstLine } from '../../facts/findings.ts';
import type { HistoryFacts } from '../../facts/run-facts.ts';
import { observationsIn, warningsIn } from '../../history/marks.ts';
import type { Test } from '../../plan/plan.ts';
import { exceedsSurvival } from '../../plan/survival.ts';

/** Adds the run's history and the nodes' warnings to the failures that the judge has set aside. */
export function gatherEvidence(
  test: Test,
  { operations, marks, faults }: HistoryFacts,
  {
    exits,
    down,
    untolerated,
    assertions,
  }: Pick<NoticeFacts, 'down' | 'untolerated' | 'assertions'> & { readonly exits: readonly Observation[] },
): NoticeFacts {
  const observations = observationsIn(marks);
  const allExits = ofKind(observations, 'exit');
  // A node whose data need not survive its earlier crashes may have lost its term too. Its own exit counts as a kill.
  const mayHaveLostTerm = ({ isFromStatus, at, nodes }: NodeWarning): boolean =>
    isFromStatus === true &&
    test.system.kind === 'store' &&
    exceedsSurvival(test, [
      ...faults.filter(({ begunAt }) => begunAt <= at).map(({ begin }) => begin.fault),
      ...allExits
        .filter((exit) => exit.at <= at && nodes.includes(exit.node))
        .map(({ node }) => ({ kind: 'kill', nodes: [nodeId(node)] }) as const),
    ]);
  // Skip the warning that a node exited after one of its threads was paused, because exits.ts judges that exit.
  const warnings = groupBy(
    warningsIn(marks).flatMap((one) =>
      one.kind === 'exit-after-stall' ? [] : { ...one, node: one.nodes.at(-1) ?? '' },
    ),
    (one) => (mayHaveLostTerm(one) ? 'untolerated' : 'rule'),
  );
  return {
    operations,
    observations,
    down,
    assertions,
    exits: exits.map((one) => ({ text: describeObservation(one) })),
    warnings: warnings.get('rule')?.map((one) => ({ ...one, rule: one.kind })) ?? [],
    untolerated: [...(warnings.get('untolerated') ?? []), ...untolerated],
  };
}

const isFailedOn = ({ plan }: Test, { kind }: Notice): boolean =>
  plan.failOn?.some((name) => name === noticeKinds[kind].failOn) === true;

/** Returns the findings that `--fail-on` makes of notices. */
export const failOnNotices = (test: Test, evidence: NoticeFacts): readonly FindingReport[] =>
  findNotices(evidence)
    .filter((notice) => isFailedOn(test, notice))
    .map(({ kind, node = '', at = 0, text }) => ({ kind: kind === 'crash' ? 'exit' : kind, node, at, text }));

/** The most sightings that the note on one kind of notice shows. */
const maxShown = 3;

/** Turns the notices that did not fail the run into notes and fields of its report. */
export function discloseNotices(
  test: Test,
  evidence: NoticeFacts,
): Pick<RunReport, 'excuses' | 'caveats'> & { readonly notes: readonly string[] } {
  const notices = findNotices(evidence).filter((notice) => !isFailedOn(test, notice));
  const groups = [...groupBy(notices, ({ kind, rule }) => `${kind} ${rule}`).values()];
  const notes = groups.flatMap((own) => {
    const [{ kind, advice = adviseOn(kind) }] = own;
    const shown = own.slice(0, maxShown).map(({ text }) => firstLine(text));
    const rest = own.length > maxShown ? [`That happened ${formatCount(own.length)} times in all.`] : [];
    return noticeKinds[kind].hasOwnPlace ? [] : [...shown, ...rest, advice].join(' ').trim();
  });
  const excuses = groups.flatMap(([{ kind, rule, assertionId, text }]) =>
    noticeKinds[kind].effect === 'excused'
      ? ({
          kind,
          ...(rule && { rule }),
          ...(assertionId !== undefined && { assertionId }),
          text: firstLine(text),
        } as Excuse)
      : [],
  );
  const caveats = notices.flatMap(({ caveat }) => caveat ?? []);
  return { notes, ...(excuses.length > 0 && { excuses }), ...(caveats.length > 0 && { caveats }) };
}
