/** How the story of a run depends on the kind of system. */
import { groupBy } from '../../../core/group-by.ts';
import type { ByKind } from '../../../protocol/system-capabilities.ts';
import type { System } from '../../../protocol/system.ts';
import { componentPrefix } from './line-prose.ts';
import { type StoryEvent, lineScores } from './story-event.ts';

const protocol = {
  /** Whether log lines are rephrased. A server's lines are too varied, so they are quoted. */
  parsesLogs: true,
  /** Whether the line only repeats what the diagram shows. */
  isEcho: (_text: string): boolean => false,
  quotesLogsOfPass: true,
  maxLinesPerStep: 2,
  /** Returns the part of a log line's score that depends on its form. */
  scoreLine: (text: string, line: { readonly isRelated: boolean; readonly isRestart: boolean }): number =>
    (line.isRestart ? lineScores.restart : 0) -
    (!line.isRelated && componentPrefix.test(text) ? lineScores.otherKey : 0),
  limitSteps: (events: readonly StoryEvent[]): readonly StoryEvent[] => events,
  /** Whether roles are polled, so that only the time of the report is known, not that of the change. */
  pollsRoles: false,
  /** Whether messages are TCP segments. Threads hide which input caused a segment, so only its data tells its purpose. */
  hasSegments: false,
  /** What a disk with each problem was set to do. */
  diskProblems: { torn: 'tear the next write', 'sync-error': 'fail the next write' },
};

export type StoryStyle = Readonly<typeof protocol>;

const styles: ByKind<StoryStyle> = {
  protocol,
  program: { ...protocol, quotesLogsOfPass: false, isEcho: repeatsMessageOrRole },
  store: {
    parsesLogs: false,
    isEcho: () => false,
    quotesLogsOfPass: false,
    maxLinesPerStep: 1,
    scoreLine: scoreServerLine,
    limitSteps: limitQuotations,
    pollsRoles: true,
    hasSegments: true,
    diskProblems: { torn: 'lose power during the next write', 'sync-error': 'fail the next sync' },
  },
};

export const styleOf = ({ kind }: Pick<System, 'kind'>): StoryStyle => styles[kind];

/** Maelstrom's libraries log every message, and many programs log their roles, as in `candidate -> leader (term 3)`. */
function repeatsMessageOrRole(text: string): boolean {
  return (
    (/\bsrc\b/.test(text) && /\bdest\b/.test(text)) ||
    /^(?:Received|Sent|Sending)\b[^{]*\{.*"type"/.test(text) ||
    /^\w+ (?:->|=>|→) (?:follower|candidate|leader)\b[^;]{0,16}$/i.test(text)
  );
}

const damage =
  /truncat|corrupt|repair|discard(?!ing previously cached)|flushing|roll(?:ed|ing)? ?back|revok|(?:lease|session) expired|expiring session|restored 0 |\btorn|fatal|panic|no space|i\/o error|input\/output error/i;
const replication = /quorum is|lost quorum|failover|full resync|restored|keys loaded/i;

/** Scores a server's line by its keywords, because most lines are banners, settings and routine progress. */
function scoreServerLine(text: string): number {
  if (damage.test(text)) return lineScores.damage;
  return replication.test(text) ? lineScores.replication : -lineScores.damage;
}

const maxQuotations = { perNode: 1, total: 2 };

const isQuotation = ({ action, result }: StoryEvent): boolean => (action ?? result) === undefined;
const byScore = (one: StoryEvent, other: StoryEvent): number => other.score - one.score;

/**
 * Limits the events that only quote a log line to the few with the highest scores, so that they do not fill the story.
 */
function limitQuotations(events: readonly StoryEvent[]): readonly StoryEvent[] {
  const byNode = groupBy(events.filter(isQuotation).toSorted(byScore), ({ actors }) => actors?.[0]);
  const best = [...byNode.values()].flatMap((own) => own.slice(0, maxQuotations.perNode));
  const kept = new Set(best.toSorted(byScore).slice(0, maxQuotations.total));
  return events.filter((event) => !isQuotation(event) || kept.has(event));
}
