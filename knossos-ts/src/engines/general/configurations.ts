/**
 * Stores the configurations of a search as integer records in typed arrays. A configuration is a snapshot of the search
 * just before a return event. It consists of:
 * - the state of the data type;
 * - `done`: the pending mutators (operations that may change the state) that are already linearized;
 * - `free`: the pending mutators that may still be linearized but need not be (rule R6 in moves.ts);
 * - `seen`: the pending read-only operations that are already linearized;
 * - `used`: the number of operations used from each class of indeterminate operations (rule R3).
 *
 * Configuration A dominates configuration B if both have the same state, and A has linearized all the reads that B has,
 * leaves at least the same choices for the mutators, and has used no more indeterminate operations of any class. A can
 * then continue in every way that B can, so B is pruned (rule R4).
 */
import { hashPair } from './pair-map.ts';
import type { UsedClasses } from './used-classes.ts';

/**
 * Counts the work that a search has done. One unit is the inspection of one pending operation, class or stored
 * configuration, which takes some tens of nanoseconds. Time slices are measured in work rather than in steps, because
 * the cost of a single step is unbounded.
 */
export interface Meter {
  work: number;
}

/** A configuration under construction. */
export interface Candidate {
  state: number;
  used: number;
  readonly done: Int32Array;
  readonly free: Int32Array;
  readonly seen: Int32Array;
  /**
   * Records whether anything depends on the last linearized mutator, so that `Moves.tryMove` can prune useless moves:
   * - `busy`: the mutator is needed.
   * - A state number: nothing depends on the mutator yet, and this was the state before it.
   * - `hiding`: the mutator is indeterminate and has only freed other operations (rule R6), which any other blind
   *   operation would also have done.
   */
  idle: number;
  /** The previous configuration. */
  parent: number;
  /**
   * The step from `parent` to this configuration. It is the index of an operation, or `-1 - c` for an indeterminate
   * operation of class c, or `noStep`.
   */
  via: number;
}

export const busy: number = -1;
export const hiding: number = -2;

export const noStep: number = 0x7fffffff;

const field = { state: 0, used: 1, idle: 2, parent: 3, via: 4, level: 5, next: 6 } as const;
const fields = 7;

/** Marks a configuration that was removed from its hash table list because another configuration dominates it. */
const redundant = -1;

/** Records are stored in chunks, because a single large array would need twice its memory while it grows. */
const chunkBits = 12;
const chunkSize = 2 ** chunkBits;

export class Configurations {
  readonly #words: { readonly mutators: number; readonly readers: number };
  readonly #freeable: Int32Array;
  readonly #stride: number;
  readonly #used: UsedClasses;
  readonly #meter: Meter;
  readonly #chunks: Int32Array[] = [];
  #size = 0;
  /**
   * A hash table of linked lists. Each list holds configurations that may dominate one another. A slot contains the
   * first configuration of its list, or 0 if the slot is empty.
   */
  #heads = new Int32Array(64);
  /** The hash of the list in each slot. */
  #hashes = new Int32Array(64);
  #lists = 0;

  /**
   * `freeable` is a bit set that the caller keeps up to date. It marks the pending state-changing operations that the
   * search may be allowed to skip, because a later write can hide their effect (rule R6 in moves.ts). If two
   * configurations disagree on whether an unmarked operation is linearized, neither can replace the other, so they are
   * never compared.
   */
  constructor(
    widths: { readonly mutators: number; readonly readers: number },
    freeable: Int32Array,
    used: UsedClasses,
    meter: Meter,
  ) {
    this.#words = { mutators: wordsFor(widths.mutators), readers: wordsFor(widths.readers) };
    this.#freeable = freeable;
    this.#stride = fields + this.#words.mutators * 2 + this.#words.readers;
    this.#used = used;
    this.#meter = meter;
  }

  get bytes(): number {
    return this.#size * this.#stride * 4 + 2 * this.#heads.byteLength;
  }

  blank(): Candidate {
    const { mutators, readers } = this.#words;
    return {
      state: 0,
      used: 0,
      done: new Int32Array(mutators),
      free: new Int32Array(mutators),
      seen: new Int32Array(readers),
      idle: busy,
      parent: -1,
      via: noStep,
    };
  }

  levelOf(configuration: number): number {
    return this.#field(configuration, field.level);
  }

  parentOf(configuration: number): number {
    return this.#field(configuration, field.parent);
  }

  viaOf(configuration: number): number {
    return this.#field(configuration, field.via);
  }

  load(configuration: number, into: Candidate): void {
    const chunk = this.#chunks[configuration >>> chunkBits] as Int32Array;
    const base = (configuration & (chunkSize - 1)) * this.#stride;
    into.state = chunk[base + field.state] as number;
    into.used = chunk[base + field.used] as number;
    into.idle = chunk[base + field.idle] as number;
    into.parent = chunk[base + field.parent] as number;
    into.via = chunk[base + field.via] as number;
    const { mutators, readers } = this.#words;
    let at = base + fields;
    for (let word = 0; word < mutators; word++) {
      into.done[word] = chunk[at] as number;
      into.free[word] = chunk[at + mutators] as number;
      at++;
    }
    at += mutators;
    for (let word = 0; word < readers; word++) into.seen[word] = chunk[at + word] as number;
  }

  /** Updates the configuration's `seen` set: the pending read-only operations that are already linearized. */
  storeSeen(configuration: number, seen: Int32Array): void {
    const chunk = this.#chunks[configuration >>> chunkBits] as Int32Array;
    const { mutators, readers } = this.#words;
    const base = (configuration & (chunkSize - 1)) * this.#stride + fields + 2 * mutators;
    for (let word = 0; word < readers; word++) chunk[base + word] = seen[word] as number;
  }

  /** Whether a configuration that was added later dominates this one. */
  isRedundant(configuration: number): boolean {
    return this.#field(configuration, field.next) === redundant;
  }

  /**
   * Adds the candidate and returns its number, or -1 if an existing configuration dominates it. Only configurations
   * with the same `level` are compared.
   */
  add(candidate: Candidate, level: number): number {
    const hash = this.#hash(candidate, level);
    const slot = this.#findSlot(hash, candidate.state, level);
    let previous = -1;
    for (let rival = this.#heads[slot] as number; rival !== 0;) {
      this.#meter.work++;
      const chunk = this.#chunks[rival >>> chunkBits] as Int32Array;
      const base = (rival & (chunkSize - 1)) * this.#stride;
      const next = chunk[base + field.next] as number;
      const order = this.#compare(chunk, base, candidate);
      if (order === 'at least as good') return -1;
      if (order === 'worse') {
        if (previous === -1) this.#heads[slot] = next;
        else this.#setNext(previous, next);
        chunk[base + field.next] = redundant;
      } else previous = rival;
      rival = next;
    }
    const first = this.#heads[slot] as number;
    if (first === 0) this.#lists++;
    const number = this.#write(candidate, level, first);
    this.#heads[slot] = number;
    this.#hashes[slot] = hash;
    if (this.#lists * 2 > this.#heads.length) this.#rehash();
    return number;
  }

  #field(configuration: number, which: number): number {
    const chunk = this.#chunks[configuration >>> chunkBits] as Int32Array;
    return chunk[(configuration & (chunkSize - 1)) * this.#stride + which] as number;
  }

  #setNext(configuration: number, next: number): void {
    const chunk = this.#chunks[configuration >>> chunkBits] as Int32Array;
    chunk[(configuration & (chunkSize - 1)) * this.#stride + field.next] = next;
  }

  #write({ state, used, idle, parent, via, done, free, seen }: Candidate, level: number, next: number): number {
    // Configurations are numbered from 1, because 0 stands for no configuration.
    const number = ++this.#size;
    this.#ensureCapacity(number);
    const chunk = this.#chunks[number >>> chunkBits] as Int32Array;
    const base = (number & (chunkSize - 1)) * this.#stride;
    chunk[base + field.state] = state;
    chunk[base + field.used] = used;
    chunk[base + field.idle] = idle;
    chunk[base + field.parent] = parent;
    chunk[base + field.via] = via;
    chunk[base + field.level] = level;
    chunk[base + field.next] = next;
    const { mutators, readers } = this.#words;
    let at = base + fields;
    for (let word = 0; word < mutators; word++) {
      chunk[at] = done[word] as number;
      chunk[at + mutators] = free[word] as number;
      at++;
    }
    at += mutators;
    for (let word = 0; word < readers; word++) chunk[at + word] = seen[word] as number;
    return number;
  }

  /** Makes room for record `number`. The first chunk starts small and grows, because most searches are small. */
  #ensureCapacity(number: number): void {
    const [first] = this.#chunks;
    if (first === undefined) this.#chunks.push(new Int32Array(32 * this.#stride));
    else if (number >= chunkSize) {
      if (number >>> chunkBits >= this.#chunks.length) this.#chunks.push(new Int32Array(chunkSize * this.#stride));
    } else if ((number + 1) * this.#stride > first.length) {
      const larger = new Int32Array(first.length * 2);
      larger.set(first);
      this.#chunks[0] = larger;
    }
  }

  /**
   * Compares a stored configuration with a candidate to find out whether either dominates the other. Both must have the
   * same level and state.
   */
  #compare(chunk: Int32Array, base: number, { used, done, free, seen }: Candidate): Comparison {
    const { mutators, readers } = this.#words;
    let [better, worse] = [true, true];
    let at = base + fields;
    for (let word = 0; word < mutators && (better || worse); word++) {
      const mine = chunk[at + word] as number;
      const yours = done[word] as number;
      const myFree = chunk[at + mutators + word] as number;
      const yourFree = free[word] as number;
      // Configuration A can dominate B only if each pending mutator is free (optional) in A, or has the same status in
      // A and B.
      if ((((mine ^ yours) | yourFree) & ~myFree) !== 0) better = false;
      if ((((mine ^ yours) | myFree) & ~yourFree) !== 0) worse = false;
    }
    at += mutators * 2;
    for (let word = 0; word < readers && (better || worse); word++) {
      const [mine, yours] = [chunk[at + word] as number, seen[word] as number];
      if ((yours & ~mine) !== 0) better = false;
      if ((mine & ~yours) !== 0) worse = false;
    }
    const mine = chunk[base + field.used] as number;
    if (better && this.#used.atMost(mine, used)) return 'at least as good';
    return worse && this.#used.atMost(used, mine) ? 'worse' : 'neither';
  }

  #hash({ state, done }: Candidate, level: number): number {
    let hash = hashPair(level, state);
    for (let word = 0; word < done.length; word++) {
      hash = hashPair(hash, (done[word] as number) & ~(this.#freeable[word] as number));
    }
    return hash | 0;
  }

  /**
   * Returns the slot of the list for this hash, state and level. If there is no such list, returns the empty slot where
   * it belongs.
   */
  #findSlot(hash: number, state: number, level: number): number {
    const mask = this.#heads.length - 1;
    let slot = hash & mask;
    for (let head = this.#heads[slot] as number; head !== 0; head = this.#heads[slot] as number) {
      if (this.#hashes[slot] === hash && this.#field(head, field.state) === state && this.levelOf(head) === level)
        break;
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  #rehash(): void {
    const [heads, hashes] = [this.#heads, this.#hashes];
    this.#heads = new Int32Array(heads.length * 2);
    this.#hashes = new Int32Array(heads.length * 2);
    const mask = this.#heads.length - 1;
    for (let old = 0; old < heads.length; old++) {
      if (heads[old] === 0) continue;
      let slot = (hashes[old] as number) & mask;
      while (this.#heads[slot] !== 0) slot = (slot + 1) & mask;
      this.#heads[slot] = heads[old] as number;
      this.#hashes[slot] = hashes[old] as number;
    }
  }
}

type Comparison = 'at least as good' | 'worse' | 'neither';

const wordsFor = (width: number): number => Math.max(1, Math.ceil(width / 32));
