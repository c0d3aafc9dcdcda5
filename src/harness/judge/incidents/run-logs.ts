/** What the node logs say about a run: the roles of the nodes, and the lines that belong to each incident. */
import type { LogLine, RoleChange, Stretch } from '../../../report/incident.ts';
import type { MarkEvent } from '../../results/marks.ts';
import type { ReadLogs } from '../../results/node-logs.ts';

/** More lines than this say nothing more about an incident. */
const mostLines = 200;

/** The report of a crash names the line that matters; the rest would hide what the node did before. */
const stackFrame = /^\s+at .+:\d+/;

export interface Excerpt {
  readonly lines: readonly LogLine[];
  readonly leftOut: number;
}

export interface Wanted {
  readonly window: Stretch;
  /** Whether a line is about something else, such as another key. */
  readonly isForeign: (text: string) => boolean;
}

/** By time. */
export async function readRoles(read: ReadLogs): Promise<readonly RoleChange[]> {
  const roles: RoleChange[] = [];
  await read(({ at, node, role }) => {
    if (role === undefined) return;
    const name = role.role === 'down' ? '' : role.role;
    roles.push({ at, node, role: name, term: role.term ?? null, leads: role.leads });
  });
  return byTime(roles);
}

/** One pass over the logs for all incidents together. */
export async function readExcerpts(read: ReadLogs, wanted: readonly Wanted[]): Promise<readonly Excerpt[]> {
  const excerpts = wanted.map((): Tail => new Tail());
  await read(({ at, node, text }) => {
    if (stackFrame.test(text)) return;
    for (const [index, { window, isForeign }] of wanted.entries()) {
      if (at >= window.from && at <= window.to && !isForeign(text)) excerpts[index]?.add({ at, node, text });
    }
  });
  return excerpts.map((tail) => tail.excerpt());
}

/** Keeps the last lines of each node, because logs may be long and are read one after the other. */
class Tail {
  readonly #nodes = new Map<string, LogLine[]>();
  #count = 0;

  add(line: LogLine): void {
    this.#count++;
    const lines = this.#nodes.get(line.node);
    if (lines === undefined) this.#nodes.set(line.node, [line]);
    else if (lines.push(line) > 2 * mostLines) lines.splice(0, mostLines);
  }

  excerpt(): Excerpt {
    const lines = byTime([...this.#nodes.values()].flat()).slice(-mostLines);
    return { lines, leftOut: this.#count - lines.length };
  }
}

/** Stable, so that the lines of a node keep their order. */
const byTime = <One extends { readonly at: number }>(all: readonly One[]): readonly One[] =>
  all.toSorted((one, other) => one.at - other.at);

/** What the history knows without logs: who led, as regular inspections saw it. */
export const leadersIn = (marks: readonly MarkEvent[]): readonly RoleChange[] =>
  marks.flatMap(({ at, mark }) =>
    mark.mark === 'leader' ? [{ at, node: mark.node, role: 'leader', term: mark.term, leads: true }] : [],
  );
