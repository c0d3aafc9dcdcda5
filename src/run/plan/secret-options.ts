/** Reads the secret options of a system from their environment variables, and masks their values. */
import { UsageError } from '../../core/errors.ts';
import { listUrlPasswords } from '../../core/published-secrets.ts';
import { addSecrets, secretReference, secretVariable } from '../../core/secrets.ts';
import { separateSettings } from '../../core/options/settings.ts';
import type { OptionValues } from '../../generators/workload.ts';
import { listSecrets } from '../../protocol/members.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import type { System } from '../../protocol/system.ts';
import type { Catalogue } from './catalogue.ts';
import type { RunPlan } from './plan.ts';

/** Stands for the definition's own value, which a repeated run finds there. */
export const defaultMask = '(default)';

/**
 * Completes the secret options in `given`, which come from `--set` or from a stored plan. A reference to a variable
 * that is not set stays, because only a run needs the value; see `requireSecrets`.
 */
export function readSecrets(system: System, given: OptionValues): Pick<RunPlan, 'systemOptions' | 'masks'> {
  const systemOptions = { ...given };
  const masks = {} as Record<string, string>;
  for (const { name, fallback, secret } of system.options) {
    if (secret !== true) continue;
    const variable = process.env[secretVariable(name)] || undefined;
    const reference = secretReference(name);
    const stated = given[name] === defaultMask ? fallback : (given[name] ?? variable ?? fallback);
    const value = stated === reference ? (variable ?? reference) : String(stated);
    if (value !== reference) addSecrets([value, ...listUrlPasswords(value)]);
    systemOptions[name] = value;
    masks[name] = value === fallback ? defaultMask : reference;
  }
  addSecrets(listSecrets(membersOf(system)));
  return Object.keys(masks).length === 0 ? { systemOptions } : { systemOptions, masks };
}

/** @throws UsageError if the plan refers to a variable that is not set. */
export function requireSecrets({ systemOptions, masks = {} }: RunPlan): void {
  const missing = Object.keys(masks).find((name) => systemOptions[name] === secretReference(name));
  if (missing !== undefined)
    throw new UsageError(
      `The option ${missing} is secret, so its value was not saved. Set the environment variable ${secretVariable(missing)}.`,
    );
}

/** Replaces the secrets in a value of `--set`, such as `user=app,password=x`, with references to their variables. */
export const maskSettings = (text: string, { systems }: Pick<Catalogue, 'systems'>): string =>
  separateSettings(text)
    .map((setting) => {
      const [key = '', name = ''] = /^(?:system\.)?([^=]+)=/.exec(setting) ?? [];
      const isSecret = Object.values(systems).some(({ options }) =>
        options.some((option) => option.name === name && option.secret === true),
      );
      return isSecret ? `${key}${secretReference(name)}` : setting;
    })
    .join(',');

/** Returns the system's options as files store them, with a mask in place of each secret. */
export const maskedOptions = ({ systemOptions, masks }: Pick<RunPlan, 'systemOptions' | 'masks'>): OptionValues => ({
  ...systemOptions,
  ...masks,
});
