/** Builds the annotations that GitHub shows at the top of a workflow run. */
import { pluralize } from '../../../src/core/format.ts';
import type { CommandRecord, RunSummary } from '../../../src/report/run-summary.ts';
import { testedLines } from '../../wording.ts';
import { formatHeading, formatSentence, formatNextStep } from '../brief.ts';
import { gapHeading, gapText, listGaps, groupGaps } from '../gaps.ts';
import { workflowCommand } from './commands.ts';
import { hasPassed, keepLines, knownLines } from '../known.ts';

/** GitHub shows at most this many annotations of each type per step. */
const maxAnnotations = 10;

interface Annotation {
  readonly heading: string;
  readonly text: string;
}

/**
 * Returns the workflow commands that create annotations for missing results, runs that did not pass, and entries that
 * no longer fail. The runs stay in their original order.
 */
export function buildAnnotations(record: Pick<CommandRecord, 'rows' | 'gaps' | 'matrix'>): readonly string[] {
  const withExitCode = (code: RunSummary['exitCode']): readonly Annotation[] =>
    record.rows
      .filter((row) => row.exitCode === code && (!hasPassed(row) || (row.entry !== undefined && row.sentence !== null)))
      .map((row) => ({
        heading: formatHeading(row),
        text: [
          formatSentence(row),
          ...knownLines(row),
          ...testedLines([row]),
          formatNextStep(row),
          ...keepLines(row),
        ].join('\n'),
      }));
  const gaps = groupGaps(listGaps(record)).map((group) => ({
    heading: gapHeading(group),
    text: [...(group.titles.length === 1 ? [] : group.titles), gapText(group)].join('\n'),
  }));
  return [
    ...formatAnnotations('error', 'failure', withExitCode(1)),
    // Missing results come first, so that GitHub's limit on annotations does not cut them off.
    ...formatAnnotations('warning', 'run without a verdict', [...gaps, ...withExitCode(2)]),
    ...formatAnnotations('notice', 'result of known failures', withExitCode(0)),
  ];
}

function formatAnnotations(
  type: 'error' | 'warning' | 'notice',
  noun: string,
  all: readonly Annotation[],
): readonly string[] {
  const shown = all.length > maxAnnotations ? all.slice(0, maxAnnotations - 1) : all;
  const rest = all.slice(shown.length);
  const lines = shown.map(({ heading, text }) => workflowCommand(type, text, heading));
  if (rest.length === 0) return lines;
  const plural = noun.replace(/^\w+/, '$&s');
  const names = rest.map(({ heading }) => heading).join('\n');
  return [...lines, workflowCommand(type, names, `and ${pluralize(rest.length, `more ${noun}`, `more ${plural}`)}`)];
}
