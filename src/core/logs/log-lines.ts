/**
 * The format of a node's log, `nodes/NAME/node.log`. Every environment writes one line per event: the seconds since the
 * start of the run, the node, and a message. A message in brackets is the node's new role:
 *
 *         1.203417 n4 has heard from no leader for 212 ms, and asks for votes in term 2
 *         1.209055 n4 [leader, term 2, leads]
 *
 * The log of an external program also contains that program's own output, unchanged.
 */
import { ignoreErrors } from '../errors.ts';
import { pluralize } from '../format.ts';
import { type NodeId, nodeId } from '../ids.ts';
import { type Inspection, isLeading } from '../inspection.ts';
import { type LogTime, parseLogTime } from './log-times.ts';
import { type Instant, inSeconds, instant, seconds } from '../time.ts';

export interface LogLine {
  /** Nanoseconds since the start of the run. A line without a timestamp inherits the time of the previous line. */
  readonly at: Instant;
  readonly node: NodeId;
  /** The message without the time and the node. Lines from external programs are kept whole. */
  readonly text: string;
  /** Present if the line reports a role change. */
  readonly role?: LoggedRole;
}

/** A node's view of its own role, as in `Inspection`. A node that is not running has the role `down`. */
export interface LoggedRole {
  readonly role: string;
  readonly term?: number;
  readonly leads: boolean;
}

/** Lines are truncated to this many characters when a log is read. */
export const maxLineLength = 2_000;

/** Every character that some program treats as a line terminator. */
const lineBreaks = /[\n\v\f\r\u0085\u2028\u2029]+/g;
const plainRole = /^[^",\]\p{C}]+$/u;
const harnessLine = /^ *(-?\d+\.\d+) (\S+) ([^]*)$/;

/**
 * Returns the source of a regular expression that matches the output of `format`. `fields` holds one pattern for each
 * argument of `format`. Deriving a parser from its formatter keeps the parser working when the line is reworded.
 */
const patternOf = (format: (...texts: string[]) => string, ...fields: readonly string[]): string =>
  format(...fields.map((_, index) => `\0${index}`))
    .replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`)
    .replaceAll(/\0(\d)/gu, (_, index: string) => fields[Number(index)] ?? '');

const wholeLine = (pattern: string): RegExp => new RegExp(`^${pattern}$`);

/** The wording of the lines that harness both writes and reads. */
const wording = {
  term: (term: string) => `, term ${term}`,
  leads: () => ', leads',
  start: (incarnation: string, system: string) => `incarnation ${incarnation} of ${system}`,
  externalStart: (start: string, wall: string) => `${start}, started at ${wall}`,
  fraction: (part: string, whole: string) => `${part} of ${whole}`,
  recovery: (records: string) => `${records} survived`,
  tornTail: (bytes: string) => `, truncated a torn tail of ${bytes}`,
  suspicion: (suspect: string, incarnation: string) => `presumed ${suspect} dead (incarnation ${incarnation})`,
  exception: (details: string) => `a step threw: ${details}`,
  missingProgram: (name: string) => `Error: the program ${name} was not found.`,
  programExit: (name: string, status: string) => `Error: the program ${name} exited with status ${status}.`,
};

export const lifecycleTexts = {
  ready: 'ready',
  killed: 'was killed',
  paused: 'was paused',
  resumed: 'was resumed',
} as const;

const roleName = String.raw`("(?:[^"\\]|\\.)*"|[^",\]]+?)`;
const roleLine = wholeLine(
  `\\[${roleName}(?:${patternOf(wording.term, '([^,\\]]+?)')})?(${patternOf(wording.leads)})?\\]`,
);
const startLine = wholeLine(patternOf(wording.start, '(\\d+)', '.*'));
const externalStartLine = wholeLine(patternOf(wording.externalStart, '.+', '(\\S+)'));
const suspicionLine = wholeLine(patternOf(wording.suspicion, '(\\S+)', '(\\d+)'));
const exceptionLines = new RegExp(patternOf(wording.exception, '(.*)'), 'g');
const programExitLines = new RegExp(`^${patternOf(wording.programExit, '.*', '[0-9]+')}\n?`, 'gm');
const missingProgramLine = new RegExp(patternOf(wording.missingProgram, '(.*)'));
const recordCount = '([\\d,]+) records?';
const recovered = `(?:${patternOf(wording.fraction, '([\\d,]+)', recordCount)}|${recordCount})`;
const recoveryLine = wholeLine(`${patternOf(wording.recovery, recovered)}(${patternOf(wording.tornTail, '.*')})?`);

/** The unit to which an inferred time zone offset is rounded. Every real offset is a multiple of 15 minutes. */
const quarterHour = seconds(900);

export const formatLogLine = (at: Instant, node: NodeId, text: string): string =>
  `${inSeconds(at).toFixed(6).padStart(12)} ${node} ${text}`;

/** Sanitizes a message that a system logs, so that it is a single line and cannot be mistaken for a role. */
export function formatEvent(text: string): string {
  const line = text.replace(lineBreaks, ' ').trim();
  return line.startsWith('[') ? ` ${line}` : line;
}

export function formatRole(inspection: Pick<Inspection, 'role' | 'term' | 'leads'>): string {
  const { role, term } = inspection;
  const name = plainRole.test(role) ? role : JSON.stringify(role).replace(lineBreaks, ' ');
  return `[${name}${term === undefined ? '' : wording.term(`${term}`)}${isLeading(inspection) ? wording.leads() : ''}]`;
}

export const isRoleLine = (text: string): boolean => roleLine.test(text);

/** The role of a node that was killed, has crashed or has exited. */
export const downRoleText: string = formatRole({ role: 'down' });
/** The role of a running external program until it reports a more specific one. */
export const upRoleText: string = formatRole({ role: 'up' });

export const formatStart = (incarnation: number, system: string, bug: string | null): string =>
  wording.start(`${incarnation}`, bug === null ? system : `${system} with the bug ${bug}`);

/**
 * Formats the start of an external program. `wall` is the time in ISO 8601, which lets readers align the program's own
 * timestamps with the run's clock.
 */
export const formatExternalStart = (incarnation: number, system: string, wall: string): string =>
  wording.externalStart(formatStart(incarnation, system, null), wall);

/**
 * Describes the records recovered after a restart. `written` is the number of records that the node had written when it
 * stopped, if known. `cut` is the size of a torn record in bytes.
 */
export function formatRecovery(survived: number, cut: number, written: number | null = null): string {
  const all = pluralize(written ?? survived, 'record');
  const records = written === null || written === survived ? all : wording.fraction(`${survived}`, all);
  return wording.recovery(records) + (cut === 0 ? '' : wording.tornTail(pluralize(cut, 'byte')));
}

export interface Recovery {
  readonly survived: number;
  /** The number of records that the node had written before it stopped. Equal to `survived` if that is unknown. */
  readonly written: number;
  readonly isTorn: boolean;
}

export function parseRecovery(text: string): Recovery | null {
  const [line, part, whole, all, torn] = recoveryLine.exec(text) ?? [];
  if (line === undefined) return null;
  return { survived: parseCount(part ?? all), written: parseCount(whole ?? all), isTorn: torn !== undefined };
}

const parseCount = (digits = ''): number => Number(digits.replaceAll(',', ''));

/** Whether a line reports that a node restarted with fewer records than it had written. */
export function reportsLostRecords(text: string): boolean {
  const recovery = parseRecovery(text);
  return recovery !== null && recovery.survived < recovery.written;
}

/**
 * Describes a call of `Effects.presumeDead`. On real nodes, the control node parses this line to learn which nodes are
 * suspected.
 */
export const formatSuspicion = (suspect: string, life: number): string => wording.suspicion(suspect, `${life}`);

export function parseSuspicion(text: string): { readonly suspect: NodeId; readonly life: number } | null {
  const [, suspect, life] = suspicionLine.exec(text) ?? [];
  return suspect === undefined ? null : { suspect: nodeId(suspect), life: Number(life) };
}

/** Describes an exception in a step of a node. The first line of `details` is its summary. */
export const formatException = (details: string): string => wording.exception(details);

/** Returns the summary of the latest exception in a node's log, or null if there is none. */
export const findLastException = (log: string): string | null => [...log.matchAll(exceptionLines)].at(-1)?.[1] ?? null;

/** The line with which a node's shell reports that a command is not installed. */
export const formatMissingProgram = (name: string): string => wording.missingProgram(name);

export const findMissingProgram = (log: string): string | null => missingProgramLine.exec(log)?.[1] ?? null;

/** The line with which a node's shell reports that one of its programs has exited. */
export const formatProgramExit = (name: string, status: string): string => wording.programExit(name, status);

export const withoutProgramExit = (log: string): string => log.replaceAll(programExitLines, '');

/** Whether a log line reports that a node has restarted. `line` must include its prefix with the time and node. */
export const isRestartLine = (line: string): boolean =>
  Number(startLine.exec(harnessLine.exec(line)?.[3] ?? '')?.[1]) > 1;

/** The last message in the log of a node that was still running when the run ended. */
export const teardownText = 'was killed with its cluster';

/**
 * Whether a line reports only a routine event: a role change, or a simulated node that started, stopped or paused
 * without losing data.
 */
export function isLifecycleLine(text: string): boolean {
  const recovery = parseRecovery(text);
  if (recovery !== null) return recovery.survived === recovery.written && !recovery.isTorn;
  return isRoleLine(text) || startLine.test(text) || Object.values<string>(lifecycleTexts).includes(text);
}

/**
 * Returns a parser that must be called with each line of a node's log, in order. `startedAt` is the start of the run in
 * milliseconds since the Unix epoch; timestamps of external programs are converted relative to it.
 */
export function logReader(node: NodeId, startedAt: number): (line: string) => LogLine {
  let at = instant(0);
  let start = startedAt;
  /** The offset of local time from UTC in nanoseconds, inferred from the first local timestamp. */
  let zone: number | null = null;
  const toInstant = ({ wall, isLocal }: LogTime): Instant => {
    const time = Math.round((wall - start) * 1e6);
    if (!isLocal) return instant(time);
    zone ??= Math.round((time - at) / quarterHour) * quarterHour;
    return instant(time - zone);
  };
  return (line) => {
    const [, time, name, text = ''] = harnessLine.exec(line) ?? [];
    if (name === node) {
      at = instant(Math.round(Number(time) * 1e9));
      const [, stamp] = externalStartLine.exec(text) ?? [];
      const wallStart = stamp === undefined ? null : parseLogTime(stamp);
      // The logged start time is more precise than `startedAt`, which may have been taken before the cluster was
      // prepared.
      if (wallStart !== null) start = wallStart.wall - at / 1e6;
      const role = parseRole(text);
      return { at, node, text: text.trim(), ...(role === null ? {} : { role }) };
    }
    const external = parseLogTime(line);
    if (external !== null) at = toInstant(external);
    return { at, node, text: line };
  };
}

function parseRole(text: string): LoggedRole | null {
  const [, name, term, leads] = roleLine.exec(text) ?? [];
  const role = name?.startsWith('"') === true ? parseQuoted(name) : name;
  if (role === undefined || role === null) return null;
  return { role, ...(term === undefined ? {} : { term: Number(term) }), leads: leads !== undefined };
}

/** Parses a JSON string. Returns null if it is invalid, because external programs may print anything. */
function parseQuoted(text: string): string | null {
  return ignoreErrors(() => JSON.parse(text) as string);
}
