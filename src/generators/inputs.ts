/** Describes the inputs of a workload's functions, so that the calls in a script file can be validated. */
import { noKey } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import type { Call } from '../protocol/client.ts';

type Input = (value: Json) => boolean;
type Inputs = { readonly [f: string]: Input };

export const noInput: Input = (value) => value === null;

export const integerInput: Input = (value) => Number.isSafeInteger(value);

const accepts = (inputs: Inputs, f: Json | undefined, value: Json): boolean =>
  typeof f === 'string' && Object.hasOwn(inputs, f) && inputs[f]?.(value) === true;

/**
 * Returns a validator for the input of a transaction. That input is a list of parts, each with a function, a key and
 * that function's input.
 */
export const partsInput =
  (inputs: Inputs): Input =>
  (value) =>
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((part: Json) => {
      if (!Array.isArray(part) || part.length !== 3) return false;
      const [f, key, input = null] = part as readonly Json[];
      return typeof key === 'string' && accepts(inputs, f, input);
    });

/** Returns a `Workload.accepts` function for a workload without keys. */
export const keylessCallsWith =
  (inputs: Inputs) =>
  ({ f, key, value }: Call): boolean =>
    key === noKey && accepts(inputs, f, value);

/**
 * Returns a `Workload.accepts` function for a workload with keys. A transaction must have no key, and every other call
 * must have one.
 */
export const callsWith =
  (inputs: Inputs) =>
  ({ f, key, value }: Call): boolean =>
    (f === 'txn') === (key === noKey) && accepts(inputs, f, value);
