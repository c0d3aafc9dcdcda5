/** Counts the lost writes of a run, and divides them among its incidents. */
import type { Operation } from 'knossos-ts';
import type { LostWrites } from '../../../report/incident.ts';
import type { Losses } from '../../../report/run-report.ts';
import type { GroupHistory } from '../../facts/group-history.ts';
import type { Aftermath } from './extent.ts';
import type { Symptom } from './symptoms.ts';

/** An incident's symptoms and their `Aftermath`. The first symptom supplies the incident's evidence. */
export interface IncidentSymptoms {
  readonly symptoms: readonly Symptom[];
  readonly aftermath: Aftermath | undefined;
}

const maxListed = 20;

/** Returns each incident's share, and the total, which also counts the writes in `known`. No write is in two shares. */
export function divideLosses(
  incidents: readonly IncidentSymptoms[],
  known: readonly Operation[],
  shards: GroupHistory,
): { readonly shares: readonly (LostWrites | undefined)[]; readonly losses?: Losses } {
  const all = new Map(known.map((write) => [write.id, write]));
  const assigned = new Set(incidents.flatMap(({ aftermath }) => aftermath?.lost.map(({ write }) => write.id) ?? []));
  const shares = incidents.map(({ symptoms, aftermath }): LostWrites | undefined => {
    const own = aftermath?.lost.map(({ write }) => write) ?? [];
    for (const write of symptoms.flatMap(({ lost = [] }) => lost)) {
      if (!assigned.has(write.id)) own.push(write);
      assigned.add(write.id);
      all.set(write.id, write);
    }
    if (own.length === 0) return undefined;
    const operations = own.toSorted((one, other) => one.returned - other.returned).slice(0, maxListed);
    const shown = new Set(symptoms[0]?.lost?.map(({ id }) => id));
    const loss = aftermath?.lost.find(({ write }) => shown.has(write.id));
    if (loss === undefined) return { count: own.length, operations };
    const { from, to, firstMiss: read = loss.read, wasStable, wipe } = loss;
    const missedOn = read.node === undefined ? {} : { missedOn: read.node };
    return {
      count: own.length,
      operations,
      between: { from, to },
      ...missedOn,
      ...(wasStable && { wasStable }),
      ...(wipe && { wipe }),
    };
  });
  const byGroup = shards.countByGroup([...all.values()]);
  return all.size === 0 ? { shares } : { shares, losses: { count: all.size, ...(byGroup.length > 0 && { byGroup }) } };
}
