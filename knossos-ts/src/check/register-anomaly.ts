/** Names the anomaly in a counterexample of register transactions. */
import { keysOf } from '../data-types/cells.ts';
import { narrowedToAll } from '../engines/projection/projections.ts';
import type { Operation, Value } from '../history/operation.ts';
import { knownAt } from '../history/prefix.ts';
import { valueKey } from '../history/value.ts';
import type { Anomaly } from '../transactions/anomalies.ts';
import { registerIsolation } from '../transactions/isolation/registers/check-register-transactions.ts';
import { registersOf } from '../transactions/isolation/registers/register-history.ts';
import type { Counterexample } from '../verdict.ts';
import { counterexampleOf } from './anomaly-counterexample.ts';
import type { Interpretation } from './interpret-operations.ts';
import { isForAllKeys, isUnderstood } from './judge-register-transactions.ts';

/** A size limit instead of a time limit, so that the result is deterministic. */
const mostOperations = 20_000;

/**
 * Anomalies that a single-key explanation misses, because it sees neither the parts of a transaction nor failed ones.
 */
const hidden: ReadonlySet<Anomaly> = new Set(['G1a', 'G1b', 'internal', 'future-read']);

/**
 * Adds the anomaly to a counterexample by checking its keys up to the return of the offending operation. An anomaly on
 * a subset of the keys is also an anomaly of the whole history. `on` must return at least all operations on the given
 * keys.
 */
export function withAnomaly(
  found: Counterexample,
  initial: Value,
  on: (keys: readonly Value[]) => Interpretation,
): Counterexample {
  if (!found.operations.some(({ f }) => f === 'txn') || !isForAllKeys(initial)) return found;
  const keys = found.operations.flatMap((one) => keysOf(one));
  const wanted = new Set(keys.map((key) => valueKey(key)));
  const { operations: read, doubt } = on(keys);
  const related = read.filter((one) => keysOf(one).some((key) => wanted.has(valueKey(key))));
  const last = related.find(({ id }) => id === found.impossible);
  if (last === undefined || doubt !== undefined || related.length > mostOperations) return found;
  const operations = knownAt(last, related).map((one) => narrowedToAll(wanted, one));
  const narrowed = registersOf(operations, initial);
  if (narrowed.registers.obstacle !== undefined || !related.every(isUnderstood)) return found;
  const { anomalies } = registerIsolation(narrowed, initial, (one) => operations[one] as Operation).isolation;
  const [anomaly] = anomalies;
  if (anomaly === undefined) return found;
  const isClearer = wanted.size > 1 || hidden.has(anomaly.anomaly);
  if (!isClearer || !anomaly.verified || !anomaly.operations.some(({ id }) => id === last.id))
    return { ...found, anomaly: { name: anomaly.anomaly, level: anomaly.level } };
  const recorded = new Map(related.map((one) => [one.id, one]));
  const shown = anomaly.operations.map((one) => narrowedToAll(wanted, recorded.get(one.id) ?? one));
  return counterexampleOf(found.key, { ...anomaly, operations: shown }, last.id);
}
