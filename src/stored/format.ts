/** Detects the format version of a saved JSON file, and upgrades an older file. */
import { UsageError } from '../core/errors.ts';
import { currentFormat } from '../core/file-format.ts';

/** An object from a stored file. Its fields have not been validated yet. */
export type Fields = { readonly [name: string]: unknown };

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns a message if `format`, which the file at `path` states, belongs to a newer version of harness. */
export const describeNewer = (format: unknown, path: string): string | undefined =>
  typeof format === 'number' && format > currentFormat
    ? `${path} has format ${format}, but this version of harness reads formats up to ${currentFormat}. Install a newer version.`
    : undefined;

/** Throws the message of `describeNewer` as a UsageError. */
export function refuseNewer(format: unknown, path: string): void {
  const message = describeNewer(format, path);
  if (message !== undefined) throw new UsageError(message);
}

/**
 * Upgrades the parsed content of a file to the current format. Content without a known `schema` is returned unchanged, so
 * that the caller's validation can report what is wrong with it.
 * `upgrades` has the upgrade from format 1, then that from format 2, and so on. Omit the last ones if they change nothing.
 * @throws UsageError if a newer version of harness wrote the file.
 */
export function upgraded(
  content: unknown,
  path: string,
  ...upgrades: readonly ((stored: Fields) => Fields)[]
): unknown {
  if (!isFields(content)) return content;
  const { schema } = content;
  refuseNewer(schema, path);
  if (!Number.isInteger(schema) || Number(schema) < 1) return content;
  return {
    ...upgrades.slice(Number(schema) - 1).reduce((file, upgrade) => upgrade(file), content),
    schema: currentFormat,
  };
}
