/**
 * The log of a node, `nodes/NAME/node.log`. Every environment writes a line per event: the seconds since the run began,
 * the node, and what happened to it. Brackets hold the role that the node has from then on:
 *
 *         1.203417 n4 has heard from no leader for 212 ms, and asks for votes in term 2
 *         1.209055 n4 [leader, term 2, leads]
 *
 * The log of somebody else's program also has the lines of that program, as they are.
 */
import { pluralize } from './format.ts';
import type { NodeId } from './ids.ts';
import { type Inspection, isLeading } from './inspection.ts';
import { type LogTime, logTimeOf } from './log-times.ts';
import { type Instant, inSeconds, instant, seconds } from './time.ts';

export interface LogLine {
  /** Nanoseconds since the run began. Lines without a time have that of the line before. */
  readonly at: Instant;
  readonly node: NodeId;
  /** Without the time and the node. Lines of other programs are complete. */
  readonly text: string;
  /** Present if the line says that the role of the node has changed. */
  readonly role?: LoggedRole;
}

/** What a node believed to be, as in `Inspection`. A node that does not run is `down`. */
export interface LoggedRole {
  readonly role: string;
  readonly term?: number;
  readonly leads: boolean;
}

/** All that some program takes for the end of a line. */
const lineBreaks = /[\n\v\f\r\u0085\u2028\u2029]+/g;
const plainRole = /^[^",\]\p{C}]+$/u;
const ours = /^ *(-?\d+\.\d+) (\S+) ([^]*)$/;
const foreignLife = /^life \d+ of .*, started at (\S+)$/;
const roleLine = /^\[("(?:[^"\\]|\\.)*"|[^",\]]+)(?:, term ([^,\]]+))?(, leads)?\]$/;

/** All time zones are a multiple of this away from UTC. */
const quarter = seconds(900);

export const formatLogLine = (at: Instant, node: NodeId, text: string): string =>
  `${inSeconds(at).toFixed(6).padStart(12)} ${node} ${text}`;

/** The text of an event that a system names itself. It is one line, and never looks like a role. */
export function eventText(text: string): string {
  const line = text.replace(lineBreaks, ' ').trim();
  return line.startsWith('[') ? ` ${line}` : line;
}

export function roleText(inspection: Pick<Inspection, 'role' | 'term' | 'leads'>): string {
  const { role, term } = inspection;
  const name = plainRole.test(role) ? role : JSON.stringify(role).replace(lineBreaks, ' ');
  return `[${name}${term === undefined ? '' : `, term ${term}`}${isLeading(inspection) ? ', leads' : ''}]`;
}

/** The role of a node that was killed, has crashed or has exited. */
export const downText: string = roleText({ role: 'down' });
/** The role of somebody else's program that runs, until it tells more. */
export const upText: string = roleText({ role: 'up' });

export const lifeText = (life: number, system: string, bug: string | null): string =>
  `life ${life} of ${system}${bug === null ? '' : ` with the bug ${bug}`}`;

/**
 * The beginning of the life of somebody else's program. `wall`: the time in ISO 8601, which tells how the times in its
 * own lines compare to ours.
 */
export const foreignLifeText = (life: number, system: string, wall: string): string =>
  `${lifeText(life, system, null)}, started at ${wall}`;

/** `written`: how many records there were when the last life ended, if that is known. `cut`: bytes of a torn record. */
export function survivalText(survived: number, cut: number, written: number | null = null): string {
  const records = written === null || written === survived ? '' : `${survived} of `;
  const torn = cut === 0 ? '' : `, ${pluralize(cut, 'byte')} of a torn tail were cut off`;
  return `${records}${pluralize(written ?? survived, 'record')} survived${torn}`;
}

/**
 * Reads the log of a node from its beginning, line by line. `startedAt`: the start of the run in milliseconds since 1970,
 * to which the times of other programs are compared.
 */
export function logReader(node: NodeId, startedAt: number): (line: string) => LogLine {
  let at = instant(0);
  let start = startedAt;
  /** Nanoseconds by which local times are ahead of UTC. The first one shows them. */
  let zone: number | null = null;
  const timeOf = ({ wall, isLocal }: LogTime): Instant => {
    const time = Math.round((wall - start) * 1e6);
    if (!isLocal) return instant(time);
    zone ??= Math.round((time - at) / quarter) * quarter;
    return instant(time - zone);
  };
  return (line) => {
    const [, time, name, text = ''] = ours.exec(line) ?? [];
    if (name === node) {
      at = instant(Math.round(Number(time) * 1e9));
      const begun = foreignLife.exec(text)?.[1];
      // More exact than `startedAt`, which may have been taken before the cluster was prepared.
      if (begun !== undefined) start = (logTimeOf(begun)?.wall ?? start) - at / 1e6;
      const role = roleIn(text);
      return { at, node, text: text.trim(), ...(role === null ? {} : { role }) };
    }
    const foreign = logTimeOf(line);
    if (foreign !== null) at = timeOf(foreign);
    return { at, node, text: line };
  };
}

function roleIn(text: string): LoggedRole | null {
  const [, name, term, leads] = roleLine.exec(text) ?? [];
  const role = name?.startsWith('"') === true ? quoted(name) : name;
  if (role === undefined || role === null) return null;
  return { role, ...(term === undefined ? {} : { term: Number(term) }), leads: leads !== undefined };
}

/** Null if it is no JSON: programs of others may print anything. */
function quoted(text: string): string | null {
  try {
    return JSON.parse(text) as string;
  } catch {
    return null;
  }
}
