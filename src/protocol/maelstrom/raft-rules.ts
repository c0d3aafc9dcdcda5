/**
 * Checks the messages of a node program against Raft's safety rules (Ongaro and Ousterhout 2014, figures 2 and 3).
 * Threads may send messages in another order than they built them, so no rule depends on the order of a node's output.
 */
import { type DurableTerm, type NodeWarning, NodeWarnings } from '../../core/observed/node-warnings.ts';
import { AcknowledgedLog, type HeldEntry, describeRemoval, lastIndexOf } from './acknowledged-log.ts';
import type { LogPart, LogPosition, RaftMessage } from './raft-message.ts';

interface NodeState {
  /** The highest term in which the node has led, granted a vote or acknowledged entries. */
  durable: DurableTerm | null;
  /** The value of `durable` at the last restart. */
  beforeRestart: DurableTerm | null;
  /** The node's vote in each term. */
  readonly votes: Map<number, string>;
  /** The unanswered requests by sender and id, each with the value of `durable` at its arrival. */
  readonly requests: Map<string, Pick<RaftMessage, 'kind' | 'term'> & Pick<NodeState, 'durable'>>;
  readonly log: AcknowledgedLog;
  /** The node's latest election. */
  candidacy?: Candidacy;
  /** The last vote that the node received. */
  lastVote?: { readonly from: string; readonly term: number; readonly at: number };
}

interface Candidacy {
  readonly term: number;
  readonly lastEntry: LogPosition | undefined;
  /** The nodes that have sent a vote, which need not have arrived. */
  readonly voters: Set<string>;
  readonly since: number;
}

interface Leadership {
  readonly since: number;
  /** The terms of the entries that the leader has sent but not yet committed, by index. */
  readonly uncommitted: Map<number, number>;
  /** The highest index that has reached each follower. It may have stored less. */
  readonly delivered: Map<string, number>;
}

const maxOpenRequests = 1000;

/** A vote request may be seen this many nanoseconds after its election started. */
const maxOutputDelay = 1e7;

const isBehind = (one: LogPosition, other: LogPosition): boolean =>
  (one.term - other.term || one.index - other.index) < 0;
const formatEntry = ({ index, term }: LogPosition): string => `entry ${index} of term ${term}`;

export class RaftRules {
  readonly #now: () => number;
  readonly #warnings = new NodeWarnings();
  readonly #nodes = new Map<string, NodeState>();
  readonly #leaderships = new Map<number, Leadership>();
  readonly #committed = new Map<number, { readonly entryTerm: number; readonly node: string; readonly term: number }>();
  /** Other protocols have terms and votes too, so warnings count only once a log has been replicated. */
  #isRaft = false;
  /** Whether a pre-vote was requested, and whether the reply to one could be told from a vote. */
  readonly #preVotes = { isUsed: false, hasOwnReply: false };
  /** Whether indexes start at 0 while the commit index counts entries. */
  #countsCommits = false;
  /** Whether a leader was seen to get a majority, which shows that the program's votes are recognized. */
  #seesVotes = false;

  constructor(now: () => number) {
    this.#now = now;
  }

  get isRaft(): boolean {
    return this.#isRaft;
  }

  get warnings(): readonly NodeWarning[] {
    return this.#isRaft ? this.#warnings.all : [];
  }

  /** Must be called for each incarnation of a node, before its messages. */
  started(node: string): void {
    const { durable = null, votes = [], log = new AcknowledgedLog() } = this.#nodes.get(node) ?? {};
    log.restarted();
    // A candidate may request votes before its own vote is durable.
    const kept = [...votes].filter(([term, candidate]) => candidate !== node || term <= (durable?.term ?? -1));
    this.#nodes.set(node, { durable, beforeRestart: durable, votes: new Map(kept), requests: new Map(), log });
  }

  received(node: string, from: string, { kind, isReply, accepts, id, term, log }: RaftMessage): void {
    if (term === null) return;
    const state = this.#nodes.get(node) as NodeState;
    const { requests, durable, log: own } = state;
    if (kind === 'vote' && accepts) state.lastVote = { from, term, at: this.#now() };
    if (isReply) return;
    if (kind === 'append' || kind === 'other')
      own.follow(term, (entry) => this.#committed.get(entry.index)?.entryTerm === entry.term);
    if (log !== null) own.received(term, { id, log });
    if (requests.size >= maxOpenRequests) requests.clear();
    if (typeof id === 'number' && id !== 0) requests.set(`${from} ${id}`, { kind, term, durable });
    const delivered = this.#leaderships.get(term)?.delivered;
    if (log !== null) delivered?.set(node, Math.max(delivered.get(node) ?? -1, lastIndexOf(log)));
  }

  sent(node: string, to: string, message: RaftMessage): void {
    const { kind, isReply, term, log } = message;
    if (kind === 'pre-vote') this.#preVotes[isReply ? 'hasOwnReply' : 'isUsed'] = true;
    if (isReply) return this.#replied(node, to, message);
    if (term === null) return;
    if (kind === 'vote') {
      this.#checkTerm(node, term, null, term - 1);
      this.#addVote(node, term, node);
      this.#campaign(node, term, message.lastEntry);
    }
    if (log === null) return;
    this.#isRaft = true;
    this.#raiseTerm(node, { term, by: 'leading' });
    this.#checkElection(node, term);
    if (this.#warnings.addLeader({ at: this.#now(), node, term })) this.#checkLog(node, term, log);
  }

  #replied(node: string, to: string, reply: RaftMessage): void {
    const { requests, log } = this.#nodes.get(node) as NodeState;
    const key = `${to} ${JSON.stringify(reply.id)}`;
    const request = requests.get(key);
    requests.delete(key);
    // Prefer the request's term, because a reply may have the term from before the request, or none.
    const { kind, term } = request ?? reply;
    if (kind === 'append' && term !== null) log.replied(term, reply.id, reply.accepts);
    const candidacy = this.#nodes.get(to)?.candidacy;
    if (kind === 'vote' && reply.accepts && candidacy?.term === term) candidacy.voters.add(node);
    if (!reply.accepts || term === null || term < 1 || (kind !== 'vote' && kind !== 'append')) return;
    if (kind === 'vote' && request === undefined) {
      const mayBePreVote = this.#preVotes.isUsed && !this.#preVotes.hasOwnReply;
      if (mayBePreVote || this.#nodes.get(to)?.votes.get(term) !== to) return;
    }
    this.#checkTerm(node, term, request?.durable ?? null);
    this.#raiseTerm(node, { term, by: kind === 'vote' ? 'voting in' : 'following in' });
    if (kind !== 'vote') return;
    this.#addVote(node, term, to);
    const own = log.last;
    const other = candidacy?.term === term ? candidacy.lastEntry : undefined;
    if (own === undefined || other === undefined || own.heldIn >= term || !isBehind(other, own)) return;
    const removal = describeRemoval(own);
    const before = removal === undefined ? '' : ` before ${removal}`;
    const text = `${node} voted in term ${term} for ${to}, whose log ended at ${formatEntry(other)}, although ${node} had ${own.by} ${formatEntry(own)}${before}.`;
    this.#warn('outdated-candidate', node, term, text);
  }

  #campaign(node: string, term: number, lastEntry: LogPosition | undefined): void {
    const state = this.#nodes.get(node) as NodeState;
    if (term <= (state.candidacy?.term ?? -1)) return;
    state.candidacy = { term, lastEntry, voters: new Set([node]), since: this.#now() };
    const held = state.log.last;
    if (held !== undefined && lastEntry !== undefined && held.heldIn < term && isBehind(lastEntry, held))
      this.#warnOfLoss(node, held, `requested votes with a log that ended at ${formatEntry(lastEntry)}`);
  }

  #checkElection(node: string, term: number): void {
    const { candidacy, lastVote } = this.#nodes.get(node) as NodeState;
    if (candidacy?.term !== term) return;
    const { voters, since } = candidacy;
    if (2 * voters.size > this.#nodes.size) this.#seesVotes = true;
    else if (this.#seesVotes) {
      const isLate = lastVote !== undefined && lastVote.term < term && lastVote.at >= since - maxOutputDelay;
      const after = isLate ? `, after receiving ${lastVote.from}'s vote from term ${lastVote.term}` : '';
      const text = `${node} led term ${term} with only ${voters.size} of ${this.#nodes.size} votes in that term${after}.`;
      this.#warn('minority-election', node, term, text);
    }
  }

  #warnOfLoss(node: string, held: HeldEntry, action: string): void {
    const removal = describeRemoval(held);
    const when = removal === undefined ? 'later' : `after ${removal}, it`;
    this.#warn('lost-entry', node, held.heldIn, `${node} had ${held.by} ${formatEntry(held)}, but ${when} ${action}.`);
  }

  /** `known` is a term that the node had before it acted in `term`. `shown` is the term to report. */
  #checkTerm(node: string, term: number, known: DurableTerm | null, shown = term): void {
    const state = this.#nodes.get(node) as NodeState;
    const before = known ?? state.beforeRestart;
    if (before === null || term >= before.term) return;
    this.#warnings.addRegression({ at: this.#now(), node, term: shown }, before, before === state.beforeRestart);
    state.durable = null;
    state.beforeRestart = null;
  }

  #raiseTerm(node: string, durable: DurableTerm): void {
    const state = this.#nodes.get(node) as NodeState;
    if (durable.term > (state.durable?.term ?? -1)) state.durable = durable;
  }

  #addVote(node: string, term: number, candidate: string): void {
    const { votes } = this.#nodes.get(node) as NodeState;
    const first = votes.get(term) ?? candidate;
    votes.set(term, first);
    if (first === candidate) return;
    const both = [first, candidate].map((one) => (one === node ? 'itself' : one)).join(' and ');
    this.#warn('double-vote', node, term, `${node} voted for both ${both} in term ${term}.`);
  }

  #checkLog(node: string, term: number, part: LogPart): void {
    const { previousIndex, terms, commitIndex } = part;
    const { log } = this.#nodes.get(node) as NodeState;
    if (this.#leaderships.size === 0) this.#countsCommits = previousIndex === -1 && commitIndex === 0;
    const leadership: Leadership = this.#leaderships.get(term) ?? {
      since: this.#now(),
      uncommitted: new Map(),
      delivered: new Map(),
    };
    this.#leaderships.set(term, leadership);
    for (const [offset, entryTerm] of terms.entries()) {
      if (entryTerm === null) continue;
      const index = previousIndex + 1 + offset;
      const held = entryTerm < term ? log.at(index) : undefined;
      if (held !== undefined && held.heldIn < term && held.term !== entryTerm)
        this.#warnOfLoss(node, held, `sent ${formatEntry({ index, term: entryTerm })} as leader`);
      const old = this.#committed.get(index);
      if (old === undefined) leadership.uncommitted.set(index, entryTerm);
      else if (old.term < term && old.entryTerm !== entryTerm) {
        const text = `${node}, the leader of term ${term}, replaced entry ${index}, which ${old.node} had committed in term ${old.term}.`;
        // The leader has lacked the entry since its election, and clients may have noticed that already.
        this.#warnings.add('replaced-commit', { at: leadership.since, node, term }, text);
      }
    }
    log.add(term, part, 'replicated');
    if (commitIndex !== null) this.#commit(node, term, commitIndex - Number(this.#countsCommits), leadership);
  }

  #commit(node: string, term: number, commitIndex: number, { uncommitted, delivered }: Leadership): void {
    for (const [index, entryTerm] of uncommitted) {
      if (index > commitIndex) continue;
      uncommitted.delete(index);
      this.#committed.set(index, { entryTerm, node, term });
      const copies = 1 + [...delivered.values()].filter((last) => last >= index).length;
      // An entry of an earlier term may have been replicated by an earlier leader.
      if (entryTerm !== term || 2 * copies > this.#nodes.size) continue;
      const text = `${node} committed entry ${index} in term ${term}, when it had reached only ${copies} of ${this.#nodes.size} nodes.`;
      this.#warn('minority-commit', node, term, text);
    }
  }

  #warn(kind: NodeWarning['kind'], node: string, term: number, text: string): void {
    this.#warnings.add(kind, { at: this.#now(), node, term }, text);
  }
}
