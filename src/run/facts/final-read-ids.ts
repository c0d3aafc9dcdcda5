/** Identifies the attempts that belong to one planned final read. The driver retries by these ids, and the judge counts by them. */
import { type Value, effectsOf } from 'knossos-ts';
import { noKey } from '../../core/ids.ts';
import type { RunPlan } from '../plan/plan.ts';

type Clients = Pick<RunPlan, 'nodes' | 'concurrency'>;

/**
 * Whether a retry of `f` is guaranteed to have the same home node. An indeterminate outcome can move a client to
 * another node. That cannot happen in two cases:
 * - The number of clients is a multiple of the number of nodes.
 * - `f` is a plain read, which is never indeterminate.
 */
const isPinned = ({ nodes, concurrency }: Clients, f: string): boolean =>
  concurrency % nodes.length === 0 || isPlainRead(f);

/** Whether `f` is always read-only. False for transactions, which may contain writes. */
export function isPlainRead(f: string): boolean {
  const { target, readOnly } = effectsOf({ f, key: null, type: 'info', input: null, output: null });
  return readOnly && target !== 'transaction';
}

/**
 * Returns an id that is the same for all attempts of a planned final read. A transaction is identified by `input`,
 * which holds its keys.
 */
export function finalReadId(
  clients: Clients,
  { home, f, key, input }: { readonly home: string; readonly f: string; readonly key: Value; readonly input: Value },
): string {
  return JSON.stringify([isPinned(clients, f) ? home : null, f, key === null || key === noKey ? input : key]);
}
