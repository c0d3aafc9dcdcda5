/** The annotations of a command: what the page of a workflow run shows above everything else. */
import { pluralize } from '../../../src/core/format.ts';
import type { CommandRecord, RunSummary } from '../../../src/report/run-summary.ts';
import { testedLines } from '../../wording.ts';
import { headingOf, sentenceOf, stepOf } from '../brief.ts';
import { gapHeading, gapText, gapsIn, groupsOf } from '../gaps.ts';
import { workflowCommand } from './commands.ts';

/** GitHub drops what a step has beyond these, of each type. */
const most = 10;

interface Annotation {
  readonly heading: string;
  readonly text: string;
}

/** Workflow commands for the runs that did not pass, in the order of the rows, and for what is missing. */
export function annotationsOf(record: Pick<CommandRecord, 'rows' | 'gaps' | 'matrix'>): readonly string[] {
  const having = (code: RunSummary['exitCode']): readonly Annotation[] =>
    record.rows
      .filter(({ exitCode }) => exitCode === code)
      .map((row) => ({
        heading: headingOf(row),
        text: [sentenceOf(row), ...testedLines([row]), stepOf(row)].join('\n'),
      }));
  const gaps = groupsOf(gapsIn(record)).map((group) => ({
    heading: gapHeading(group),
    text: [...(group.titles.length === 1 ? [] : group.titles), gapText(group)].join('\n'),
  }));
  return [
    ...annotated('error', 'failure', having(1)),
    // What is missing comes first, because the others may be cut off.
    ...annotated('warning', 'run without a verdict', [...gaps, ...having(2)]),
  ];
}

function annotated(type: 'error' | 'warning', noun: string, all: readonly Annotation[]): readonly string[] {
  const shown = all.length > most ? all.slice(0, most - 1) : all;
  const rest = all.slice(shown.length);
  const lines = shown.map(({ heading, text }) => workflowCommand(type, text, heading));
  if (rest.length === 0) return lines;
  const plural = noun.replace(/^\w+/, '$&s');
  const names = rest.map(({ heading }) => heading).join('\n');
  return [...lines, workflowCommand(type, names, `and ${pluralize(rest.length, `more ${noun}`, `more ${plural}`)}`)];
}
