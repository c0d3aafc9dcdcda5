/** Recognizes the log lines that add nothing to a story, by their form rather than by their meaning. */
import { type Topic, wordsOf } from '../incidents/line-topics.ts';
import { componentPrefix, isProgressive } from './line-prose.ts';

export interface NodeLine {
  readonly at: number;
  readonly text: string;
  readonly topic: Topic;
  /** The term of the node when it logged the line. */
  readonly term: number | null;
}

/** A line counts as a repetition only within this many nanoseconds of the earlier line. */
const repeatWindow = 1e9;

/**
 * Finds the lines that add nothing to a story. `lines` must be sorted by time. `startUpEnd` is the end of startup:
 * until then, nothing has gone wrong and no operation has succeeded.
 */
export function findRoutineLines<T extends NodeLine>(lines: readonly T[], startUpEnd: number): ReadonlySet<T> {
  const keyedOpenings = new Set(lines.filter(({ topic }) => topic !== 'general').map(({ text }) => opening(text)));
  const mentions = new Map<string, T>();
  const decisions = new Map<string, T>();
  // An announcement such as `preparing t1` is omitted if a later line is about the same object, here `t1`.
  const lastMentions = new Map(lines.map((line) => [object(head(line.text)), line]));
  const isRoutine = (line: T): boolean => {
    const { at, text, topic } = line;
    // Omit responses to clients. The story already shows them as the results of operations.
    if (/^replied to |\w_ok\b/.test(text)) return true;
    if (topic === 'general')
      return at < startUpEnd || (!listsNodes(text) && (namesOnlyTerm(line) || keyedOpenings.has(opening(text))));
    const earlier = mentions.get(object(text));
    if (earlier === undefined || at - earlier.at > repeatWindow)
      mentions.set(object(text), line).set(object(mainClause(text)), line);
    else if (!earlier.text.startsWith(opening(text))) return true;
    // If several lines are equal up to their closing parenthesis, the first one states a decision and the others are
    // follow-ups.
    const first = decisions.get(head(text)) ?? line;
    decisions.set(head(text), first);
    const isFollowedUp = isProgressive(text) && (lastMentions.get(object(head(text))) ?? line).text !== text;
    return isFollowedUp || first.text !== text;
  };
  return new Set(lines.filter(isRoutine));
}

/**
 * Whether the line only echoes a message. Maelstrom libraries log every message that a node sends or receives, and the
 * diagram already shows it.
 */
export const repeatsMessage = (text: string): boolean =>
  (/\bsrc\b/.test(text) && /\bdest\b/.test(text)) || /^(?:Received|Sent|Sending)\b[^{]*\{.*"type"/.test(text);

export const mainClause = (text: string): string => text.split('; ', 1)[0] ?? '';

/** Returns the main clause up to its first closing parenthesis, or else the whole line. */
const head = (text: string): string => /^[^;)]*\)/.exec(text)?.[0] ?? text;

/**
 * Returns the first two words of a line, such as `committed entry`. A line that names no key, but starts like a line
 * that does, counts as bookkeeping.
 */
const opening = (text: string): string => text.split(' ', 2).join(' ');

/**
 * Returns the text from the first word with a digit onward. This part stays the same while a write is appended,
 * committed and applied.
 */
const object = (text: string): string => text.replace(/^(?:[^\d ]+ )+/, '');

const listsNodes = (text: string): boolean => /\bn\d+ n\d+\b/.test(mainClause(text));

/**
 * Whether the only number in the line is the node's current or next term, as in lines about an election. A component of
 * a node has its own terms, so in a component's lines any single number counts as a term.
 */
function namesOnlyTerm({ text, term }: NodeLine): boolean {
  const words = wordsOf(text.replaceAll(/\([^()]*\)|\b[\d.]+ m?s\b/g, ''));
  const [number, ...others] = new Set(words.filter((word) => /^\d+$/.test(word)).map(Number));
  if (number === undefined || others.length > 0) return false;
  // Require a word such as "term". In a line such as `truncated the log at entry 2`, the number may equal the term by
  // chance.
  if (!/\b(?:term|epoch|view|ballot) \d/.test(text)) return false;
  return componentPrefix.test(text) || (term !== null && (number === term || number === term + 1));
}

/** Whether the line only states a change of role, as in `candidate -> leader (term 3)`. */
export const repeatsRole = (text: string): boolean =>
  /^\w+ (?:->|=>|→) (?:follower|candidate|leader)\b[^;]{0,16}$/i.test(text);
