/**
 * Tracks the cluster configuration. A configuration is a log entry and takes effect as soon as it is appended, even
 * before it commits (dissertation, 4.1). If another leader overwrites that entry, the previous configuration applies
 * again. A snapshot stores the configuration as of its last index.
 */
import { assertion } from '../../src/protocol/assertion.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Entry } from './messages.ts';

interface Configuration {
  /** The log index of the entry or snapshot that holds this configuration; 0 for the initial configuration. */
  readonly index: number;
  readonly members: readonly NodeId[];
}

export class Membership {
  readonly #self: NodeId;
  /** Configurations in log order. The first is known to be committed. */
  #history: Configuration[];
  #members: readonly NodeId[];
  #others: readonly NodeId[];

  constructor(self: NodeId, initial: readonly NodeId[]) {
    this.#self = self;
    this.#history = [{ index: 0, members: initial }];
    this.#members = initial;
    this.#others = initial;
    this.#refresh();
  }

  get members(): readonly NodeId[] {
    return this.#members;
  }

  /** All members except this node. */
  get others(): readonly NodeId[] {
    return this.#others;
  }

  get majority(): number {
    return (this.#members.length >> 1) + 1;
  }

  get includesSelf(): boolean {
    return this.#others.length < this.#members.length;
  }

  /** The log index of the current configuration. */
  get index(): number {
    return this.#last.index;
  }

  includes(node: NodeId): boolean {
    return this.#members.includes(node);
  }

  /** Returns the members as of `index`, which must not precede the latest snapshot. */
  at(index: number): readonly NodeId[] {
    const configuration = this.#history.findLast((candidate) => candidate.index <= index);
    assertion(configuration !== undefined, () => `the configuration at index ${index} has been compacted`);
    return configuration.members;
  }

  /**
   * Applies a `Log.replaceFrom` to the list of configurations. Must be called whenever configuration entries are added
   * to or removed from the log.
   */
  replaceFrom(from: number, entries: readonly Entry[]): void {
    let changes = false;
    while (this.#last.index >= from) {
      assertion(
        this.#history.length > 1,
        () => `cannot overwrite the committed configuration at index ${this.#last.index}`,
      );
      this.#history.pop();
      changes = true;
    }
    for (const [offset, { command }] of entries.entries())
      if (command.kind === 'members') {
        this.#history.push({ index: from + offset, members: command.members });
        changes = true;
      }
    if (changes) this.#refresh();
  }

  /** Discards the configurations that are no longer in effect at `index`, which must be committed. */
  compactUpTo(index: number): void {
    const at = this.#history.findLastIndex((candidate) => candidate.index <= index);
    if (at > 0) this.#history.splice(0, at);
  }

  /** Resets to a snapshot's configuration. `kept` holds the log entries after the snapshot. */
  resetTo(index: number, members: readonly NodeId[], kept: readonly Entry[]): void {
    this.#history = [{ index, members }];
    this.#refresh();
    this.replaceFrom(index + 1, kept);
  }

  get #last(): Configuration {
    return this.#history.at(-1) as Configuration;
  }

  #refresh(): void {
    this.#members = this.#last.members;
    this.#others = this.#members.filter((member) => member !== this.#self);
  }
}
