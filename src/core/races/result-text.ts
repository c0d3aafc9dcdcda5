/** Formats the replies and the data of a race for people. */
import type { RaceData, Reply } from '../race.ts';
import { type DataChange, isRefusal, isUnknown } from './orders.ts';

export function formatReply(reply: Reply): string {
  if (isRefusal(reply)) return `${reply.isAborted === true ? 'aborted' : 'refused'}: ${reply.refused}`;
  return isUnknown(reply) ? `unknown: ${reply.unknown}` : reply.value;
}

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
