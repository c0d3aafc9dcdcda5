/** Formats the replies and the data of a race for people. */
import type { RaceData, Reply } from '../race.ts';
import { type DataChange, isRefusal, isUnknown } from './orders.ts';

export const formatReply = (reply: Reply): string =>
  isUnknown(reply) ? `unknown: ${reply.unknown}` : isRefusal(reply) ? `refused: ${reply.refused}` : reply.value;

export const formatObject = (facets: RaceData[string]): string =>
  Object.entries(facets)
    .map(([facet, value]) => `${facet}=${value}`)
    .join(', ');

export function formatValue(data: RaceData, { object, facet }: DataChange): string {
  if (!Object.hasOwn(data, object)) return 'missing';
  return facet === undefined ? formatObject(data[object]!) : (data[object]![facet] ?? 'missing');
}

export const nameChange = ({ object, facet }: DataChange): string =>
  facet === undefined ? object : `“${facet}” of ${object}`;
