/** Names the anomaly in a counterexample of transactions over registers. */
import { keysOf } from '../data-types/cells.ts';
import type { DataType } from '../data-types/data-type.ts';
import { narrowedToAll } from '../engines/projection/projections.ts';
import type { Operation, Value } from '../history/operation.ts';
import { knownAt } from '../history/prefix.ts';
import { valueKey } from '../history/value.ts';
import { registerIsolation } from '../transactions/isolation/registers/check-register-transactions.ts';
import { registersOf } from '../transactions/isolation/registers/register-history.ts';
import type { Counterexample } from '../verdict.ts';
import { interpretOperations } from './interpret-operations.ts';
import { isForAllKeys, isUnderstood } from './judge-register-transactions.ts';

/** Counted in work and not in time, so that a history always gets the same answer. */
const mostOperations = 20_000;

/**
 * Judges what was known of the keys of the counterexample when its impossible operation returned. Whatever is wrong with
 * some keys is wrong with all. `history`: has at least all operations on these keys.
 */
export function withAnomaly(
  found: Counterexample,
  dataType: DataType<unknown>,
  initial: Value,
  history: readonly Operation[],
): Counterexample {
  const last = history.find(({ id }) => id === found.impossible);
  if (last === undefined || dataType.name !== 'key-value' || !isForAllKeys(initial)) return found;
  const keys = new Set(found.operations.flatMap((one) => keysOf(one)).map((key) => valueKey(key)));
  const isRelated = (one: Operation): boolean => keysOf(one).some((key) => keys.has(valueKey(key)));
  const related = history.filter((one) => one.called <= last.returned && isRelated(one));
  if (related.length > mostOperations) return found;
  const { operations: read, doubt } = interpretOperations(dataType, related);
  if (doubt !== undefined || !read.every(isUnderstood)) return found;
  const operations = knownAt(last, read).map((one) => narrowedToAll(keys, one));
  const narrowed = registersOf(operations, initial);
  if (narrowed.registers.obstacle !== undefined) return found;
  const [first] = registerIsolation(narrowed, initial, (one) => operations[one] as Operation).isolation.anomalies;
  return first === undefined ? found : { ...found, anomaly: { name: first.anomaly, level: first.level } };
}
