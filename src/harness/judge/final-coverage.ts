/** The part of the coverage gate about final reads: each planned read must succeed, in any number of attempts. */
import type { Operation, Value } from 'knossos-ts';
import { noKey, processId } from '../../core/ids.ts';
import { homeOf } from '../../generators/interpreter.ts';
import type { CoverageItem } from '../../report/run-report.ts';
import type { RunPlan } from '../plan/plan.ts';

type Clients = Pick<RunPlan, 'nodes' | 'concurrency'>;

/**
 * Whether a retry can reach the same node. Unless clients are spread evenly, an indeterminate outcome moves a client to
 * another node. Plain reads have no such outcome.
 */
const isPinned = ({ nodes, concurrency }: Clients, f: string): boolean =>
  concurrency % nodes.length === 0 || ['read', 'elements', 'count'].includes(f);

/** Identifies a planned read, so that all of its attempts get the same id. A transaction has its keys in `input`. */
export function finalReadId(
  clients: Clients,
  { home, f, key, input }: { readonly home: string; readonly f: string; readonly key: Value; readonly input: Value },
): string {
  return JSON.stringify([isPinned(clients, f) ? home : null, f, key === null || key === noKey ? input : key]);
}

/** `finalFrom`: the index in the history at which the final reads began. */
export function finalReadsServed(operations: readonly Operation[], finalFrom: number, clients: Clients): CoverageItem {
  const name = 'served after healing';
  const homeOfOperation = ({ process }: Operation): string => homeOf(processId(process), clients.nodes);
  /** By planned read: its first attempt, or null once an attempt has succeeded. */
  const reads = new Map<string, Operation | null>();
  for (const operation of operations) {
    if (operation.called <= finalFrom) continue;
    const id = finalReadId(clients, { ...operation, home: homeOfOperation(operation) });
    if (operation.type === 'ok') reads.set(id, null);
    else if (!reads.has(id)) reads.set(id, operation);
  }
  if (reads.size === 0) return { name, met: false, text: 'The run ended before the final reads. Run it again.' };
  const failed = [...reads.values()].filter((read) => read !== null);
  const count = `${(reads.size - failed.length).toLocaleString('en')} of ${reads.size.toLocaleString('en')}`;
  if (failed.length === 0)
    return { name, met: true, text: `${count} final reads succeeded after all faults had healed.` };
  const nodes = [...new Set(failed.map(homeOfOperation))].toSorted().join(', ');
  const text = `Only ${count} final reads succeeded after all faults had healed. The others kept failing on ${nodes}. Check the node logs.`;
  return { name, met: false, text };
}
