/**
 * Tells the story of a failure: the key step and the events with the highest scores, and every other operation of its
 * proof, in time order, followed by the failure itself. Consecutive events with the same subject share a sentence.
 */
import { clientId } from '../../../protocol/wire.ts';
import type { StorySentence, TracedMessage } from '../../../report/message-trace.ts';
import { joinNames } from '../../../core/format.ts';
import { faultEvents } from './fault-events.ts';
import { type Focus, ignoresTime } from './focus.ts';
import { findKeyStep } from './key-step.ts';
import { afterVerb, quoteLines, toPredicate } from './line-prose.ts';
import { messageEvents } from './message-events.ts';
import { messagesOf, operationEvents, proofEvents } from './operation-events.ts';
import { withoutOtherCalls } from './other-calls.ts';
import { stallEvents } from './stall-events.ts';
import { stepEvents } from './step-events.ts';
import { type StoryEvent, type StorySources, afterLines, scores } from './story-event.ts';
import { writeEvents } from './write-events.ts';
import { styleOf } from './story-style.ts';

/** The length of a story. It is exceeded only to include all operations of the proof. */
const maxSentences = 8;

/** Events with a lower score are left out even if there is room. */
const minScore = 30;

/** Only this many events are considered, in the order of their scores. */
const maxCandidates = 60;

/** Events share a sentence only if it stays within this many characters. */
const maxSharedLength = 180;

const maxPredicates = 3;
const maxOperations = 2;

/** Events share a sentence only if they are at most this many nanoseconds apart, or belong to one fault. */
const maxSharedGap = 1e9;

/** The key step is also shown alone, so it shares its sentence only with much closer events. */
const maxDecisiveGap = 1e7;

/**
 * After an event has been rejected for lack of room, later candidates are accepted only if their score is at most this
 * much below the rejected event's.
 */
const maxScoreGap = 12;

type Sentence = readonly [StoryEvent, ...StoryEvent[]];

export function tellStory(sources: StorySources): readonly StorySentence[] {
  const events = collectEvents(sources);
  const ranked = events.toReversed().toSorted((one, other) => other.score - one.score);
  const decisive = findKeyStep(events, sources);
  const chosen = new Set(decisive === undefined ? [] : [decisive]);
  const compose = (): readonly Sentence[] =>
    toSentences(
      events.filter((event) => chosen.has(event)),
      decisive,
    );
  let threshold = minScore;
  for (const event of ranked.slice(0, maxCandidates)) {
    const isWanted =
      event.sequel === undefined ? event.score > threshold : [...chosen].some((start) => isSameFault(start, event));
    if (!isWanted || event === decisive) continue;
    chosen.add(event);
    if (compose().length < maxSentences) continue;
    chosen.delete(event);
    threshold = Math.max(threshold, event.score - maxScoreGap);
  }
  const told = events.filter((event) => chosen.has(event));
  const all = [...told, ...proofEvents(told, sources)].toSorted((one, other) => one.at - other.at);
  const steps = toSentences(all, decisive).map((sentence): StorySentence => ({
    ...toStorySentence(sentence),
    ...(sentence.some((event) => event === decisive) ? { isDecisive: true } : {}),
  }));
  return [...steps, conclusion(sources.focus, sources.messages)];
}

/** Returns the events in time order. */
function collectEvents(sources: StorySources): readonly StoryEvent[] {
  const { focus, nodes, messages, log, classify } = sources;
  const isKeyLogged = styleOf(focus).parsesLogs && log.some(({ text }) => classify(text) === 'related');
  const steps = withoutOtherCalls(stepEvents(sources), sources);
  const writes = writeEvents(sources, isKeyLogged);
  const described = new Set(writes.flatMap(({ operations = [] }) => operations));
  return [
    ...faultEvents(sources),
    ...steps,
    ...(steps.some(({ evidence }) => evidence === 'warning') ? [] : warningEvents(sources)),
    // A proof that ignores time spans many other calls on its keys, so mentioning such a key does not make a message
    // relevant.
    ...messageEvents(focus, messages, nodes, isKeyLogged).filter(
      ({ score, evidence }) => !ignoresTime(focus.incident) || score > scores.droppedWithKey || evidence !== undefined,
    ),
    ...stallEvents(sources),
    ...writes,
    ...operationEvents(sources, described, isKeyLogged),
  ].toSorted((one, other) => one.at - other.at);
}

/** Describes a warning that belongs to no step. It is a whole sentence, so it is never joined with another event. */
function warningEvents({ focus: { incident, window }, messages }: StorySources): readonly StoryEvent[] {
  if (incident.warning === undefined) return [];
  const { at, text, nodes } = incident.warning;
  const sent = messages.filter(({ from, sentAt }) => sentAt === at && nodes.includes(from));
  const subject = text.replace(/\.$/, '');
  return [
    {
      at: Math.min(afterLines(at), window.to),
      from: Math.min(at, window.to),
      score: scores.warning,
      evidence: 'warning',
      subject,
      actors: nodes,
      messages: sent.map(({ id }) => id),
    },
  ];
}

const isSameFault = (one: StoryEvent | undefined, other: StoryEvent): boolean =>
  other.faults !== undefined && one?.faults?.[0] === other.faults[0];

function continues(sentence: Sentence, event: StoryEvent, decisive: StoryEvent | undefined): boolean {
  const previous = sentence.at(-1) ?? sentence[0];
  const operations = new Set([...sentence, event].flatMap((one) => one.operations ?? []));
  if (operations.size > maxOperations || toPredicates([...sentence, event]).length > maxPredicates) return false;
  const maxGap = [...sentence, event].some((one) => one === decisive) ? maxDecisiveGap : maxSharedGap;
  return previous.subject === event.subject && (event.at - previous.at <= maxGap || isSameFault(previous, event));
}

function toSentences(events: readonly StoryEvent[], decisive: StoryEvent | undefined): readonly Sentence[] {
  const sentences: Sentence[] = [];
  for (const event of events) {
    const last = sentences.at(-1);
    const joined: Sentence | null = last !== undefined && continues(last, event, decisive) ? [...last, event] : null;
    if (joined !== null && formatSentence(joined).length <= maxSharedLength) sentences[sentences.length - 1] = joined;
    else sentences.push([event]);
  }
  return sentences;
}

function toPredicates(events: Sentence): readonly string[] {
  const [{ isPlural = false }] = events;
  const predicates: string[] = [];
  let restart: string | undefined;
  for (const [index, event] of events.entries()) {
    const { role, lines = [], isQuoted = false, sequel } = event;
    const isRoleStated =
      role !== undefined && predicates.some((one) => `${one.replaceAll(',', '')} `.includes(` ${role.name} `));
    const isSequel = sequel !== undefined && isSameFault(events[index - 1], event);
    const action = isSequel ? sequel : isRoleStated ? role.actionWithout : event.action;
    if (action !== undefined) predicates.push(action);
    if (sequel !== undefined) restart = action;
    const own = isQuoted && lines.length > 0 ? [quoteLines(lines)] : lines.map((line) => toPredicate(line, isPlural));
    for (const predicate of own) {
      // The end of a kill and the node's own log line both say "restarted". Merge them into one phrase.
      const rest =
        restart !== undefined && predicates.at(-1) === restart ? afterVerb('restarted', predicate) : undefined;
      predicates.push(rest === undefined ? predicate : `${predicates.pop()} ${rest}`);
    }
    if (event.result !== undefined) predicates.push(event.result);
  }
  return predicates.filter(
    (predicate, index) =>
      predicate !== predicates[index - 1] &&
      (predicate !== 'restarted' ||
        !predicates.slice(index).some((later) => afterVerb(predicate, later) !== undefined)),
  );
}

const conjunctions: ReadonlySet<string> = new Set(['and', 'while']);

const isCompound = (predicate: string): boolean =>
  /[,:]/.test(predicate) || predicate.split(' ').some((word) => conjunctions.has(word));

function formatSentence(events: Sentence): string {
  const [{ subject }] = events;
  const predicates = toPredicates(events);
  if (predicates.length === 0) return `${subject}.`;
  const isSimple = !predicates.slice(0, -1).some(isCompound);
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
  const { evidence, sentence, summary = sentence, nodes } = incident;
  const offending = 'operations' in evidence ? evidence.operations.filter(({ id }) => id === evidence.impossible) : [];
  const from = evidence.kind === 'progress' ? incident.window.from : (offending[0]?.invokedAt ?? window.to);
  return {
    text: summary,
    at: window.to,
    during: { from, to: window.to },
    actors: [...offending.map(({ process }) => clientId(process)), ...nodes],
    messages: offending.flatMap((operation) => messagesOf(operation, messages)).map(({ id }) => id),
    operations: offending.map(({ id }) => id),
    faults: [],
  };
}
