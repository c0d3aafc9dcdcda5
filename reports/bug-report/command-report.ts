/** Renders a failure of the workload `commands` as Markdown, for maintainers who do not have harness. */
import { printableLines } from 'knossos-ts';
import type { RaceEvidence } from '../../src/core/command-evidence.ts';
import type { CommandRule, CommandSteps, ReportedStart, StoreSetup } from '../../src/core/command-steps.ts';
import { traitsOf } from '../../src/core/environment-traits.ts';
import { pluralize } from '../../src/core/format.ts';
import { quoteLiteral } from '../../src/core/shell-quote.ts';
import { exitFindings } from '../../src/report/failure-id.ts';
import { hideKnownSecrets, hidePaths, hidePrivateText } from '../../src/report/private-text.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { describeRate, describeStart, formatOrder, formatStep } from '../race-text.ts';
import { codeSpan } from '../rows/markdown.ts';
import { describeAttachments } from './attachments.ts';

type Run = Pick<RunReport, 'plan' | 'versions' | 'outcome' | 'incidents' | 'models' | 'findings' | 'commandEvidence'>;

/** Formats a fenced code block. Unlike `codeBlock`, it keeps tabs, because readers save these blocks as files. */
function block(text: string, language = 'text'): string {
  const body = printableLines(text.replaceAll('\r\n', '\n').replace(/\n$/, ''));
  const longest = (body.match(/`+/g) ?? []).reduce((max, { length }) => Math.max(max, length), 2);
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${body}\n${fence}`;
}

const expectations: { readonly [Rule in CommandRule]: string } = {
  stable: 'The last dump equals the one before it, because no command between them may change the data.',
  replicas: 'All replicas return the same data once they have received all writes.',
  rejected:
    'The last dump equals the one before it. A command that the store rejects has no effect, and neither has a rollback or maintenance.',
  verify: "The store's own integrity check passes.",
  internal:
    'The store runs each request, or rejects it with an ordinary error. It reports no internal error or corruption.',
  absent: 'Each node returns its data while no fault is active.',
  unanswered: 'The store answers each command while no fault is active.',
  race: 'Concurrent commands keep the isolation that the store promises, and leave valid data. A command that a fault cuts off takes effect wholly or not at all.',
};

const scriptOutcomes = {
  shown: 'harness ran this script once, and it showed the bug.',
  'not-shown': 'harness ran this script once, and it did not show the bug, which may depend on timing or on a setting.',
  undecided: 'harness ran this script once, and it could not tell whether the bug shows.',
  none: 'harness has not run this script.',
};

export function formatCommandReport(run: Run, steps: CommandSteps): string {
  const { plan, versions, incidents } = run;
  const { lines, script, scriptOutcome = 'none', setup } = steps;
  const race = run.commandEvidence?.breach?.race;
  const version = typeof versions.store === 'string' ? versions.store : undefined;
  const store = [plan.system, version ?? []].flat().join(' ');
  return `${[
    `# ${codeSpan(`${store}: ${incidents[0]?.anomaly ?? 'failure'}`)}`,
    `${version === undefined ? 'The store did not report its version.' : `The version is ${codeSpan(version)}.`} The test tool harness observed this failure${traitsOf(plan.environment).simulatesHardware ? ' while running the unmodified programs with a simulated clock, network and disk' : ''}. The cause was not analyzed.`,
    ...describeResult(run, steps),
    '## Steps',
    `Start ${pluralize(plan.nodes.length, 'node')} without data${setup?.starts[0] === undefined ? '' : ', as the section Setup shows'}. ${race === undefined ? explainSteps(steps) : 'The test called its hook `reset` before each run of the race.'}`,
    ...(race === undefined ? [block(clean(lines.join('\n')))] : describeRace(race)),
    ...(script === undefined
      ? []
      : [
          '## Script',
          `${steps.scriptJudges === true ? `This script starts ${plan.nodes.length === 1 ? 'a node' : 'nodes'} of its own, takes the steps, and judges the result.` : "The store's definition has written this script."} ${scriptOutcomes[scriptOutcome]}`,
          block(script, 'sh'),
        ]),
    ...(setup === undefined ? [] : [...describeStarts(setup), ...describeAttachments(setup)]),
  ].join('\n\n')}\n`;
}

const tableRow = (cells: readonly string[]): string =>
  `| ${cells.map((cell) => cell.replaceAll('|', String.raw`\|`)).join(' | ')} |`;

const table = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
  [header, header.map(() => '---'), ...rows].map(tableRow).join('\n');

const clean = (text: string): string => hidePaths(hideKnownSecrets(text));
const code = (text: string): string => codeSpan(clean(text));

function describeRace(race: RaceEvidence): readonly string[] {
  const { setup, sessions, steps, orders, data } = race;
  const lanes = steps.map((step) =>
    sessions.map((_, session) => (session === step.session ? code(formatStep(step)) : '')),
  );
  const misses = orders.map(({ order, subject, serial, race: seen }) => [
    formatOrder(order),
    code(subject),
    code(serial),
    code(seen),
  ]);
  return [
    ...(setup.length === 0 ? [] : ['First send these commands:', block(clean(setup.join('\n')))]),
    `${describeStart(race)} ${describeRate(race)}`,
    table(
      sessions.map((name) => `Session ${name}`),
      lanes,
    ),
    'The data was then:',
    block(clean(data.join('\n')) || 'none'),
    ...(orders.length === 0
      ? []
      : [
          'Sent one at a time, the same commands give other results:',
          table(['Order', 'First difference', 'One at a time', 'In the race'], misses),
        ]),
  ];
}

function describeResult({ models, findings, incidents, outcome }: Run, { rule }: CommandSteps): readonly string[] {
  const refutation = models.find(({ valid }) => valid === false)?.refutation;
  // If a node crashed, quote the description of the crash, because it ends with the last lines of the node's log.
  const crash = findings.find(({ kind }) => exitFindings.includes(kind));
  const seen = [crash?.text, refutation?.sentence].filter((text) => text !== undefined);
  const expected = [
    ...(rule === undefined ? [] : [expectations[rule]]),
    ...(crash === undefined
      ? []
      : ['No node crashes or exits by itself, and each node starts again after it was stopped.']),
  ];
  return [
    '## Seen',
    ...(seen.length > 0 ? seen : [incidents[0]?.sentence ?? outcome.headline]).map((text) =>
      block(hidePrivateText(text)),
    ),
    '## Expected',
    expected.join(' ') || 'The store keeps its data, and keeps serving.',
  ];
}

/** Explains the notation in the list of steps, such as `(kill n1)`, but only the terms that occur in it. */
function explainSteps({ lines, notation }: CommandSteps): string {
  const terms = [
    ['(read all data', 'Read all data from each node once it has stopped changing. The result is called a dump.'],
    ['(stop ', 'To stop a node, send it SIGTERM, and wait until it has exited.'],
    ['(kill ', 'To kill a node, send it SIGKILL.'],
    ['(power ', 'A power loss kills a node, and drops the writes that it has not synced.'],
    ['(pause ', 'To pause a node, send it SIGSTOP, and later SIGCONT.'],
    ['(admin ', 'An admin step runs the maintenance task that it names.'],
  ] as const;
  const used = terms.flatMap(([start, text]) => (lines.some((line) => line.startsWith(start)) ? text : []));
  const hasLongValue = lines.some((line) => /<x\*\d+>/.test(line));
  return [
    'Take these steps in order.',
    ...(notation === undefined ? [] : [notation]),
    ...used,
    ...(hasLongValue ? ['`<x*N>` is the letter x, N times.'] : []),
  ].join(' ');
}

function describeStarts({ starts }: StoreSetup): readonly string[] {
  if (starts.length === 0) return [];
  if (starts.some(({ service }) => service !== undefined)) {
    const nodes = starts.map(
      ({ node, service = '', image }) =>
        `- ${node} is the service ${codeSpan(service)}${image === undefined ? '' : `, with the image ${codeSpan(image)}`}.`,
    );
    return ['## Setup', 'Start the Compose project with empty volumes.', nodes.join('\n')];
  }
  const all = JSON.stringify(starts);
  const notes = [
    'Start each node in a shell of its own. The run itself had other folders and addresses.',
    ...(starts.some(({ fileNames }) => fileNames.length > 0)
      ? ["First put the attached files into each node's folder."]
      : []),
    ...(all.includes('[redacted]') ? ['Replace `[redacted]` with a secret of your own.'] : []),
    ...(/\$\{\w+\}/.test(all) ? ['`${NAME}` stands for the value of that environment variable.'] : []),
    ...(all.includes('/path/to/') ? ['Replace `/path/to/` with the place of that file on your machine.'] : []),
  ];
  return ['## Setup', notes.join(' '), ...formatCommands(starts)];
}

const folderMark = '@FOLDER@';

/**
 * Formats the nodes' start commands. A multi-line argument, such as a shell script, is shown only once, as a separate
 * file, because the nodes usually share it.
 */
function formatCommands(starts: readonly ReportedStart[]): readonly string[] {
  const texts = [
    ...new Set(
      starts.flatMap(({ command, folder }) =>
        command.flatMap((word) => (word.includes('\n') ? word.replaceAll(folder, folderMark) : [])),
      ),
    ),
  ];
  const nameText = (text: string): string => `/tmp/data/argument-${texts.indexOf(text) + 1}`;
  const formatWord = (word: string, folder: string): string => {
    if (!word.includes('\n')) return quoteLiteral(word);
    const reader = word.includes(folder) ? `sed s,${folderMark},${folder},g` : 'cat';
    return `"$(${reader} ${nameText(word.replaceAll(folder, folderMark))})"`;
  };
  const formatStart = ({ node, folder, client, command, environment, image, build }: ReportedStart): string => {
    const variables = Object.entries(environment).map(([name, value]) => quoteLiteral(`${name}=${value}`));
    const words = command.map((word) => formatWord(word, folder));
    const heading = `# ${node} serves clients at ${client}.`;
    if ((image ?? build) === undefined) {
      const line = [...(variables.length === 0 ? [] : ['env', ...variables]), ...words].join(' ');
      return `${heading}\nmkdir -p ${folder} && cd ${folder} && ${line}`;
    }
    const [program, ...rest] = words;
    return [
      `${heading}\ndocker run --rm --network host -v ${folder}:${folder}`,
      ...variables.map((variable) => `-e ${variable}`),
      ...(program === undefined ? [] : [`--entrypoint ${program}`]),
      image === undefined ? `"$(docker build -q ${quoteLiteral(build ?? '')})"` : quoteLiteral(image),
      ...rest,
    ].join(' ');
  };
  return [
    block(starts.map(formatStart).join('\n\n'), 'sh'),
    ...texts.flatMap((text) => [`${codeSpan(nameText(text))}:`, block(text)]),
  ];
}
