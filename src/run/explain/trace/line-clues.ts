/** Recognizes the log lines that may be the decisive step, by their time and by verbs that many protocols share. */
import { effectsOf } from 'knossos-ts';
import type { LogLine, RoleChange } from '../../../report/incident.ts';
import { valueId } from '../../judge/value-id.ts';
import { type Topic, wordsOf } from '../incidents/line-topics.ts';
import { findMissed, findOffending } from '../incidents/summary.ts';
import type { Focus } from './focus.ts';
import { componentPrefix } from './line-prose.ts';
import { mainClause } from './routine-lines.ts';
import { type Clue, logPrecision } from './story-event.ts';

interface Line extends LogLine {
  readonly topic: Topic;
  readonly isRestart: boolean;
  /** Whether the line led to the response of an operation in the evidence. */
  readonly isDeciding: boolean;
}

/** The clues that raise the score of their line. */
export const harmfulClues: ReadonlySet<Clue> = new Set([
  'lie',
  'lost-data',
  'repeated-write',
  'undone-write',
  'old-value-stored',
]);

/** An abort after a vote against the transaction is routine. */
const undoing =
  /\b(?:aborted(?!.* voted abort)|abandoning|discarded|dropped|ignored|outdated|overwrote|rolled back|truncated)\b/;
const recoveredNothing = /^recovered (?:0|no|nothing)\b/;
const storing = /^(?:applied|cached|committed|installed|stored) /;

/** The lines of an election precede its result by at most this many nanoseconds. */
const electionTime = 3e7;

/** Returns a function that tells why a line may be decisive. `takeover` is the election after the missed write. */
export function clueFinder(
  focus: Focus,
  log: readonly LogLine[],
  takeover: RoleChange | undefined,
): (line: Line) => Clue | undefined {
  const { incident, isShrunk, keys, firstInvocation } = focus;
  const [offending, missed] = [findOffending(incident.evidence), findMissed(incident.evidence)];
  const write = missed !== undefined && !effectsOf(missed).readOnly ? missed : undefined;
  const seen = new Set(offending && effectsOf(offending).reads.map(({ value }) => valueId(value)));
  const written = new Set(write && effectsOf(write).writes.map(({ value }) => valueId(value)));
  const storesOldValue = ({ at, text }: Line): boolean =>
    write !== undefined &&
    at > (text.startsWith('cached ') ? write.invokedAt : write.completedAt) &&
    storing.test(text) &&
    !/\bfailed\b|\bfrom \d/.test(text) &&
    namesValue(text, keys, seen) &&
    // A lagging replica, or a node that replays its log, merely repeats an earlier line.
    !log.some((earlier) => earlier.at < at - logPrecision && mainClause(earlier.text) === mainClause(text));
  // If a read saw a value that a later read missed, the first one may have seen it too early.
  const answered = write === undefined ? (missed ?? offending) : offending;
  return (line) => {
    const { at, node, text, topic, isRestart, isDeciding } = line;
    if (at < (write?.invokedAt ?? firstInvocation) || componentPrefix.test(text)) return undefined;
    // A correct node also loses unsynced records, so only a shrunk run shows that the loss matters. A stall
    // may need the restart alone, and misses no data.
    if (isShrunk && incident.evidence.kind !== 'progress' && / of [\d,]+ records? survived/.test(text))
      return 'lost-data';
    const mayConcernKey = topic === 'related' || isRestart || (isShrunk && incident.evidence.kind === 'replicas');
    if (mayConcernKey && undoing.test(text)) return 'undone-write';
    if (topic === 'unrelated') return undefined;
    if (text.startsWith('Byzantine: ')) return 'lie';
    if (topic === 'related' && repeatsWrite(line, log, seen)) return 'repeated-write';
    if (storesOldValue(line)) return 'old-value-stored';
    if (comparesLogs(line, takeover) && (lacksCommit(line, log) || namesValue(text, keys, written)))
      return 'chosen-log';
    if (isRestart && incident.nodes.includes(node) && recoveredNothing.test(text) && write !== undefined)
      return 'restart';
    if (answered === undefined || !(isDeciding || text.startsWith('read ')) || topic !== 'related') return undefined;
    if (at >= answered.invokedAt - logPrecision && at <= answered.completedAt + logPrecision) return 'answer';
    return isDeciding && write !== undefined && at <= write.completedAt + logPrecision ? 'acknowledgment' : undefined;
  };
}

/** Whether the line says which log a new leader had or adopted. */
export const comparesLogs = ({ at, node, text }: LogLine, takeover: RoleChange | undefined): boolean =>
  takeover !== undefined &&
  at <= takeover.at &&
  at > takeover.at - electionTime &&
  /^(?!rejected ).*\b(?:log|reported)\b/.test(text) &&
  (node === takeover.node || wordsOf(text).includes(takeover.node));

/** Whether the line describes a log that ends before an entry which had been committed, or in an earlier term. */
function lacksCommit({ at, text }: LogLine, log: readonly LogLine[]): boolean {
  const [, end, endTerm] =
    /\bends (?:with|at) entry (\d+)(?: of \w+ (\d+))?/.exec(text.replace('is empty', 'ends at entry 0')) ?? [];
  return log.some((earlier) => {
    const [, index, term] = /^committed entry (\d+)(?: (?:of|in) \w+ (\d+))?/.exec(earlier.text) ?? [];
    return earlier.at < at && (Number(index) > Number(end) || Number(term) > Number(endTerm));
  });
}

/** Whether the line commits a write of one of `values` that had already succeeded at another position of the log. */
function repeatsWrite({ at, text }: LogLine, log: readonly LogLine[], values: ReadonlySet<string>): boolean {
  const commit = /^committed \w+ (\d+)[^:]*: ([^;(]*\w)/;
  const [, index, command = ''] = commit.exec(text) ?? [];
  const value = command
    .split(',', 1)[0]
    ?.match(/\b\d+\b/g)
    ?.at(-1);
  if (value === undefined || !values.has(value)) return false;
  return log.some((earlier) => {
    const [, otherIndex, other] = commit.exec(earlier.text) ?? [];
    return (
      earlier.at <= at && other === command && Number(otherIndex) < Number(index) && !/\bfailed\b/.test(earlier.text)
    );
  });
}

/** Whether the text has one of `values` next to one of `keys`. */
export function namesValue(text: string, keys: readonly string[], values: ReadonlySet<string>): boolean {
  const words = wordsOf(text);
  return words.some(
    (word, index) =>
      keys.includes(word) && words.slice(Math.max(0, index - 2), index + 2).some((near) => values.has(near)),
  );
}
