/**
 * Renders one case of a sweep as Markdown for the maintainers of the store, service or library, who have neither harness nor the run's
 * files.
 */
import type { Reaction } from '../../src/core/observed/fault-effects.ts';
import { type Operation, effectsOf } from 'knossos-ts';
import { codeBlock, codeSpan, escapeMarkdown } from '../rows/markdown.ts';
import { formatRequest, requestCaveat } from '../request-lines.ts';
import { clip } from '../wording.ts';
import type { CallEffect } from '../../src/core/observed/disk-calls.ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import { isErrorLine } from '../../src/core/logs/log-message.ts';
import type { MessageEffect } from '../../src/core/observed/messages.ts';
import { formatExactTime } from '../../src/core/time-format.ts';
import { hideKnownSecrets, hideSecrets } from '../../src/report/private-text.ts';
import type { FaultReport } from '../../src/report/run-report.ts';
import { quoteLiteral } from '../../src/core/shell-quote.ts';
import type {
  BugFacts,
  CaseFacts,
  DiskBugFacts,
  IncarnationLog,
  NetworkBugFacts,
  NodeStart,
  TimedCall,
} from '../../src/report/bug-facts.ts';
import { describeAttachments } from './attachments.ts';
import { describeStrace } from './strace-recipe.ts';

/** The name of the report in the folder of its run. */
export const bugReportFile = 'bug-report.md';

const limits = {
  frames: 12,
  callsBefore: 8,
  callsAfter: 6,
  admin: 3,
  operations: 3,
  allWrites: 15,
  errors: 2,
  logLines: 4,
  /** A shorter stretch of minor steps is listed, because the reader has no page on which to expand it. */
  minFolded: 20,
  width: 300,
};

/** The words for each fault. The name of the system call follows them, as in "a kill right after `rename`". */
const faultNames: { readonly [Effect in CallEffect]: string } = {
  kill: 'a kill right after',
  power: 'a power loss (all unsynced changes are lost) right after',
  'power-data': 'a power loss (unsynced data is lost, but names and sizes are kept) right after',
  'power-torn': 'a power loss that keeps only a part of',
  'power-hung': 'a power loss during a hanging',
  enospc: 'ENOSPC from',
  eio: 'EIO from',
  short: 'a short',
};

const method =
  'This is one run of the unmodified programs, with a simulated clock, network and disk. The cause was not analyzed.';

export const formatBugReport = (facts: BugFacts): string =>
  'request' in facts ? formatNetworkReport(facts) : formatDiskReport(facts);

/** How to cause each fault outside the simulation. */
const recipes: { readonly [Effect in MessageEffect]: string } = {
  reset: 'drop the marked message and reset the connection at both ends',
  hold: 'delay the marked message, and all later ones on its connection, for the time shown',
  kill: 'drop the marked message, kill its receiver with SIGKILL, and start that again',
  gateway:
    'send the caller an empty reply with the status 504 instead of the marked one, and close the connection. In production, this needs a gateway between the two, such as a load balancer',
};

function formatNetworkReport(facts: NetworkBugFacts): string {
  const { report, request, claims } = facts;
  const { title: anomaly, seen, expected } = describeResult(facts);
  // The anomaly of a service's own check is the name of its invariant, which states what should have been true.
  const isInvariant = report.incidents[0]?.models.includes('invariants') === true;
  const title = isInvariant ? `the invariant "${anomaly}" is broken` : anomaly;
  const assumed = isInvariant
    ? `that the invariant "${anomaly}" holds`
    : `the guarantee ${claims.map(codeSpan).join(' and ')}`;
  const faults = report.faults.filter(({ proof }) => proof.held).map(({ targets }) => targets);
  const cause = faults.length === 0 ? 'a call was repeated with the same id' : faults.join(', and ');
  const guarantee = `The test assumes ${assumed}${faults.length === 0 ? ', and that the repeated function is idempotent' : ', also after such a fault'}.`;
  const effects = new Set(request.flatMap((step) => (step.kind === 'message' ? (step.effect ?? []) : [])));
  return `${[
    `# ${escapeMarkdown(report.plan.system)}: ${title} after ${formatNames(faults.at(-1) ?? cause)}`,
    [
      `- **Fault:** ${faults.length === 0 ? 'none, but ' : ''}${formatNames(cause)}.`,
      `- **Seen:** ${seen}`,
      `- **Expected:** ${report.outcome.exitCode === 1 ? guarantee : expected}`,
      `- **Version:** ${describeVersion(facts)}`,
    ].join('\n'),
    method,
    '## Steps',
    ...describeStarts(facts),
    `These are the calls of the test's clients (\`process N\`), and the messages of the services without their data. \`←\` marks the reply to a request. ${requestCaveat}`,
    codeBlock(formatRequest(request, limits.minFolded).map(hideKnownSecrets), 'text'),
    ...Array.from(
      effects,
      (effect) => `To inject the fault by hand, put a TCP proxy between the two hosts, and ${recipes[effect]}.`,
    ),
    ...describeLogs(facts),
    ...describeAttachments(facts),
  ].join('\n\n')}\n`;
}

/** Escapes a text whose message names are already in backticks. */
const formatNames = (text: string): string =>
  text
    .split('`')
    .map((part, index) => (index % 2 === 0 ? escapeMarkdown(part) : codeSpan(part)))
    .join('');

function formatDiskReport(facts: DiskBugFacts): string {
  const { report, problem, hit, calls } = facts;
  const { title, seen, expected } = describeResult(facts);
  const fault = `${faultNames[problem.effect]} ${codeSpan(hit.systemCall || hit.site.call)} on ${codeSpan(hit.path || '.')}`;
  const nodes = report.faults.flatMap(({ effects = [] }) => effects.filter(({ kind }) => kind === 'affected-call'));
  const lasting = problem.persists === true ? ' Later calls on that file failed too, until the restart.' : '';
  const index = calls.indexOf(hit);
  const around = calls.slice(Math.max(0, index - limits.callsBefore), index + 1 + limits.callsAfter);
  const frames = hit.injected?.frames.slice(0, limits.frames) ?? [];
  return `${[
    `# ${escapeMarkdown(report.plan.system)}: ${title} after ${fault}`,
    [
      `- **Fault:** ${fault}, injected on ${nodes.map(({ node }) => node).join(', ') || hit.node}${facts.starts.length === 1 ? '' : ` (of ${facts.starts.length} nodes)`}.${lasting}`,
      `- **Seen:** ${seen}`,
      `- **Expected:** ${expected}`,
      `- **Version:** ${describeVersion(facts)}`,
    ].join('\n'),
    method,
    '## Steps',
    ...describeStarts(facts),
    describeWorkload(facts),
    textBlock(listSteps(facts)),
    '## The disk call',
    `The calls of ${hit.node} that change the disk, around the fault, with paths in its ${facts.starts.some(({ folder }) => folder === '') ? 'container' : 'data folder'}:`,
    textBlock(around.map((call) => `${formatExactTime(call.at)}  ${describeCall(call)}`)),
    ...(frames.length === 0 ? [] : ['The stack of the call, innermost first:', textBlock(frames)]),
    ...describeLogs(facts),
    '## Injecting the fault with strace',
    ...describeStrace(facts),
    ...describeAttachments(facts),
  ].join('\n\n')}\n`;
}

const textBlock = (lines: readonly string[]): string =>
  codeBlock(
    lines.map((line) => clip(hideSecrets(line).replaceAll('\t', '  '), limits.width)),
    'text',
  );

const quote = (text: string): string => escapeMarkdown(hideKnownSecrets(text));

function describeResult({
  report,
  claims,
  survivesPowerLoss,
}: CaseFacts): Record<'title' | 'seen' | 'expected', string> {
  const {
    outcome,
    incidents: [incident],
    refusedToStart = [],
    faults,
  } = report;
  const guarantee = `The test assumes ${claims.length === 0 ? '' : `the guarantee ${claims.map(codeSpan).join(' and ')}, and `}that acknowledged writes survive ${survivesPowerLoss ? 'a power loss' : 'a kill'}.`;
  if (outcome.exitCode === 1) {
    const lost = incident?.lostWrites?.count ?? 0;
    const extent =
      lost > 1 ? ` At least ${formatCount(lost)} acknowledged writes were lost, counting overwritten ones.` : '';
    const [sentence = ''] = (incident?.summary ?? outcome.headline).split('\n');
    return {
      title: escapeMarkdown(incident?.anomaly ?? 'failure'),
      seen: formatNames(hideKnownSecrets(sentence)) + extent,
      expected: guarantee,
    };
  }
  if (refusedToStart.length > 0)
    return {
      title: 'no restart',
      seen: `${refusedToStart.join(', ')} did not start again, although the fault had ended by then. Whether a manual repair recovers the data was not tested.`,
      expected:
        'The node starts again. This is a bug only if the store is meant to recover from such a fault by itself.',
    };
  const asserted = report.excuses?.find(({ kind }) => kind === 'assertion');
  if (asserted !== undefined)
    return {
      title: 'failed assertion',
      seen: `${quote(asserted.text)} No loss of data was seen after the restart.`,
      expected: 'The assertion holds. This is a bug only if it is meant to hold after such a fault too.',
    };
  const crashed = faults.flatMap(({ effects = [] }) =>
    effects.filter((one): one is Reaction => one.kind === 'crashed'),
  );
  if (crashed.length === 0) return { title: 'no failure', seen: quote(outcome.headline), expected: guarantee };
  return {
    title: 'crash',
    seen: `${crashed.map(({ text }) => quote(text)).join(' ')} No loss of data was seen after the restart.`,
    expected: 'The node does not crash, neither at the fault nor during its recovery. It may exit deliberately.',
  };
}

function describeVersion({ report: { versions }, binaries }: CaseFacts): string {
  if (typeof versions.store === 'string') return escapeMarkdown(versions.store);
  const distinct = [...groupBy(binaries, ({ sha256 }) => sha256).values()].slice(0, 3);
  return [
    'not reported.',
    ...distinct.map(([{ path, sha256 }]) => `${codeSpan(path)} has the SHA-256 ${sha256}.`),
  ].join(' ');
}

function formatStart({
  node,
  folder,
  command,
  environment = {},
  image,
  service,
  isRelative,
}: NodeStart): readonly string[] {
  if (service !== undefined) return [`# ${node} is the service ${service} of the Compose project.`];
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  const words = [...(variables.length === 0 ? [] : ['env', ...variables]), ...command.map(String)]
    .map(hideKnownSecrets)
    .map(quoteLiteral)
    .join(' ');
  if (image !== undefined) return [`# ${node}, in a container of ${image}, with a volume at /data`, words];
  return [`mkdir -p ${folder} && ${isRelative === true ? '' : `cd ${folder} && `}${words}`];
}

function describeStarts(facts: CaseFacts): readonly string[] {
  const { starts, isProgram, isPrepared } = facts;
  const how = starts.some(({ service }) => service !== undefined)
    ? 'the Compose project with empty volumes'
    : 'each node in a shell of its own, with an empty data folder';
  const again = isPrepared
    ? ' Once the nodes are set up, stop them with SIGTERM, and start them again. The test did that only to reuse the installation.'
    : '';
  const protocol = isProgram ? " Each node speaks Maelstrom's protocol on its standard input and output." : '';
  return [
    `Start ${how}.${again} The run itself had other folders and addresses, on a private network.${protocol}`,
    codeBlock(hideSecrets(starts.flatMap(formatStart).join('\n')).replaceAll('\t', '  ').split(/\r?\n/), 'sh'),
  ];
}

const countCalls = (some: readonly Operation[]): string =>
  [...groupBy(some, ({ f }) => f)].map(([f, own]) => `${formatCount(own.length)} × ${codeSpan(f)}`).join(' and ') ||
  'nothing';

const isWrite = (one: Operation): boolean => !effectsOf(one).readOnly;

const hasFewWrites = (operations: readonly Operation[]): boolean =>
  operations.filter(isWrite).length <= limits.allWrites;

function describeWorkload({ operations, hit, report: { plan } }: CaseFacts): string {
  const before = operations.filter(({ invokedAt }) => invokedAt <= hit.at);
  const keys = new Set(before.flatMap(({ key }) => (key === null ? [] : JSON.stringify(key)))).size;
  const bytes = Number(plan.workloadOptions['value-bytes'] ?? 0);
  const large = Number(plan.workloadOptions['large-value-bytes'] ?? 0);
  return [
    `${pluralize(plan.concurrency, 'client', 'concurrent clients')} called ${countCalls(before)}${keys === 0 ? '' : ` on ${pluralize(keys, 'key')}`} before the fault,`,
    `and ${countCalls(operations.slice(before.length))} after it.`,
    ...(bytes > 0 ? [`Each written number was padded to a string of ${formatCount(bytes)} digits.`] : []),
    ...(large > 0 ? [`The multiples of three had ${formatCount(large)} digits instead.`] : []),
    hasFewWrites(operations) ? 'These are all writes, and the other main events:' : 'These are the main events:',
  ].join(' ');
}

function describeOperation({
  process,
  f,
  key,
  input,
  output,
  type,
  node,
  error = 'no reply',
}: CaseFacts['operations'][number]): string {
  const call = `${f}(${[key, input].flatMap((value) => (value === null ? [] : JSON.stringify(value))).join(', ')})`;
  const isEcho = input !== null && JSON.stringify(output) === JSON.stringify(input);
  const outcome =
    type !== 'ok' ? `error: ${error.trim().replaceAll(/\s*\n\s*/g, ' ')}` : isEcho ? 'ok' : JSON.stringify(output);
  return `process ${process} calls ${call}${node === undefined ? '' : ` at ${node}`} -> ${outcome}`;
}

type Step = readonly [at: number, text: string];

function listFaultSteps(
  { kind, targets, nodes, begunAt, endedAt, proof, healed }: FaultReport,
  isError: boolean,
): readonly Step[] {
  if (kind === 'admin') return [[begunAt, `start the admin function ${targets} (${proof.text})`]];
  const restart: readonly Step[] =
    endedAt === null
      ? []
      : [
          [
            endedAt,
            `${kind === 'disk' && isError ? 'kill -9 if still running, and ' : ''}start again (${healed.text})`,
          ],
        ];
  return kind === 'disk' ? restart : [[begunAt, `kill -9 ${nodes.join(', ')}`], ...restart];
}

function listSteps({ report, operations, hit }: DiskBugFacts): readonly string[] {
  const {
    faults,
    incidents: [incident],
    refusedToStart = [],
  } = report;
  const evidence = incident !== undefined && 'operations' in incident.evidence ? incident.evidence.operations : [];
  const later = operations.filter(({ completedAt }) => completedAt >= hit.at);
  const restartAt = faults.find(({ kind }) => kind === 'disk')?.endedAt ?? Infinity;
  const failed = later.filter(({ type, invokedAt }) => type !== 'ok' && invokedAt < restartAt);
  const errors = [...groupBy(failed, ({ error }) => error?.replaceAll(/\d+/g, '')).values()];
  const next = later.find((one) => one.type === 'ok' && one.invokedAt > hit.at && isWrite(one));
  const writes = operations.filter(isWrite);
  const chosen = [
    ...(hasFewWrites(operations)
      ? writes
      : writes.filter(({ completedAt }) => completedAt < hit.at).slice(-limits.operations)),
    ...evidence.slice(-2 * limits.operations),
    ...later.filter(({ invokedAt }) => invokedAt <= hit.at).slice(-limits.operations),
    ...errors.slice(0, limits.errors).map(([first]) => first),
    ...(next === undefined ? [] : [next]),
  ].map(({ id }) => id);
  const earlier = faults.filter(({ kind, begunAt }) => kind === 'admin' && begunAt <= hit.at).slice(0, -limits.admin);
  const isError = hit.injected?.result !== 'crash';
  const steps: readonly Step[] = [
    ...earlier
      .slice(0, 1)
      .map(({ begunAt }): Step => [
        begunAt,
        `earlier admin functions: ${earlier.map(({ targets }) => targets).join(', ')}`,
      ]),
    ...faults.filter((one) => !earlier.includes(one)).flatMap((one) => listFaultSteps(one, isError)),
    ...operations.filter(({ id }) => chosen.includes(id)).map((one): Step => [one.invokedAt, describeOperation(one)]),
    [hit.at, `FAULT on ${hit.node}: ${describeCall(hit)}`],
  ];
  return [
    ...steps.toSorted(([one], [other]) => one - other).map(([at, text]) => `${formatExactTime(at)}  ${text}`),
    ...refusedToStart.map((node) => `In the end, ${node} is not serving. Its log is below.`),
  ];
}

function describeCall({ systemCall, site: { call }, path, target, size, start, end, injected }: TimedCall): string {
  const details = {
    write: `, ${pluralize(end - start, 'byte')} at offset ${formatCount(start)}`,
    truncate: `, from ${formatCount(size)} to ${pluralize(end, 'byte')}`,
    allocate: `, up to offset ${formatCount(end)}`,
    rename: ` to ${target}`,
    create: ' (create)',
    sync: systemCall.includes('write') ? ' (its sync)' : '',
    remove: '',
  };
  const result = injected?.result;
  const outcome =
    typeof result === 'number'
      ? `only ${pluralize(result, 'byte')} written`
      : result === 'crash'
        ? 'completes, then the node dies'
        : result;
  return `${systemCall || call} ${path || '.'}${details[call]}${outcome === undefined ? '' : `  <-- ${outcome}`}`;
}

function describeLogs(facts: CaseFacts): readonly string[] {
  const { logs, report, hit } = facts;
  const empty: IncarnationLog = { lines: [], ending: [] };
  const [first = empty, ...later] = logs;
  const hasEnded = report.faults.some(({ effects = [] }) =>
    effects.some(({ kind, node }) => node === hit.node && (kind === 'crashed' || kind === 'exited')),
  );
  const last = later.findLast(({ lines }) => lines.length > 0) ?? empty;
  const errors = ({ lines }: IncarnationLog): readonly string[] =>
    [...new Set(lines.filter(isErrorLine))].slice(0, limits.logLines);
  const ending = hasEnded ? first.ending : errors(first);
  const beginning = first.lines.slice(0, limits.logLines).filter((line) => !ending.includes(line));
  const isDown =
    report.refusedToStart !== undefined || report.incidents.some(({ evidence }) => !('operations' in evidence));
  const excerpts = [
    [
      'after the fault',
      hasEnded
        ? [...beginning, ...ending]
        : [...new Set(first.lines)].filter((line) => [...beginning, ...ending].includes(line)),
    ],
    ['after the restart', isDown ? last.ending : errors(last)],
  ] as const;
  const node = report.refusedToStart?.[0] ?? hit.node;
  const shown = excerpts.flatMap(([when, lines]) =>
    lines.length === 0 ? [] : [`From the log of ${node} ${when}:`, textBlock(lines)],
  );
  return shown.length === 0 ? [] : ['## Log', ...shown];
}
