/** The dependency graph of transactions over versioned registers. */
import { Dependency } from '../graph/dependency-graph.ts';
import { EdgeListGraph } from '../graph/edge-list-graph.ts';
import { countInvokedBy } from '../isolation/known-history.ts';
import type { Sources, Version } from './sources.ts';

export class VersionedGraph extends EdgeListGraph<Version> {
  constructor({ transactions, happened, seen }: Sources) {
    super(happened);
    const called = Int32Array.from(transactions, ({ operation }) => operation.called);
    const lastByProcess = new Map<number, number>();
    for (const [transaction, { operation }] of transactions.entries()) {
      if (happened[transaction] === 0) continue;
      const { process, returned } = operation;
      if (returned !== Infinity) this.until[transaction] = countInvokedBy(called, returned, transaction);
      const previous = lastByProcess.get(process);
      if (previous !== undefined) this.next[previous] = transaction;
      lastByProcess.set(process, transaction);
      for (const { version } of seen[transaction]!) this.#addObservation(transaction, version);
    }
  }

  #addObservation(observer: number, version: Version): void {
    const { writer, replacedBy } = version;
    if (writer >= 0) this.add(writer, observer, replacedBy.includes(observer) ? Dependency.ww : Dependency.wr, version);
    for (const next of replacedBy) if (next !== observer) this.add(observer, next, Dependency.rw, version);
  }
}
