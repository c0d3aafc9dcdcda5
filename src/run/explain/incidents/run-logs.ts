/** Reads an excerpt for each incident from the node logs. */
import type { LogLine, Interval } from '../../../report/incident.ts';
import { templateOf } from '../../facts/log-words.ts';
import type { ReadLogs } from '../../history/node-logs.ts';
import type { Classify, Topic } from './line-topics.ts';

/** The maximum number of log lines per incident. */
const defaultMaxLines = 200;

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
  readonly classify: Classify;
  /** Whether to keep lines that concern only other keys, if there is room for them. */
  readonly keepsUnrelated: boolean;
}

/** Reads the excerpts for all incidents in a single pass over the logs. */
export async function readExcerpts(
  read: ReadLogs,
  requests: readonly ExcerptRequest[],
  maxLines: number = defaultMaxLines,
): Promise<readonly Excerpt[]> {
  const excerpts = requests.map((): Tail => new Tail());
  await read(({ at, node, text }) => {
    if (stackFrame.test(text)) return;
    for (const [index, { window, classify, keepsUnrelated }] of requests.entries()) {
      if (at < window.from || at > window.to) continue;
      const topic = classify(text);
      if (topic !== 'unrelated' || keepsUnrelated) excerpts[index]?.add({ at, node, text, topic });
    }
  });
  return excerpts.map((tail) => tail.excerpt(maxLines));
}

interface ClassifiedLine extends LogLine {
  readonly topic: Topic;
}

/** The number of lines per node from which an excerpt is chosen. */
const minTailLength = 2_000;

/**
 * The cost of including one more line of the same kind, by topic. The cheapest lines are kept, so an excerpt has four
 * related lines for each general one.
 */
const repetitionCost: { readonly [topic in Topic]: number } = { related: 1, general: 4, unrelated: 16 };

/**
 * Keeps the last lines of each node. The buffers are per node because the logs are read one after another, not in time
 * order.
 */
class Tail {
  readonly #nodes = new Map<string, ClassifiedLine[]>();
  #count = 0;

  add(line: ClassifiedLine): void {
    this.#count++;
    const lines = this.#nodes.get(line.node);
    if (lines === undefined) this.#nodes.set(line.node, [line]);
    else if (lines.push(line) > 2 * minTailLength) lines.splice(0, minTailLength);
  }

  /** Returns the latest lines of each kind, so that frequent kinds do not displace rare ones. */
  excerpt(maxLines: number): Excerpt {
    const all = byTime([...this.#nodes.values()].flat());
    const later = new Map<string, number>();
    const costs = all.toReversed().map((line) => {
      const kind = `${line.topic} ${templateOf(line.text)}`;
      const count = (later.get(kind) ?? 0) + 1;
      later.set(kind, count);
      return { line, cost: count * repetitionCost[line.topic] };
    });
    const cheapest = costs.toSorted((one, other) => one.cost - other.cost).slice(0, maxLines);
    const kept = new Set(cheapest.map(({ line }) => line));
    const lines = all.filter((line) => kept.has(line)).map(({ at, node, text }) => ({ at, node, text }));
    return { lines, leftOut: this.#count - lines.length };
  }
}

/** Sorts by time. The sort is stable, so the lines of each node keep their order. */
const byTime = <Item extends { readonly at: number }>(all: readonly Item[]): readonly Item[] =>
  all.toSorted((one, other) => one.at - other.at);
