/**
 * Creates a history that no engine decides quickly: concurrent cas operations between all pairs of `values` values,
 * plus two more from the same value. Every cas must happen once, but there is no Eulerian path through them, while
 * every smaller subset is legal.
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
