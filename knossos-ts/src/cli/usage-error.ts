import { distance } from 'fastest-levenshtein';

/** An invalid argument or a malformed history. The message is meant for the user, and the exit code is 254. */
export class UsageError extends Error {
  override readonly name: string = 'UsageError';
}

/**
 * Returns the choice that `name` refers to, or undefined if the flag was not given. `alsoListed`: further names for the
 * error message, which the caller handles itself.
 * @throws UsageError if `name` is not one of the choices.
 */
export function parseChoice<const Name extends string>(
  kind: string,
  name: string | undefined,
  choices: readonly Name[],
  alsoListed: readonly string[] = [],
): Name | undefined {
  if (name === undefined) return undefined;
  const found = choices.find((choice) => choice === name);
  if (found === undefined) throw unknownName(kind, name, [...alsoListed, ...choices]);
  return found;
}

/** Returns an error such as `Unknown model "regsiter". Did you mean register? Known: ...`. */
export function unknownName(kind: string, name: string, known: readonly string[]): UsageError {
  const nearest = known.toSorted((one, other) => distance(name, one) - distance(name, other))[0];
  const isNear = nearest !== undefined && distance(name, nearest) <= Math.ceil(name.length / 2);
  const hint = elleHint(name) ?? (isNear ? ` Did you mean ${nearest}?` : '');
  return new UsageError(`Unknown ${kind} "${name}".${hint} Known: ${known.join(', ')}.`);
}

/**
 * Returns a hint if `name` is one of Elle's model names. For these names, suggesting the closest spelling would be
 * misleading.
 */
function elleHint(name: string): string | undefined {
  if (name === 'rw-register') return ' For transactions over registers, use --model key-value.';
  return /serializ|snapshot|committed|repeatable/.test(name) ? ' --models all shows the isolation levels.' : undefined;
}
