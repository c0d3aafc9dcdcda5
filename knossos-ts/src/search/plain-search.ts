/**
 * The search of Wing & Gong with the memoization of Lowe, as in Porcupine: it tries the operations in the order of
 * their calls, and prunes configurations that it has visited before. It is the fallback for histories that mislead the
 * heuristics of the other searches. Its steps are also several times cheaper, and its code is so small that it decides
 * an easy history before V8 would have compiled the other searches.
 *
 * Two more rules apply to indeterminate operations. They never return, so no operation has to follow them:
 * - An operation is not linearized where it leaves the state unchanged, because the order is also legal without it.
 * - Operations with the same effect are linearized in the order of their calls (rule R3 in moves.ts).
 *
 * The visited configurations form a tree, in which each node linearizes one more operation than its parent.
 */
import type { Operation } from '../history/operation.ts';
import { larger } from '../intake/columns.ts';
import type { Reached, Search, SearchResult } from './resumable-search.ts';
import type { Shared } from './moves.ts';
import { hashPair } from './pair-map.ts';
import { reachedAt } from './plan.ts';

/**
 * The fields of a node, which is identified by its offset. `event` is the first return event whose operation is not
 * linearized, and `hash` is a hash of the set of linearized operations.
 */
const parentAt = 0;
const operationAt = 1;
const stateAt = 2;
const eventAt = 3;
const hashAt = 4;
const nodeLength = 5;
const root = nodeLength;

export class PlainSearch implements Search {
  readonly #shared: Shared;
  /** A doubly linked list of the operations that are not linearized. Its last element is the sentinel. */
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  readonly #isDone: Uint8Array;
  #nodes: Int32Array;
  #last = root;
  /** A hash set of the nodes. */
  #visited: Int32Array;
  #node = root;
  /** The next operation to try. */
  #candidate = 0;
  #furthest = root;
  /** The earliest event from which the search has backtracked since it reached `#furthest`. */
  #earliest = 0;
  #result: SearchResult | undefined;
  work = 0;

  constructor(shared: Shared) {
    const size = shared.plan.operations.length;
    const capacity = 8 << (32 - Math.clz32(Math.min(size, 2 ** 16)));
    this.#shared = shared;
    this.#next = new Int32Array(size + 1);
    this.#previous = new Int32Array(size + 1).fill(size);
    this.#isDone = new Uint8Array(size);
    this.#nodes = new Int32Array(capacity * nodeLength);
    this.#nodes[root + stateAt] = shared.states.initial;
    this.#visited = new Int32Array(2 * capacity);
    for (let operation = 0; operation < size; operation++) {
      this.#next[operation] = operation + 1;
      this.#previous[operation + 1] = operation;
    }
  }

  advance(work: number): SearchResult | undefined {
    const { meter } = this.#shared;
    const started = meter.work;
    while (meter.work - started < work && this.#result === undefined) this.#step();
    this.work += meter.work - started;
    return this.#result;
  }

  /** Linearizes the next operation that leads to a new configuration, or backtracks. */
  #step(): void {
    const { meter, states, plan } = this.#shared;
    const next = this.#next;
    const previous = this.#previous;
    const nodes = this.#nodes;
    const node = this.#node;
    let event = nodes[node + eventAt] as number;
    const before = nodes[node + stateAt] as number;
    let operation = this.#candidate;
    if (event === plan.returns.length) {
      this.#result = { legal: true };
      return;
    }
    for (const end = plan.callsBefore[event + 1] as number; operation < end; operation = next[operation] as number) {
      meter.work++;
      const state = states.after(before, operation);
      if (state < 0 || (plan.slotOf[operation] === -1 && (state === before || this.#hasUnusedEqual(operation))))
        continue;
      if (!this.#add(operation, state)) continue;
      next[previous[operation] as number] = next[operation] as number;
      previous[next[operation] as number] = previous[operation] as number;
      while (event < plan.returns.length && this.#isDone[plan.returns[event] as number] === 1) event++;
      this.#nodes[this.#last + eventAt] = event;
      if (event > (nodes[this.#furthest + eventAt] as number)) {
        this.#furthest = this.#last;
        this.#earliest = event;
      }
      this.#node = this.#last;
      this.#candidate = next[next.length - 1] as number;
      return;
    }
    if (node === root) {
      this.#result = { legal: false, at: this.reached.next as Operation };
      return;
    }
    this.#earliest = Math.min(this.#earliest, event);
    operation = nodes[node + operationAt] as number;
    this.#node = nodes[node + parentAt] as number;
    next[previous[operation] as number] = operation;
    previous[next[operation] as number] = operation;
    this.#isDone[operation] = 0;
    this.#candidate = next[operation] as number;
  }

  /** Whether an earlier indeterminate operation with the same effect is not linearized yet. */
  #hasUnusedEqual(operation: number): boolean {
    const { classes, classOf, rankOf } = this.#shared.plan;
    const rank = rankOf[operation] as number;
    return rank > 0 && this.#isDone[classes[classOf[operation] as number]?.[rank - 1] as number] === 0;
  }

  /** Adds a child of the current node and marks its operation as done, unless that configuration was visited before. */
  #add(operation: number, state: number): boolean {
    const nodes = this.#nodes;
    const visited = this.#visited;
    const hash = (nodes[this.#node + hashAt] as number) ^ hashPair(operation, 0);
    let slot = hashPair(hash, state) & (visited.length - 1);
    this.#isDone[operation] = 1;
    for (let rival = visited[slot] as number; rival !== 0; rival = visited[slot] as number) {
      if (nodes[rival + hashAt] === hash && nodes[rival + stateAt] === state && this.#hasDoneOperations(rival)) {
        // Both paths reach the same configuration. Reparent the old node, to shorten comparisons with its descendants.
        nodes[rival + parentAt] = this.#node;
        nodes[rival + operationAt] = operation;
        this.#isDone[operation] = 0;
        return false;
      }
      slot = (slot + 1) & (visited.length - 1);
    }
    const node = (visited[slot] = this.#last += nodeLength);
    nodes[node + parentAt] = this.#node;
    nodes[node + operationAt] = operation;
    nodes[node + stateAt] = state;
    nodes[node + hashAt] = hash;
    if (node + nodeLength === nodes.length) this.#grow();
    return true;
  }

  /**
   * Whether the path to `rival` linearizes exactly the operations in `#isDone`. Only the part of the path below its
   * common ancestor with the current node needs to be compared.
   */
  #hasDoneOperations(rival: number): boolean {
    const nodes = this.#nodes;
    for (
      let theirs = rival, mine = this.#node, steps = 0;
      theirs > root && mine !== 0;
      mine = nodes[mine + parentAt] as number
    ) {
      if (this.#isDone[nodes[theirs + operationAt] as number] === 0) return false;
      theirs = nodes[theirs + parentAt] as number;
      if (++steps % 16 === 0) this.#shared.meter.work++;
      if (theirs === mine) return true;
    }
    return false;
  }

  #grow(): void {
    const nodes = (this.#nodes = larger(this.#nodes, 2 * this.#nodes.length));
    const visited = (this.#visited = new Int32Array(2 * this.#visited.length));
    for (let node = root + nodeLength; node <= this.#last; node += nodeLength) {
      let slot = hashPair(nodes[node + hashAt] as number, nodes[node + stateAt] as number) & (visited.length - 1);
      while (visited[slot] !== 0) slot = (slot + 1) & (visited.length - 1);
      visited[slot] = node;
    }
  }

  get bytes(): number {
    return this.#nodes.byteLength + this.#visited.byteLength;
  }

  /** The number of return events that the search has backtracked over since it last reached a new event. */
  get backtracked(): number {
    return (this.#nodes[this.#furthest + eventAt] as number) - this.#earliest;
  }

  get reached(): Reached {
    return reachedAt(this.#shared.plan, this.#nodes[this.#furthest + eventAt] as number);
  }

  order(): Operation[] {
    const order: Operation[] = [];
    for (let node = this.#furthest; node !== root; node = this.#nodes[node + parentAt] as number)
      order.push(this.#shared.plan.operations[this.#nodes[node + operationAt] as number] as Operation);
    return order.toReversed();
  }
}
