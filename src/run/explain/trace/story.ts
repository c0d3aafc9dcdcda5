/**
 * Tells the story of a failure: the events with the highest scores, in time order, followed by the failure itself.
 * Consecutive events with the same subject share a sentence.
 */
import { clientId } from '../../../protocol/wire.ts';
import type { StorySentence, TracedMessage } from '../../../report/message-trace.ts';
import { joinNames } from '../incidents/circumstances.ts';
import { faultEvents } from './fault-events.ts';
import type { Focus } from './focus.ts';
import { quoteLines, toPredicate } from './line-prose.ts';
import { messageEvents } from './message-events.ts';
import { messagesOf, operationEvents } from './operation-events.ts';
import { type StepSources, stepEvents } from './step-events.ts';
import type { StoryEvent } from './story-event.ts';

export interface StorySources extends StepSources {
  readonly nodes: readonly string[];
}

const maxSentences = 15;

/** Only this many events are considered, in the order of their scores. */
const maxCandidates = 60;

/** Events share a sentence only if it stays within this many characters. */
const maxSharedLength = 180;

/** Events share a sentence only if they are at most this many nanoseconds apart, or belong to one fault. */
const maxSharedGap = 1e9;

/**
 * After an event has been rejected for lack of room, later candidates are accepted only if their score is at most this
 * much below the rejected event's.
 */
const maxScoreGap = 12;

type Sentence = readonly [StoryEvent, ...StoryEvent[]];

export function tellStory(sources: StorySources): readonly StorySentence[] {
  const { focus, nodes, operations, messages, log, classify } = sources;
  const isKeyLogged = log.some(({ text }) => classify(text) === 'related');
  const events = [
    ...faultEvents(sources),
    ...stepEvents(sources),
    ...messageEvents(focus, messages, nodes, isKeyLogged),
    ...operationEvents(focus, operations, messages),
  ].toSorted((one, other) => one.at - other.at);
  const candidates = new Set(events.toSorted((one, other) => other.score - one.score).slice(0, maxCandidates));
  const inOrder = events.filter((event) => candidates.has(event));
  const chosen = new Set<StoryEvent>();
  const compose = (): readonly Sentence[] => toSentences(inOrder.filter((event) => chosen.has(event)));
  let minScore = 0;
  for (const event of candidates) {
    if (event.score <= minScore) break;
    const isOrphan = event.sequel !== undefined && ![...chosen].some((start) => isSameFault(start, event));
    if (isOrphan) continue;
    chosen.add(event);
    if (compose().length < maxSentences) continue;
    chosen.delete(event);
    minScore = Math.max(minScore, event.score - maxScoreGap);
  }
  return [...compose().map(toStorySentence), conclusion(focus, messages)];
}

const isSameFault = (one: StoryEvent | undefined, other: StoryEvent): boolean =>
  other.faults !== undefined && one?.faults?.[0] === other.faults[0];

function continues(sentence: Sentence, event: StoryEvent): boolean {
  const previous = sentence.at(-1) ?? sentence[0];
  return previous.subject === event.subject && (event.at - previous.at <= maxSharedGap || isSameFault(previous, event));
}

function toSentences(events: readonly StoryEvent[]): readonly Sentence[] {
  const sentences: Sentence[] = [];
  for (const event of events) {
    const last = sentences.at(-1);
    const joined: Sentence | null = last !== undefined && continues(last, event) ? [...last, event] : null;
    if (joined !== null && formatSentence(joined).length <= maxSharedLength) sentences[sentences.length - 1] = joined;
    else sentences.push([event]);
  }
  return sentences;
}

function formatSentence(events: Sentence): string {
  const [{ subject, isPlural = false }] = events;
  const predicates: string[] = [];
  for (const [index, event] of events.entries()) {
    const action = event.sequel !== undefined && isSameFault(events[index - 1], event) ? event.sequel : event.action;
    if (action !== undefined) predicates.push(action);
    const { lines = [], isQuoted = false } = event;
    const own = isQuoted && lines.length > 0 ? [quoteLines(lines)] : lines.map((line) => toPredicate(line, isPlural));
    for (const predicate of own) {
      // The end of a kill and the node's own log line both say "restarted". Merge them into one phrase.
      const isRestart = /^restarted(?: .* later)?$/.test(predicates.at(-1) ?? '') && predicate.startsWith('restarted ');
      predicates.push(isRestart ? `${predicates.pop()}${predicate.slice('restarted'.length)}` : predicate);
    }
    if (event.result !== undefined) predicates.push(event.result);
  }
  const isSimple = predicates.slice(0, -1).every((predicate) => !/[,:]| and /.test(predicate));
  return `${subject} ${isSimple ? joinNames(predicates) : predicates.join(', then ')}.`;
}

function toStorySentence(events: Sentence): StorySentence {
  const collect = <T>(pick: (event: StoryEvent) => readonly T[] | undefined): readonly T[] => [
    ...new Set(events.flatMap((event) => pick(event) ?? [])),
  ];
  return {
    text: formatSentence(events),
    at: events[0].at,
    during: {
      from: Math.min(...events.map(({ at, from = at }) => from)),
      to: Math.max(...events.map(({ at }) => at)),
    },
    actors: collect(({ actors }) => actors),
    messages: collect(({ messages }) => messages),
    operations: collect(({ operations }) => operations),
    faults: collect(({ faults }) => faults),
  };
}

/** Returns the last sentence of the story, which states the failure. */
function conclusion({ incident, window }: Focus, messages: readonly TracedMessage[]): StorySentence {
  const { evidence, sentence, nodes } = incident;
  const offending = 'operations' in evidence ? evidence.operations.filter(({ id }) => id === evidence.impossible) : [];
  const from = evidence.kind === 'progress' ? incident.window.from : (offending[0]?.invokedAt ?? window.to);
  return {
    text: evidence.kind === 'key' ? evidence.counterexample.sentence : sentence,
    at: window.to,
    during: { from, to: window.to },
    actors: [...offending.map(({ process }) => clientId(process)), ...nodes],
    messages: offending.flatMap((operation) => messagesOf(operation, messages)).map(({ id }) => id),
    operations: offending.map(({ id }) => id),
    faults: [],
  };
}
