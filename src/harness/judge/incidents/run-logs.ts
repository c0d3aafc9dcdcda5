/** Reads role changes, and an excerpt for each incident, from the node logs. */
import type { LogLine, RoleChange, Interval } from '../../../report/incident.ts';
import type { MarkEvent } from '../../results/marks.ts';
import type { ReadLogs } from '../../results/node-logs.ts';

/** The maximum number of log lines per incident. */
const maxLines = 200;

/**
 * Stack frames are dropped. The crash report already names the relevant frame, and the rest would bury the node's
 * earlier output.
 */
const stackFrame = /^\s+at .+:\d+/;

export interface Excerpt {
  readonly lines: readonly LogLine[];
  readonly leftOut: number;
}

export interface ExcerptRequest {
  readonly window: Interval;
  /** Whether a line is unrelated to the incident, for example because it concerns another key. */
  readonly isUnrelated: (text: string) => boolean;
}

/** Returns the role changes of all nodes, sorted by time. */
export async function readRoles(read: ReadLogs): Promise<readonly RoleChange[]> {
  const roles: RoleChange[] = [];
  await read(({ at, node, role }) => {
    if (role === undefined) return;
    const name = role.role === 'down' ? '' : role.role;
    roles.push({ at, node, role: name, term: role.term ?? null, leads: role.leads });
  });
  return byTime(roles);
}

/** Reads the excerpts for all incidents in a single pass over the logs. */
export async function readExcerpts(read: ReadLogs, requests: readonly ExcerptRequest[]): Promise<readonly Excerpt[]> {
  const excerpts = requests.map((): Tail => new Tail());
  await read(({ at, node, text }) => {
    if (stackFrame.test(text)) return;
    for (const [index, { window, isUnrelated }] of requests.entries()) {
      if (at >= window.from && at <= window.to && !isUnrelated(text)) excerpts[index]?.add({ at, node, text });
    }
  });
  return excerpts.map((tail) => tail.excerpt());
}

/**
 * Keeps the last lines of each node. The buffers are per node because the logs are read one after another, not in time
 * order.
 */
class Tail {
  readonly #nodes = new Map<string, LogLine[]>();
  #count = 0;

  add(line: LogLine): void {
    this.#count++;
    const lines = this.#nodes.get(line.node);
    if (lines === undefined) this.#nodes.set(line.node, [line]);
    else if (lines.push(line) > 2 * maxLines) lines.splice(0, maxLines);
  }

  excerpt(): Excerpt {
    const lines = byTime([...this.#nodes.values()].flat()).slice(-maxLines);
    return { lines, leftOut: this.#count - lines.length };
  }
}

/** Sorts by time. The sort is stable, so the lines of each node keep their order. */
const byTime = <Item extends { readonly at: number }>(all: readonly Item[]): readonly Item[] =>
  all.toSorted((one, other) => one.at - other.at);

/** Returns the leaders that the periodic inspections recorded in the history. Used when the logs name no leader. */
export const leadersFromHistory = (marks: readonly MarkEvent[]): readonly RoleChange[] =>
  marks.flatMap(({ at, mark }) =>
    mark.mark === 'leader' ? [{ at, node: mark.node, role: 'leader', term: mark.term, leads: true }] : [],
  );
