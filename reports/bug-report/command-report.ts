/** Renders a short failure of the workload `commands` as Markdown, for maintainers who do not have harness. */
import { pluralize } from '../../src/core/format.ts';
import type { CommandSteps } from '../../src/core/command-steps.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { codeBlock, codeSpan } from '../rows/markdown.ts';
import { formatVersion } from '../wording.ts';

const block = (text: string, language: string): string => codeBlock(text.split('\n'), language);

export function formatCommandReport(run: RunReport, { lines, script }: CommandSteps): string {
  const {
    plan,
    versions,
    outcome,
    incidents: [incident],
  } = run;
  const store = formatVersion({ system: plan.system, version: versions.store }) || plan.system;
  const refutation = run.models.find(({ valid }) => valid === false)?.refutation;
  const seen = refutation?.sentence ?? incident?.sentence ?? outcome.headline;
  return `${[
    `# ${codeSpan(`${store}: ${incident?.anomaly ?? 'failure after a few commands'}`)}`,
    '## Seen',
    block(seen, 'text'),
    '## Expected',
    'The data stays the same while no command is sent, all replicas have the same data, and the store keeps serving. The cause was not analyzed.',
    '## Steps',
    `Start ${pluralize(plan.nodes.length, 'node')} without data. A dump is all data that a node returns, once it has stopped changing.`,
    block(lines.join('\n'), 'text'),
    ...(script === undefined ? [] : ['## A script with these steps', block(script, 'sh')]),
  ].join('\n\n')}\n`;
}
