/** Reads single flags, for the commands that have no type of options. */
import type { FlagValues } from '../frontend/options/flag.ts';
import { type Reader, asCount, asNumber, asSeconds, asText } from '../frontend/options/values.ts';

const reading =
  <Value>(read: Reader<Value>) =>
  (flags: FlagValues, flag: string): Value | undefined =>
    flags[flag] === undefined ? undefined : read(flags[flag], flag);

type Read<Value> = (flags: FlagValues, flag: string) => Value | undefined;

export const readString: Read<string> = reading(asText);
export const readNumber: Read<number> = reading(asNumber);
export const readSeconds: Read<number> = reading(asSeconds);

/** Reads an integer from 1 to `max`. For a duration, pass `asSeconds` as `read`. */
export const readCount = (
  flags: FlagValues,
  flag: string,
  fallback: number,
  read?: typeof asNumber,
  max?: number,
): number => reading(asCount(1, max, read))(flags, flag) ?? fallback;
