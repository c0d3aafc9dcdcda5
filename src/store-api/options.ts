/** The options of a store definition, and the fields that depend on them. */
import { UsageError } from '../core/errors.ts';
import { isSecretName } from '../core/secrets.ts';
import { unknownName } from '../core/suggest.ts';
import { type Survival, survivals } from '../protocol/claim.ts';
import {
  type AnyTransactionModel,
  type Guarantee,
  anyConsistencyModels,
  anyTransactionModels,
  findGuarantee,
  jobModels,
  logModels,
} from '../protocol/guarantees.ts';
import type { OptionDefinition } from '../protocol/option-definition.ts';
import type { ClaimedModels, DescribedOption, Options, StoreDefinition } from './definition.ts';

/** Resolves a field that may be a function of the options. */
const resolveField = <M extends ClaimedModels | Survival | undefined>(
  options: Options,
  field: M | ((options: Options) => M),
): M => (typeof field === 'function' ? field(options) : field);

/** Returns the models that a store claims under these options, without duplicates. @throws UsageError */
export const claimedModels = (
  { claim = [] }: Pick<StoreDefinition, 'claim'>,
  options: Options,
  title: string = 'the store',
): readonly Guarantee[] => [
  ...new Set(
    [resolveField(options, claim)]
      .flat()
      .map((name) =>
        findGuarantee(
          name,
          [...anyConsistencyModels, ...logModels, ...jobModels],
          `model in the field claim of ${title}`,
        ),
      ),
  ),
];

/** Returns the isolation level that a store claims under these options. @throws UsageError */
export function claimedIsolation(
  { isolation }: Pick<StoreDefinition, 'isolation'>,
  options: Options,
  title: string = 'the store',
): AnyTransactionModel | undefined {
  const name = resolveField(options, isolation);
  return name === undefined ? undefined : findGuarantee(name, anyTransactionModels, `isolation of ${title}`);
}

/** Returns the worst crash that a store's data survives under these options. @throws UsageError */
export function claimedSurvival(
  { name, survives = 'power' }: Pick<StoreDefinition, 'name' | 'survives'>,
  options: Options,
): Survival {
  const given: unknown = resolveField(options, survives);
  const survival = survivals.find((one) => one === given);
  if (survival !== undefined) return survival;
  throw unknownName(`value of survives in the store ${name}`, String(given), survivals);
}

type OptionFields = NonNullable<StoreDefinition['options']>;

export const normalizeOptions = (options: OptionFields = {}): readonly OptionDefinition[] =>
  Object.entries(options).map(([name, given]) => {
    const { value, summary, ...values }: DescribedOption =
      typeof given === 'object' ? given : { value: given, summary: '' };
    const isSecret = typeof value === 'string' && values.choices === undefined && isSecretName(name);
    return { name, summary, fallback: value, ...(isSecret ? { secret: true } : {}), ...values };
  });

/**
 * Checks the `explored` values of a store's options. A search plans its faults for the claims of the default options, so
 * no value may change a claim. @throws UsageError
 */
export function validateExplored(store: StoreDefinition, title: string): void {
  const describeClaims = (options: Options): string =>
    [
      claimedModels(store, options, title),
      claimedIsolation(store, options, title),
      claimedSurvival(store, options),
    ].join(' ');
  const defaults = defaultOptions(store.options);
  for (const option of normalizeOptions(store.options)) {
    const { name, explored, secret } = option;
    const field = `The field explored of the option ${name} of ${title}`;
    if ('explore' in option) throw unknownName(`field of the option ${name} of ${title}`, 'explore', ['explored']);
    if (explored === undefined) continue;
    if (secret === true) throw new UsageError(`${field} is not allowed, because the option is a secret. Remove it.`);
    if (!Array.isArray(explored) || explored.length === 0)
      throw new UsageError(`${field} must be a list with at least one value.`);
    for (const value of explored as readonly Options[string][]) {
      const has = `${field} has ${JSON.stringify(value)}`;
      const wanted = explainMisfit(value, option);
      if (wanted !== null) throw new UsageError(`${has}, but the option takes ${wanted}.`);
      if (describeClaims({ ...defaults, [name]: value }) !== describeClaims(defaults))
        throw new UsageError(
          `${has}, which changes what the store claims. Remove it, and test it with --set ${name}=VALUE.`,
        );
    }
  }
}

/** Describes the values that the option takes. Returns null if `value` is one of them. */
function explainMisfit(value: unknown, { fallback, choices, range }: OptionDefinition): string | null {
  if (typeof value !== typeof fallback) return `a ${typeof fallback}`;
  if (typeof value === 'string' && choices?.includes(value) === false) return `one of ${choices.join(', ')}`;
  if (typeof value !== 'number') return null;
  if (Number.isInteger(fallback) && !Number.isSafeInteger(value)) return 'a whole number';
  const [min, max] = range ?? [-Infinity, Infinity];
  return value >= min && value <= max ? null : `a number from ${min} to ${max}`;
}

export const defaultOptions = (options?: OptionFields): Options =>
  Object.fromEntries(normalizeOptions(options).map(({ name, fallback }) => [name, fallback]));
