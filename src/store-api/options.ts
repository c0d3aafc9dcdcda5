/** The options of a store definition, and the fields that depend on them. */
import type { AnyConsistencyModel, OptionDefinition } from '../protocol/system.ts';
import type { ClaimedModels, DescribedOption, Options, StoreDefinition } from './definition.ts';

/** Resolves a field that may be a function of the options. */
export const resolveField = <M extends ClaimedModels | undefined>(
  options: Options,
  field: M | ((options: Options) => M),
): M => (typeof field === 'function' ? field(options) : field);

/** Returns the models that a store claims under these options, without duplicates. */
export const claimedModels = (
  { promise = [], claim = promise }: Pick<StoreDefinition, 'claim' | 'promise'>,
  options: Options,
): readonly AnyConsistencyModel[] => [...new Set([resolveField(options, claim)].flat())];

type OptionFields = NonNullable<StoreDefinition['options']>;

export const normalizeOptions = (options: OptionFields = {}): readonly OptionDefinition[] =>
  Object.entries(options).map(([name, given]) => {
    const { value, summary, ...values }: DescribedOption =
      typeof given === 'object' ? given : { value: given, summary: '' };
    return { name, summary, fallback: value, ...values };
  });

export const defaultOptions = (options?: OptionFields): Options =>
  Object.fromEntries(normalizeOptions(options).map(({ name, fallback }) => [name, fallback]));
