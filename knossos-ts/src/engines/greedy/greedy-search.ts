/**
 * A bounded, greedy search for a linearization of a register that has repeated values or absences. It runs before the
 * general search. It needs little backtracking if the values are unique (lookahead.ts), or if few operations are
 * concurrent, which is typical when the load is spread over many keys. Its typed arrays are reused from key to key, so
 * small keys have almost no overhead.
 *
 * The algorithm is a depth-first search over return events (after Lowe, "Testing for linearizability", 2017). It is
 * incomplete: failing to find an order proves nothing.
 */
import { cellsOf, larger } from '../../intake/columns.ts';
import { absent, never, type RegisterLog } from '../register-log/register-log.ts';
import { hashPair } from '../../search/pair-map.ts';
import { Choices, hiding, kindOf, unclear } from './choices.ts';
import { Linearization } from './linearization.ts';
import { Lookahead } from './lookahead.ts';

/** The work budget, in events and inspected operations. Once it is spent, the general search takes over. */
const workBudget = { atLeast: 2_000, perOperation: 100 };
/** The search gives up after this much work without reaching a new event. */
const maxWorkWithoutProgress = 200_000;
/** The amount of work between two yields, about a millisecond. */
const perPiece = 2 ** 16;

/** The field offsets of a choice point, which records the state to restore when backtracking. */
const ChoicePoint = {
  turn: 0,
  steps: 1,
  length: 2,
  value: 3,
  blind: 4,
  usage: 5,
  taken: 6,
  from: 7,
  next: 8,
  size: 9,
} as const;

export class GreedySearch {
  readonly #log: RegisterLog;
  readonly #lookahead = new Lookahead();
  readonly #events = new EventList();
  readonly #linearization: Linearization;
  readonly #choices: Choices;
  readonly #deadEnds = new DeadEndCache();
  #choicePoints: Int32Array = cellsOf(ChoicePoint.size * 16);
  #depth = 0;
  #event = 0;
  /** The latest event at which the search ran out of choices. */
  #stuck = 0;

  constructor(log: RegisterLog) {
    this.#log = log;
    this.#linearization = new Linearization(this.#lookahead);
    this.#choices = new Choices(this.#linearization);
  }

  /** Returns true if it finds a legal order, and false if it gives up. Yields periodically. */
  *find(): Generator<void, boolean> {
    this.#stuck = 0;
    yield* this.#lookahead.build(this.#log);
    if (!(yield* this.#events.build(this.#lookahead))) return false;
    if (yield* this.#search(true)) return true;
    // An indeterminate operation that was spent too early is out of the reach of backtracking. Other guesses spend others.
    return this.#linearization.classes.used.some((times) => times > 0) && (yield* this.#search(false));
  }

  *#search(looksAhead: boolean): Generator<void, boolean> {
    const linearization = this.#linearization;
    if (!(yield* linearization.reset(this.#log.initial))) return false;
    this.#choices.looksAhead = looksAhead;
    this.#choices.length = 0;
    this.#deadEnds.clear();
    this.#depth = 0;
    this.#event = 0;
    let left = Math.max(workBudget.atLeast, this.#log.size * workBudget.perOperation);
    let furthest = 0;
    let leftAtFurthest = left;
    while (left > 0 && leftAtFurthest - left < maxWorkWithoutProgress) {
      const limit = Math.min(perPiece, left);
      linearization.inspected = 0;
      let events = 0;
      for (; events + linearization.inspected < limit; events++) {
        if (this.#event === this.#events.length) return true;
        if (this.#advance()) continue;
        this.#stuck = Math.max(this.#stuck, this.#event);
        if (!this.#backtrack()) return false;
      }
      left -= events + linearization.inspected;
      if (this.#event > furthest) {
        furthest = this.#event;
        leftAtFurthest = left;
      }
      yield;
    }
    return false;
  }

  /**
   * The position of the furthest return where the search got stuck, or undefined if it never got stuck. The operations
   * that returned earlier have a legal order. Only meaningful after `find` has returned false.
   */
  get stuckAt(): number | undefined {
    return this.#stuck === 0 ? undefined : this.#lookahead.returned[(this.#events.events[this.#stuck] as number) >> 1];
  }

  /** Returns the order that was found, as indices into the log. Omitted operations did not take effect. */
  order(): number[] {
    return this.#linearization.toOrder();
  }

  /** Processes the current event. Returns false at a dead end. */
  #advance(): boolean {
    const linearization = this.#linearization;
    const event = this.#events.events[this.#event] as number;
    const operation = event >> 1;
    if ((event & 1) === 0) this.#call(operation);
    else if (linearization.isSettled[operation] === 0) return this.#choose(operation);
    this.#event++;
    return true;
  }

  #call(operation: number): void {
    const linearization = this.#linearization;
    const { returned, produced } = this.#lookahead;
    if (returned[operation] !== never) linearization.call(operation);
    else if (produced[operation] !== absent)
      linearization.callClassMember(linearization.classes.classOf[operation] as number);
  }

  #choose(returning: number): boolean {
    const linearization = this.#linearization;
    if (!this.#deadEnds.isEmpty && this.#deadEnds.has(linearization.hash(this.#event))) return false;
    const choice = this.#choices.first(returning);
    if (choice !== returning || !linearization.isAlone(returning) || linearization.isFree(returning))
      this.#pushChoicePoint(choice);
    if (choice === unclear) return false;
    this.#take(choice, returning);
    return true;
  }

  #take(choice: number, returning: number): void {
    if (choice === hiding) this.#linearization.hide(returning);
    else if (choice >= 0) this.#linearization.linearize(choice);
    else this.#linearization.use(kindOf(choice));
  }

  #pushChoicePoint(taken: number): void {
    const { steps, length, value, blind, usage } = this.#linearization;
    const from = this.#depth++ * ChoicePoint.size;
    if (from + ChoicePoint.size > this.#choicePoints.length)
      this.#choicePoints = larger(this.#choicePoints, this.#choicePoints.length * 2);
    const choicePoints = this.#choicePoints;
    choicePoints[from + ChoicePoint.turn] = this.#event;
    choicePoints[from + ChoicePoint.steps] = steps;
    choicePoints[from + ChoicePoint.length] = length;
    choicePoints[from + ChoicePoint.value] = value;
    choicePoints[from + ChoicePoint.blind] = blind;
    choicePoints[from + ChoicePoint.usage] = usage;
    choicePoints[from + ChoicePoint.taken] = taken;
    // Mark the other choices as not computed yet. They are computed only if the search backtracks to this point.
    choicePoints[from + ChoicePoint.from] = absent;
  }

  /** Backtracks to the latest choice point with an untried choice, and takes it. Returns false if there is none. */
  #backtrack(): boolean {
    const choices = this.#choices;
    for (; this.#depth > 0; this.#depth--) {
      const at = (this.#depth - 1) * ChoicePoint.size;
      this.#restore(at);
      const choicePoints = this.#choicePoints;
      const returning = (this.#events.events[this.#event] as number) >> 1;
      if (choicePoints[at + ChoicePoint.from] === absent) {
        choicePoints[at + ChoicePoint.from] = choices.length;
        choicePoints[at + ChoicePoint.next] = choices.length;
        choices.all(returning);
      }
      let next = choicePoints[at + ChoicePoint.next] as number;
      if (choices.list[next] === choicePoints[at + ChoicePoint.taken]) next++;
      if (next < choices.length) {
        choicePoints[at + ChoicePoint.next] = next + 1;
        this.#take(choices.list[next] as number, returning);
        return true;
      }
      choices.length = choicePoints[at + ChoicePoint.from] as number;
      this.#deadEnds.add(this.#linearization.hash(this.#event));
    }
    return false;
  }

  #restore(at: number): void {
    const linearization = this.#linearization;
    const choicePoints = this.#choicePoints;
    this.#event = choicePoints[at + ChoicePoint.turn] as number;
    linearization.undoTo(choicePoints[at + ChoicePoint.steps] as number);
    linearization.length = choicePoints[at + ChoicePoint.length] as number;
    linearization.value = choicePoints[at + ChoicePoint.value] as number;
    linearization.blind = choicePoints[at + ChoicePoint.blind] as number;
    linearization.usage = choicePoints[at + ChoicePoint.usage] as number;
  }
}

// The call and return events of one register, in order. Operations are already sorted by call, so only the returns of
// the pending operations need sorting.

/**
 * The maximum number of concurrent operations. Sorting them takes quadratic time, which is about a millisecond at this
 * limit.
 */
const maxConcurrency = 500;

export class EventList {
  /** Each event is `2 * operation`, plus 1 for a return. Only the first `length` entries are valid. */
  events: Int32Array = new Int32Array(0);
  length = 0;
  /** The pending operations, sorted by return. */
  #open: Int32Array = new Int32Array(0);

  /** Builds the list. Returns false if too many operations are concurrent. Yields periodically. */
  *build({ size, called, returned }: Lookahead): Generator<void, boolean> {
    if (this.#open.length < size) {
      this.events = cellsOf(size * 2);
      this.#open = cellsOf(size);
    }
    const { events } = this;
    const open = this.#open;
    let length = 0;
    let head = 0;
    let tail = 0;
    let moves = 0;
    for (let operation = 0; operation < size; operation++) {
      const call = called[operation] as number;
      // A call and a return at the same position count as concurrent, so the call is placed first.
      while (head < tail && (returned[open[head] as number] as number) < call) {
        events[length++] = (open[head++] as number) * 2 + 1;
      }
      events[length++] = operation * 2;
      const end = returned[operation] as number;
      if (end === never) continue;
      let at = tail++;
      for (; at > head && (returned[open[at - 1] as number] as number) > end; at--) open[at] = open[at - 1] as number;
      open[at] = operation;
      if (tail - head > maxConcurrency) return false;
      moves += tail - at;
      if (moves < perPiece) continue;
      moves = 0;
      yield;
    }
    while (head < tail) events[length++] = (open[head++] as number) * 2 + 1;
    this.length = length;
    return true;
  }
}

// A lossy cache of the configurations that led to a dead end, keyed by hash. A collision can make the greedy search
// miss a legal order, which the general search then finds.

const cacheSize = 2 ** 14;

export class DeadEndCache {
  readonly #hashes = new Int32Array(cacheSize);
  /** A counter that salts the hashes, so that cache entries from one register are not matched for the next register. */
  #register = 0;
  isEmpty = true;

  clear(): void {
    this.#register++;
    this.isEmpty = true;
  }

  add(hash: number): void {
    this.isEmpty = false;
    const own = hashPair(hash, this.#register) | 0;
    this.#hashes[own & (cacheSize - 1)] = own;
  }

  has(hash: number): boolean {
    const own = hashPair(hash, this.#register) | 0;
    return this.#hashes[own & (cacheSize - 1)] === own;
  }
}
