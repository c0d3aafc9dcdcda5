/** Orders the failures of a run by their harm, so that every report starts with the worst. */
import { changesData, lostWrite } from '../../facts/anomalies.ts';
import type { Aftermaths } from './extent.ts';
import { isSevere } from '../../facts/losses.ts';
import { type Symptom, symptomTime } from './symptoms.ts';

/**
 * The kinds of harm, worst first. Many stores accept that a failover loses the latest writes, but none accepts the loss
 * of stable data. A split brain counts as changed data, because one side has to lose its writes.
 */
const harms = ['lost stable data', 'changed data', 'no recovery', 'wrong result', 'other finding', 'allowed'] as const;

/**
 * Returns a comparator that puts the most harmful symptom first. Violations of equal harm are ordered by the start of
 * the preceding fault. Among those after the same fault, changed data comes first, and then the evidence that is
 * easiest to read.
 *
 * `hasNoRecovery` means that the system did not recover. All findings then rank as `no recovery`, because an earlier
 * finding, such as a crash, may be the reason.
 */
export function compareByHarm(
  aftermaths: Aftermaths,
  hasNoRecovery: boolean,
): (one: Symptom, other: Symptom) => number {
  const harmOf = (symptom: Symptom): (typeof harms)[number] => {
    if (!symptom.promised) return 'allowed';
    if (symptom.models.length === 0) return hasNoRecovery ? 'no recovery' : 'other finding';
    const { splitBrain, lost } = aftermaths.of(symptom);
    // Give this rank only to the symptom from `toSymptom`, because its evidence is a read that missed the stable data.
    if (symptom.isDerived === true && symptom.anomaly === lostWrite && isSevere(lost[0])) return 'lost stable data';
    return splitBrain !== undefined || changesData(symptom.anomaly) ? 'changed data' : 'wrong result';
  };
  const known = new Map<Symptom, readonly number[]>();
  const rankOf = (symptom: Symptom): readonly number[] => {
    const { promised, models, anomaly, isDerived } = symptom;
    const difficulty = anomaly === undefined ? 2 : Number(isDerived === true);
    const order =
      promised && models.length > 0
        ? [aftermaths.of(symptom).since, Number(!changesData(anomaly)), difficulty]
        : [0, 0, 0];
    return [harms.indexOf(harmOf(symptom)), ...order, symptomTime(symptom)];
  };
  return (one, other) => {
    const [first = [], second = []] = [one, other].map((it) => known.get(it) ?? known.set(it, rankOf(it)).get(it));
    return first.map((rank, index) => rank - (second[index] as number)).find((difference) => difference !== 0) ?? 0;
  };
}
