/** Recognizes the log lines that may be the decisive step, by their time and by verbs that many protocols share. */
import { effectsOf } from 'knossos-ts';
import type { LogLine, RoleChange } from '../../../report/incident.ts';
import { valueId } from '../../judge/value-id.ts';
import { type Topic, wordsOf } from '../incidents/line-topics.ts';
import { findMissed, findOffending } from '../incidents/summary.ts';
import type { Focus } from './focus.ts';
import { componentPrefix } from './line-prose.ts';
import { mainClause } from './routine-lines.ts';
import { type Clue, lineScores } from './story-event.ts';

interface Line extends LogLine {
  readonly topic: Topic;
  readonly isRestart: boolean;
  /** Whether the line led to the response of an operation in the evidence. */
  readonly isDeciding: boolean;
}

/** What a clue adds to the score of its line. */
export const clueScores: { readonly [clue in Clue]?: number } = {
  lie: lineScores.undoing,
  'lost-data': lineScores.undoing,
  'undone-write': lineScores.undoing,
  'old-value-stored': lineScores.undoing,
  'chosen-log': lineScores.takeover,
};

/** An abort after a vote against the transaction is routine. */
const undoing =
  /\b(?:aborted(?!.* voted abort)|abandoning|discarded|dropped|ignored|outdated|overwrote|rolled back|truncated)\b/;
const storing = /^(?:applied|cached|committed|installed|stored) /;

/** The lines of an election precede its result by at most this many nanoseconds. */
const electionTime = 3e7;

/**
 * Returns a function that tells why a line may be decisive. `takeover` is the election after the missed write. The
 * lines of a store are too varied to have clues.
 */
export function clueFinder(
  focus: Focus,
  log: readonly LogLine[],
  takeover: RoleChange | undefined,
): (line: Line) => Clue | undefined {
  const { incident, isStore, isShrunk, keys, firstInvocation } = focus;
  const [offending, missed] = [findOffending(incident.evidence), findMissed(incident.evidence)];
  const write = missed !== undefined && !effectsOf(missed).readOnly ? missed : undefined;
  const seen = new Set(offending && effectsOf(offending).reads.map(({ value }) => valueId(value)));
  const storesOldValue = ({ at, text }: Line): boolean =>
    write !== undefined &&
    at > (text.startsWith('cached ') ? write.invokedAt : write.completedAt) &&
    storing.test(text) &&
    !/\bfailed\b|\bfrom \d/.test(text) &&
    namesValue(text, keys, seen) &&
    // A lagging replica, or a node that replays its log, merely repeats an earlier line.
    !log.some((earlier) => earlier.at < at - 1e3 && mainClause(earlier.text) === mainClause(text));
  // If a read saw a value that a later read missed, the first one may have seen it too early.
  const answered = write === undefined ? (missed ?? offending) : offending;
  return (line) => {
    const { at, node, text, topic, isRestart, isDeciding } = line;
    if (isStore === true || at < (write?.invokedAt ?? firstInvocation) || componentPrefix.test(text)) return undefined;
    if (/ of [\d,]+ records? survived/.test(text)) return 'lost-data';
    const mayConcernKey = topic === 'related' || isRestart || (isShrunk && incident.evidence.kind === 'replicas');
    if (mayConcernKey && undoing.test(text)) return 'undone-write';
    if (topic === 'unrelated') return undefined;
    if (text.startsWith('Byzantine: ')) return 'lie';
    if (storesOldValue(line)) return 'old-value-stored';
    if (takeover !== undefined && comparesLogs(line, takeover)) return 'chosen-log';
    if (isRestart && incident.nodes.includes(node) && (offending === undefined || missed !== undefined))
      return 'restart';
    if (answered === undefined || !(isDeciding || text.startsWith('read ')) || topic !== 'related') return undefined;
    if (at >= answered.invokedAt - 1e3 && at <= answered.completedAt + 1e3) return 'answer';
    return isDeciding && write !== undefined && at <= write.completedAt + 1e3 ? 'acknowledgment' : undefined;
  };
}

/** Whether the line says which log a new leader had or adopted. */
const comparesLogs = ({ at, node, text }: Line, takeover: RoleChange): boolean =>
  at <= takeover.at &&
  at > takeover.at - electionTime &&
  /^(?!rejected ).*\b(?:log|reported)\b/.test(text) &&
  (node === takeover.node || wordsOf(text).includes(takeover.node));

/** Whether the text has one of `values` next to one of `keys`. */
export function namesValue(text: string, keys: readonly string[], values: ReadonlySet<string>): boolean {
  const words = wordsOf(text);
  return words.some(
    (word, index) =>
      keys.includes(word) && words.slice(Math.max(0, index - 2), index + 2).some((near) => values.has(near)),
  );
}
