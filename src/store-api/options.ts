/** The options of a store definition, and the fields that depend on them. */
import type { OptionDefinition } from '../protocol/system.ts';
import type { ClaimedModels, DescribedOption, Options, StoreDefinition } from './definition.ts';

/** Resolves a field that may be a function of the options. */
export const resolveField = <M extends ClaimedModels | undefined>(
  options: Options,
  promise: M | ((options: Options) => M),
): M => (typeof promise === 'function' ? promise(options) : promise);

type OptionFields = NonNullable<StoreDefinition['options']>;

export const normalizeOptions = (options: OptionFields = {}): readonly OptionDefinition[] =>
  Object.entries(options).map(([name, given]) => {
    const { value, summary, ...values }: DescribedOption =
      typeof given === 'object' ? given : { value: given, summary: '' };
    return { name, summary, fallback: value, ...values };
  });

export const defaultOptions = (options?: OptionFields): Options =>
  Object.fromEntries(normalizeOptions(options).map(({ name, fallback }) => [name, fallback]));
