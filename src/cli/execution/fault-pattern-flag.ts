/** Reads `--fault-pattern`, such as `churn,timeout=1s,changes=40`, and the older flags that stand for its settings. */
import { faultPatternSettings } from '../../core/aliases.ts';
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { type FlagValues, readString } from '../flag-values.ts';

export interface FaultPatternFlag {
  readonly name: string | undefined;
  /**
   * The settings as the user typed them. They are keyed by names such as `fault-pattern timeout`, which error messages
   * quote.
   */
  readonly settings: FlagValues;
}

export function readFaultPattern(flags: FlagValues): FaultPatternFlag {
  const words = readString(flags, 'fault-pattern')?.split(',') ?? [];
  const names = words.filter((word) => !word.includes('=')).map((word) => word.trim());
  if (names.length > 1)
    throw new UsageError('--fault-pattern takes one name, followed by settings, as in churn,timeout=1s.');
  const given = [
    ...words.filter((word) => word.includes('=')).map((word) => word.trim().split(/=(.*)/s)),
    ...[...faultPatternSettings].map(([alias, key]) => [key, readString(flags, alias)]),
  ];
  const keys = [...faultPatternSettings.values()];
  const settings = new Map<string, string>();
  for (const [key = '', value] of given) {
    if (value === undefined) continue;
    if (!keys.includes(key)) throw unknownName('setting of --fault-pattern', key, keys);
    const name = `fault-pattern ${key}`;
    if (settings.has(name)) throw new UsageError(`The ${key} of --fault-pattern was given twice. Keep one.`);
    settings.set(name, value);
  }
  return { name: names[0], settings: Object.fromEntries(settings) };
}
