/**
 * Finds the notices of a run. A notice is an event that may show a bug but does not fail the run by default, such as a
 * crash after a disk error, or a limit on what the run has tested. src/report/notices.ts lists all kinds.
 */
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

/**
 * Collects the input for `findNotices`: the tolerated failures that the caller passes in, such as a crash after a disk
 * error, together with the run's history and the warnings about its nodes.
 */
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
  // A warning based on a node's status, such as a term that went backward, is no bug if the store is allowed to lose
  // data in the crashes that came before. For this purpose, treat a node that exited by itself as killed.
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

/** Turns the tolerated events that the user has named with `--fail-on`, such as `crash`, into failures of the run. */
export const failOnNotices = (test: Test, evidence: NoticeFacts): readonly FindingReport[] =>
  findNotices(evidence)
    .filter((notice) => isFailedOn(test, notice))
    .map(({ kind, node = '', at = 0, text }) => ({ kind: kind === 'crash' ? 'exit' : kind, node, at, text }));

/** If the same kind of event happened many times, the report quotes only this many occurrences. */
const maxShown = 3;

/**
 * Describes the events that may show a bug but did not fail the run, such as a crash after a disk error, and the limits
 * of what the run has tested. Returns them as sentences (`notes`) and as data for the report.
 */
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
