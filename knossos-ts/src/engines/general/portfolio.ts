/**
 * Combines three search strategies. Depth-first search runs alone at first, which is nearly always enough for a legal
 * history. After that, the window search (windows.ts), breadth-first search and depth-first search take turns until one
 * of them reaches a verdict. The total cost is a small multiple of the cost of the best strategy.
 *
 * A custom data type gets a fourth turn, for a depth-first search with inferred hints (inferred-hints.ts).
 */
import type { Operation } from '../../history/operation.ts';
import type { DataType } from '../../data-types/data-type.ts';
import type { Reached, Search, SearchResult } from '../resumable-search.ts';
import { BreadthFirst } from './breadth-first.ts';
import { DepthFirst } from './depth-first.ts';
import { inferHints, SpeculativeSearch } from './inferred-hints.ts';
import { Moves } from './moves.ts';
import type { Plan } from './plan.ts';
import { States } from './states.ts';
import { UsedClasses } from './used-classes.ts';
import { Windows } from './windows.ts';

/** The budget of the initial depth-first phase, which is ample for a search that rarely backtracks. */
const initialBudget = { atLeast: 100_000, perReturn: 60 };

const workPerTurn = 50_000;

/**
 * The work budget for the single long turn of the search with inferred hints. That search gets a long turn because it
 * is the most likely to find an order.
 */
const longHintedTurn = 2_000_000;

type Turn = 'hinted' | 'windows' | 'breadth' | 'depth';

const turnAfter: Readonly<Record<Turn, Turn>> = {
  depth: 'hinted',
  hinted: 'windows',
  windows: 'breadth',
  breadth: 'depth',
};

export class PortfolioSearch implements Search {
  readonly #dataType: DataType<unknown>;
  readonly #plan: Plan;
  readonly #states: States;
  readonly #used: UsedClasses;
  /** Whether lookahead pruning can reject a state because of operations that are called later. */
  readonly #usesLookahead: boolean;
  readonly #depth: DepthFirst;
  #breadth: BreadthFirst | undefined;
  #windows: Windows | undefined;
  readonly #isCustom: boolean;
  #speculative: SpeculativeSearch | undefined;
  #hintedTurns = 0;
  #turn: Turn = 'depth';
  /** The remaining work budget of the current turn. */
  #left: number;

  constructor(dataType: DataType<unknown>, plan: Plan, isCustom: boolean) {
    this.#isCustom = isCustom;
    this.#dataType = dataType;
    this.#plan = plan;
    this.#usesLookahead = plan.lookahead?.isViable !== undefined;
    this.#states = new States(dataType, plan.effects, plan.lookahead);
    this.#used = new UsedClasses(plan.classes.length);
    this.#depth = new DepthFirst(this.#moves());
    this.#left = Math.max(initialBudget.atLeast, plan.returns.length * initialBudget.perReturn);
  }

  advance(work: number): SearchResult | undefined {
    const until = this.work + work;
    while (this.work < until) {
      const before = this.work;
      const result = this.#runTurn(Math.min(until - before, this.#left));
      if (result !== undefined) return this.#usesLookahead && !result.legal ? this.#violationAtEnd() : result;
      this.#left -= this.work - before;
      if (this.#left <= 0 || this.work === before) this.#nextTurn();
    }
    return undefined;
  }

  #runTurn(work: number): SearchResult | undefined {
    if (this.#turn === 'depth') return this.#depth.advance(work);
    if (this.#turn === 'hinted') return this.#isCustom ? this.#runHinted(work) : undefined;
    if (this.#turn === 'breadth') {
      if (this.#breadth === undefined) {
        const moves = this.#moves();
        this.#breadth = new BreadthFirst(moves, 0, [moves.start()]);
      }
      return this.#breadth.advance(work);
    }
    this.#windows ??= new Windows(this.#dataType, this.#plan, this.#states, this.#used);
    const { events } = this.reached;
    return this.#windows.hasMore(events) ? this.#windows.advance(work, events) : undefined;
  }

  #runHinted(work: number): SearchResult | undefined {
    const dataType = this.#dataType;
    const hasHints = dataType.readOnly !== undefined && dataType.total !== undefined && dataType.blind !== undefined;
    if (hasHints) return this.#depth.advance(work);
    this.#speculative ??= new SpeculativeSearch(inferHints(dataType, this.#plan, this.#states), this.#plan.operations);
    this.#speculative.advance(work);
    return this.#speculative.order && { legal: true };
  }

  /**
   * Returns a violation at the last operation to return. Reporting the point where the search got stuck could be wrong,
   * because lookahead may have pruned a state there because of a later operation.
   */
  #violationAtEnd(): SearchResult {
    const { returns, operations } = this.#plan;
    return { legal: false, at: operations[returns.at(-1) as number] as Operation };
  }

  #nextTurn(): void {
    this.#turn = turnAfter[this.#turn];
    // The search with inferred hints gets its long turn in the second round. In the first round, every strategy gets a
    // short turn, in case it decides the history quickly.
    this.#left = this.#turn === 'hinted' && ++this.#hintedTurns === 2 ? longHintedTurn : workPerTurn;
  }

  #moves(): Moves {
    return new Moves(this.#dataType, this.#plan, this.#states, this.#used);
  }

  get work(): number {
    return this.#depth.work + (this.#breadth?.work ?? 0) + (this.#windows?.work ?? 0) + (this.#speculative?.work ?? 0);
  }

  get bytes(): number {
    const all = [this.#depth, this.#breadth, this.#windows, this.#speculative, this.#states, this.#used];
    return all.reduce((sum, one) => sum + (one?.bytes ?? 0), 0);
  }

  get reached(): Reached {
    return this.#further.reached;
  }

  order(work: number = Infinity): Operation[] | undefined {
    return this.#speculative?.order?.slice() ?? this.#further.order(work);
  }

  /** The depth-first or the breadth-first search, whichever has advanced further in the history. */
  get #further(): DepthFirst | BreadthFirst {
    const [depth, breadth] = [this.#depth, this.#breadth];
    return breadth !== undefined && breadth.reached.events > depth.reached.events ? breadth : depth;
  }
}
