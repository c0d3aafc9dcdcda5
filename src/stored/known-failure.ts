/** Upgrades the file of a known failure from format 1, which had no field `schema`. */
import { type Fields, isFields, upgraded } from './format.ts';

/** Adds the symptom "long fork" beside each "G-nonadjacent cycle", because version 1.0 used the latter name for both. */
const withLongForks = (symptoms: unknown): unknown =>
  Array.isArray(symptoms)
    ? symptoms.flatMap((one: unknown) =>
        isFields(one) && one['anomaly'] === 'G-nonadjacent cycle'
          ? [one, { ...one, anomaly: 'long fork (G-nonadjacent)' }]
          : [one],
      )
    : symptoms;

/** Whether today's version may describe the same failure with a different symptom than this one from version 1.0. */
const mayBeAlias = (one: unknown): boolean =>
  isFields(one) && (one['outcome'] === 'crashed' || (one['message'] !== undefined && one['finding'] !== 'assertion'));

function fromFormat1(entry: Fields): Fields {
  const { symptoms, script } = entry;
  const all = [symptoms, isFields(script) ? script['symptoms'] : []].flat();
  return {
    ...entry,
    ...(symptoms !== undefined && { symptoms: withLongForks(symptoms) }),
    ...(isFields(script) && { script: { ...script, symptoms: withLongForks(script['symptoms']) } }),
    ...(all.some(mayBeAlias) && { matchesAliases: true }),
  };
}

/**
 * Returns the parsed content of an entry's file in the current format.
 * @throws UsageError if a newer version of harness wrote the file.
 */
export const upgradeKnownFailure = (content: unknown, path: string): unknown =>
  upgraded(isFields(content) ? { schema: 1, ...content } : content, path, fromFormat1);
