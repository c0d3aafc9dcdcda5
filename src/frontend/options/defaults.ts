/** Applies the `defaults` of the user's configuration to the options of a command. */
import type { LoadedDefinitions } from '../../catalogue/configuration.ts';
import { currentFlagName, currentNemesisName } from '../../core/options/aliases.ts';
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { type FlagValues, noChoices, readOptions } from './flag.ts';
import { type TestArguments, testFlags } from './run-flags.ts';
import { optionName } from './values.ts';

/** Returns the configured defaults by flag name, without those that another given option overrides. */
export function listDefaults({ config }: LoadedDefinitions, { compose, nodes }: TestArguments): FlagValues {
  const isReplaced = (flag: string): boolean => {
    if (compose !== undefined) return ['node-count', 'nodes'].includes(flag);
    return nodes !== undefined && ['node-count', 'env'].includes(flag);
  };
  const defaults = Object.entries(config.defaults ?? {}).map(
    ([flag, value]) => [currentFlagName(flag), value] as const,
  );
  return Object.fromEntries(
    defaults
      .filter(([flag]) => !isReplaced(flag))
      .map(([flag, value]) => [flag, typeof value === 'number' ? String(value) : value]),
  );
}

/**
 * Fills in the options that are missing from `given`, and resolves the aliases of nemeses. `applies` selects the defaults
 * by flag name.
 */
export function withDefaults<Options extends TestArguments>(
  given: Options,
  definitions: LoadedDefinitions,
  applies: (flag: string) => boolean = () => true,
): Options {
  const defaults = Object.entries(listDefaults(definitions, given)).filter(
    ([flag]) => applies(flag) && !Object.hasOwn(given, optionName(flag)),
  );
  const configured = readOptions(testFlags(noChoices), Object.fromEntries(defaults));
  const { workload, catalogue } = definitions;
  const nemesis = (given.nemesis ?? configured.nemesis)?.map((name) => currentNemesisName(name, catalogue.nemeses));
  return {
    ...configured,
    ...given,
    ...(nemesis && { nemesis }),
    ...(workload !== undefined && { workload }),
  };
}

/** @throws UsageError if a default in the configuration is not a flag, and so would have no effect. */
export function checkDefaults({ source }: LoadedDefinitions): void {
  const defaults = source?.defaults ?? [];
  const known = Object.keys(testFlags(noChoices)).filter((flag) => flag !== 'json-file');
  if (defaults.includes('compose') || defaults.includes('client'))
    throw new UsageError(
      'compose and client cannot be defaults. Add defineStore({ compose, client }) to systems instead.',
    );
  const unknown = defaults.find((flag) => !known.includes(flag));
  if (unknown !== undefined) throw unknownName('flag in the defaults of the configuration', unknown, known);
}
