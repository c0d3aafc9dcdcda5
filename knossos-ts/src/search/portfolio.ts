/**
 * Lets several searches take turns, so that the total cost is a small multiple of the cost of the best:
 * - the best-first search (best-first.ts), which prunes;
 * - the plain search (plain-search.ts), which does not, but whose steps are cheaper;
 * - an incomplete search: windows (windows.ts) may prove a violation, and for a custom data type, a search with
 *   inferred hints (inferred-hints.ts) may find an order.
 */
import type { Operation } from '../history/operation.ts';
import type { DataType } from '../data-types/data-type.ts';
import type { Reached, Search, SearchResult } from './resumable-search.ts';
import { searchFromStart, type BestFirst } from './best-first.ts';
import { inferHints, SpeculativeSearch } from './inferred-hints.ts';
import { sharedFor, type Shared } from './moves.ts';
import { PlainSearch } from './plain-search.ts';
import { Hint, reachedAt, type Plan } from './plan.ts';
import { Windows } from './windows.ts';

/** The work budget of the plain search before the others start. It applies only if there are no pruning hints. */
const plainAlone = { atLeast: 1_000, perReturn: 10, perReturnPassed: 100 };
/**
 * The further work of the plain search for each return that it backtracks over. A search that backtracks steadily is
 * likely to prove a violation before V8 has compiled the other searches.
 */
const plainBacktracking = { perReturn: 5_000, atMost: 4_000_000 };
/** The work budget of the best-first search's first turn. A search that rarely backtracks finishes within it. */
const firstTurn = { withHints: 100_000, perReturn: 60 };
/** The work budget of each later turn: a fraction of the work so far, clamped to these limits. */
const laterTurn = { share: 0.125, atLeast: 1_000, atMost: 50_000 };
/** The length of the plain search's turns, relative to the others. With hints, the best-first search gets more time. */
const plainFactor = { withHints: 0.3, without: 3 };

const turns = ['best-first', 'incomplete', 'plain'] as const;

export class PortfolioSearch implements Search {
  readonly #dataType: DataType<unknown>;
  readonly #shared: Shared;
  #bestFirst: BestFirst | undefined;
  #plain: PlainSearch | undefined;
  #windows: Windows | undefined;
  #speculative: SpeculativeSearch | undefined;
  /** Whether hints remain to be inferred. */
  #infers: boolean;
  /** Whether the data type has pruning hints. They let the best-first search skip far more than the plain search. */
  readonly #prunes: boolean;
  #turn: number;
  /** The remaining work budget of the current turn. */
  #left = 0;

  constructor(dataType: DataType<unknown>, plan: Plan, isCustom: boolean) {
    this.#dataType = dataType;
    this.#infers = isCustom && (dataType.total === undefined || dataType.blind === undefined);
    this.#shared = sharedFor(dataType, plan);
    this.#prunes = plan.lookahead !== undefined || plan.hints.includes(Hint.total | Hint.blind);
    this.#turn = turns.indexOf(this.#prunes ? 'best-first' : 'plain');
    this.#left = this.#budget();
  }

  advance(work: number): SearchResult | undefined {
    const until = this.work + work;
    while (this.work < until) {
      const before = this.work;
      const result = this.#runTurn(Math.min(until - before, this.#left));
      if (result !== undefined) return result.legal ? result : this.#violation(result.at);
      this.#left -= this.work - before;
      if (this.#left > 0 && this.work > before) continue;
      if (this.#bestFirst !== undefined || this.#budget() <= 0) this.#turn = (this.#turn + 1) % turns.length;
      this.#left = this.#budget();
    }
    return undefined;
  }

  /** Returns the work budget of the current turn. */
  #budget(): number {
    if (this.#bestFirst !== undefined) {
      const work = Math.min(laterTurn.atMost, Math.max(laterTurn.atLeast, this.work * laterTurn.share));
      return turns[this.#turn] === 'plain' ? work * plainFactor[this.#prunes ? 'withHints' : 'without'] : work;
    }
    const { events, of } = this.reached;
    if (turns[this.#turn] === 'best-first')
      return Math.max(this.#prunes ? firstTurn.withHints : 1, of * firstTurn.perReturn);
    const extra = Math.min(plainBacktracking.perReturn * (this.#plain?.backtracked ?? 0), plainBacktracking.atMost);
    return plainAlone.atLeast + plainAlone.perReturn * of + plainAlone.perReturnPassed * events + extra - this.work;
  }

  #runTurn(work: number): SearchResult | undefined {
    const shared = this.#shared;
    const turn = turns[this.#turn];
    if (turn === 'best-first') return (this.#bestFirst ??= searchFromStart(shared)).advance(work);
    if (turn === 'plain') return (this.#plain ??= new PlainSearch(shared)).advance(work);
    const { events } = this.reached;
    this.#windows ??= new Windows(shared);
    if (this.#windows.hasMore(events)) return this.#windows.advance(work, events);
    if (this.#infers) {
      this.#infers = false;
      const hinted = inferHints(this.#dataType, shared);
      this.#speculative = hinted && new SpeculativeSearch(hinted, shared.plan.operations);
    }
    this.#speculative?.advance(work);
    return this.#speculative?.order && { legal: true };
  }

  /**
   * Lookahead may prune a state because of a later operation, so the search can get stuck before the actual violation.
   * With lookahead, the violation is therefore reported at the last operation to return.
   */
  #violation(at: Operation): SearchResult {
    const { returns, operations, lookahead } = this.#shared.plan;
    return { legal: false, at: lookahead?.isViable ? (operations[returns.at(-1) as number] as Operation) : at };
  }

  get work(): number {
    const complete = (this.#bestFirst?.work ?? 0) + (this.#plain?.work ?? 0);
    return complete + (this.#windows?.work ?? 0) + (this.#speculative?.work ?? 0);
  }

  get bytes(): number {
    const { states, used } = this.#shared;
    const all = [this.#bestFirst, this.#plain, this.#windows, this.#speculative, states, used];
    return all.reduce((sum, one) => sum + (one?.bytes ?? 0), 0);
  }

  get reached(): Reached {
    return this.#further?.reached ?? reachedAt(this.#shared.plan, 0);
  }

  order(work: number = Infinity): Operation[] | undefined {
    const further = this.#further;
    return this.#speculative?.order?.slice() ?? (further === undefined ? [] : further.order(work));
  }

  /** The complete search that has advanced further in the history. */
  get #further(): Search | undefined {
    const bestFirst = this.#bestFirst;
    const plain = this.#plain;
    return (plain?.reached.events ?? -1) > (bestFirst?.reached.events ?? -1) ? plain : bestFirst;
  }
}
