/** Chooses among the log lines of a store's servers, most of which are banners, settings and routine progress. */
import { groupBy } from '../../../core/group-by.ts';
import { type StoryEvent, lineScores } from './story-event.ts';

const damage =
  /truncat|corrupt|repair|discard(?!ing previously cached)|flushing|roll(?:ed|ing)? ?back|revok|(?:lease|session) expired|expiring session|restored 0 |\btorn|fatal|panic|no space|i\/o error|input\/output error/i;
const replication = /quorum is|lost quorum|failover|full resync|restored|keys loaded/i;

/** Returns the part of a line's score that depends on its keywords. */
export function scoreServerLine(text: string): number {
  if (damage.test(text)) return lineScores.damage;
  return replication.test(text) ? lineScores.replication : -lineScores.damage;
}

const maxQuotations = { perNode: 1, total: 2 };

const isQuotation = ({ action, result }: StoryEvent): boolean => (action ?? result) === undefined;
const byScore = (one: StoryEvent, other: StoryEvent): number => other.score - one.score;

/**
 * Limits the events that only quote a log line to the few with the highest scores, so that they do not fill the story.
 */
export function limitQuotations(events: readonly StoryEvent[]): readonly StoryEvent[] {
  const byNode = groupBy(events.filter(isQuotation).toSorted(byScore), ({ actors }) => actors?.[0]);
  const best = [...byNode.values()].flatMap((own) => own.slice(0, maxQuotations.perNode));
  const kept = new Set(best.toSorted(byScore).slice(0, maxQuotations.total));
  return events.filter((event) => !isQuotation(event) || kept.has(event));
}
