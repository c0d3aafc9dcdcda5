/** Checks the events that a protocol reports (`Effects.report`) against the safety rules of replicated logs. */
import { type NodeWarning, NodeWarnings } from '../core/observed/node-warnings.ts';
import type { ProtocolEvent } from './protocol.ts';

export interface ReportedEvent {
  readonly at: number;
  readonly node: string;
  /** The scope of the child machine that reported the event. */
  readonly group: string | undefined;
  readonly event: ProtocolEvent;
}

type EventOf<Kind> = Extract<ProtocolEvent, { kind: Kind }>;

interface Group {
  /** The latest vote of each node. */
  readonly votes: Map<string, EventOf<'vote'>>;
  /** The first decision on each subject. */
  readonly decisions: Map<string, EventOf<'decide'> & { readonly node: string }>;
  /** The subject with the highest index that was decided in each term. */
  readonly highest: Map<number, { readonly index: number; readonly subject: string; readonly node: string }>;
}

/** A group is no longer checked once it has this many decisions. */
const maxDecisions = 200_000;

export class ProtocolRules {
  readonly #termName: string;
  readonly #warnings: NodeWarnings;
  /** The rules that each group has broken. Only the first time counts, because the others usually follow from it. */
  readonly #reported = new Set<string>();
  readonly #groups = new Map<string | undefined, Group>();

  constructor(termName = 'term') {
    this.#termName = termName;
    this.#warnings = new NodeWarnings(termName);
  }

  get warnings(): readonly NodeWarning[] {
    return this.#warnings.all;
  }

  add({ at, node, group: name, event }: ReportedEvent): void {
    const group = this.#groups.get(name) ?? { votes: new Map(), decisions: new Map(), highest: new Map() };
    this.#groups.set(name, group);
    if (group.decisions.size >= maxDecisions) return;
    const seen = { at, node, group: name, term: event.term ?? 0 };
    const vote = group.votes.get(node);
    const broken = this.#check(node, event, group);
    const id = `${broken?.[0]} ${name}`;
    if (broken !== undefined && !this.#reported.has(id)) {
      this.#reported.add(id);
      this.#warnings.add(broken[0], seen, `${node} ${broken[1]}.`);
    }
    if (event.kind === 'vote') group.votes.set(node, event);
    if (event.kind !== 'recover' || vote === undefined || event.term >= vote.term) return;
    this.#warnings.addRegression(seen, { term: vote.term, by: 'voting in' }, true);
    group.votes.delete(node);
  }

  /** Returns the rule that the event breaks, with a verb phrase. */
  #check(node: string, event: ProtocolEvent, group: Group): readonly [NodeWarning['kind'], string] | undefined {
    if (event.kind === 'vote') {
      const { term, candidate } = group.votes.get(node) ?? event;
      if (term === event.term && candidate !== event.candidate)
        return ['double-vote', `voted for both ${candidate} and ${event.candidate} in ${this.#termName} ${term}`];
    } else if (event.kind === 'lead') {
      const [, missing] =
        [...group.highest].findLast(
          ([term, { index }]) => term < event.term && (index > event.index || term > (event.logTerm ?? term)),
        ) ?? [];
      const start = `started ${this.#termName} ${event.term} with a log that ended at ${event.subject}`;
      if (missing !== undefined)
        return ['outdated-leader', `${start}, although ${missing.node} had committed ${missing.subject}`];
    } else if (event.kind === 'discard') {
      const first = group.decisions.get(event.subject);
      if (first?.value === event.value && event.term >= (first.term ?? Infinity))
        return ['discarded-commit', `discarded ${event.subject}, although ${first.node} had committed it`];
    } else if (event.kind === 'decide') {
      const first = group.decisions.get(event.subject);
      const isNew = first === undefined && [...group.highest.values()].every(({ index }) => index < (event.index ?? 0));
      if (first === undefined) remember(group, node, event);
      if (isNew && event.isLearned === true)
        return ['early-decision', `applied ${event.subject} before any leader had committed it`];
      if (first !== undefined && first.value !== event.value) {
        const earlier = `${first.node === node ? 'it' : first.node} had decided on ${first.value}`;
        return ['conflicting-decision', `decided on ${event.value} for ${event.subject}, although ${earlier}`];
      }
    }
    return undefined;
  }
}

function remember({ decisions, highest }: Group, node: string, event: EventOf<'decide'>): void {
  const { subject, index, term } = event;
  decisions.set(subject, { ...event, node });
  if (index !== undefined && term !== undefined && index > (highest.get(term)?.index ?? -1))
    highest.set(term, { index, subject, node });
}
