/**
 * Keeps credentials out of the output. The value of a secret option is replaced by the name of its environment variable
 * wherever options are formatted. Text from clients and servers passes through `redact`. Other text does not, because a
 * password such as `postgres` may also be a name.
 */

import { ignoreErrors } from './errors.ts';

/** Whether an option or a variable is named like a credential. */
export const isSecretName = (name: string): boolean =>
  /(?:pass(?:word|wd|phrase)|(?<![a-z])pass|secret|token|(?:secret|secret[-_]?access|api)[-_]?key)$/i.test(name);

/** Returns the variable of a secret option: `HARNESS_API_TOKEN` for `api-token` or `apiToken`. */
export const secretVariable = (option: string): string =>
  `HARNESS_${option.replaceAll(/(?<=[a-z])(?=[A-Z])|\W/g, '_').toUpperCase()}`;

/** Returns the text that stands for the value of a secret option in commands and stored files. */
export const secretReference = (option: string): string => `$${secretVariable(option)}`;

/** A shorter secret is redacted only as a whole word, so that `app` leaves `append` intact. */
const minDistinctLength = 12;

/** The secrets that this thread has seen, also as they appear in URLs and in JSON. */
const known = new Set<string>();
let pattern: RegExp | null = null;

/** Makes `redact` remove these values from now on. */
export function addSecrets(values: readonly (string | undefined)[]): void {
  const { size } = known;
  for (const value of values)
    if (value !== undefined && value.trim() !== '')
      known
        .add(value)
        .add(JSON.stringify(value).slice(1, -1))
        .add(ignoreErrors(() => encodeURIComponent(value)) ?? value);
  if (known.size === size) return;
  const alternatives = [...known]
    .toSorted((one, other) => other.length - one.length)
    .map((text) => {
      const escaped = text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
      return text.length < minDistinctLength ? `(?<![a-zA-Z0-9])${escaped}(?![a-zA-Z0-9])` : escaped;
    });
  pattern = new RegExp(alternatives.join('|'), 'g');
}

export const redact = (text: string): string => (pattern === null ? text : text.replaceAll(pattern, '[redacted]'));
