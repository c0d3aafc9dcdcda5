/** The options of a store definition, and the fields that depend on them. */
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
  { promise = [], claim = promise }: Pick<StoreDefinition, 'claim' | 'promise'>,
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

export const defaultOptions = (options?: OptionFields): Options =>
  Object.fromEntries(normalizeOptions(options).map(({ name, fallback }) => [name, fallback]));
