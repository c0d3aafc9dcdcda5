/** Short labels for the calls of the watch workload, whose inputs and results are too long as JSON. */
import type { Operation } from 'knossos-ts';
import { brief, isObject } from '../src/core/json.ts';

/** Lists the revisions of a response's events, or else its only field, as in `progress 4`. */
function listRevisions(response: unknown): readonly string[] {
  if (!isObject(response)) return [];
  const { events } = response;
  if (!Array.isArray(events)) return Object.entries(response).map(([name, value]) => `${name} ${brief(value)}`);
  return [...new Set(events.filter(isObject).map(({ revision = null }) => brief(revision)))];
}

/**
 * Returns the text after the function's name: `a, c := 7 → 2` for a put at revision 2, or `from 2 → 2, 3, progress 4`
 * for a watch. Undefined for other functions.
 */
export function describeWatchCall({ f, input, output }: Operation): string | undefined {
  if (!isObject(input)) return undefined;
  const { names, value, from } = input;
  if (f === 'putKeys' && Array.isArray(names) && typeof value === 'number')
    return `${names.join(', ')} := ${value}${typeof output === 'number' ? ` → ${output}` : ''}`;
  if (f !== 'watchKeys' || typeof from !== 'number') return undefined;
  return `from ${from}${Array.isArray(output) ? ` → ${output.flatMap(listRevisions).join(', ') || 'nothing'}` : ''}`;
}
