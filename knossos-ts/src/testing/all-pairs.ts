/**
 * Creates an illegal history that no engine decides quickly. It has one concurrent cas for every ordered pair of
 * `values` distinct values, plus two extra cas operations that both expect 1. A legal order would be an Eulerian path
 * through the graph of these operations, and the two extra edges rule that out. No small subset of the operations
 * reveals the violation.
 */
import type { HistoryEvent } from '../history/operation.ts';
import { Script } from './script.ts';

export function allPairs(key: string, values: number): HistoryEvent[] {
  const script = new Script(key).does(values * values, 'write', 0, null);
  const pairs = Array.from(
    { length: values * values },
    (_, pair) => [Math.floor(pair / values), pair % values] as const,
  );
  const swaps = [...pairs.filter(([from, to]) => from !== to), [1, 2], [1, 3]];
  for (const [process, swap] of swaps.entries()) script.invoke(process, 'cas', [...swap]);
  for (const process of swaps.keys()) script.ok(process, 'cas', { swapped: true });
  return script.events;
}
