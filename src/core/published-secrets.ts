/**
 * Masks the values that may be secrets in the files that people publish: logs and bug reports. These values are
 * selected by their source, such as harness's environment, so many of them are harmless. Unlike the declared secrets of
 * `secrets.ts`, they are therefore not masked in histories, plans or data folders. For verdicts, see `maskCredentials`.
 */
import { ignoreErrors } from './errors.ts';
import { isCredentialName } from './hide-credentials.ts';
import { listEncodings, matchSecret, minDistinctLength } from './secrets.ts';

export type MaskedValue = readonly [value: string, mask: string];

const masks = new Map<string, string>();
/** Built on first use after a change. Each group of the pattern belongs to the value with the same index. */
let compiled: { readonly pattern: RegExp; readonly values: readonly string[] } | undefined;

/** The long values that are probably secrets, because of their name or their place in a URL. */
const credentials = new Set<string>();
let credentialPattern: RegExp | undefined;

const redacted = '[redacted]';

/** A longer value is matched in parts, because a very long pattern would not compile. */
const maxPartLength = 1000;

/** Registers values to mask. A value that is already registered keeps its mask. */
export function addMaskedValues(values: readonly MaskedValue[]): void {
  for (const [value, mask] of values) {
    if (mask === redacted && value.length >= minDistinctLength && !credentials.has(value)) {
      credentials.add(value);
      credentialPattern = undefined;
    }
    if (masks.has(value)) continue;
    masks.set(value, mask);
    compiled = undefined;
  }
}

export const listMaskedValues = (): readonly MaskedValue[] => [...masks];

/** Returns the passwords in the URLs of a text, as they are written there and decoded. */
export function listUrlPasswords(text: string): readonly string[] {
  const coded = text.match(/(?<=:\/\/[^\s:/@]*:)[^\s/]+(?=@)/g) ?? [];
  return coded.flatMap((one) => [one, ignoreErrors(() => decodeURIComponent(one)) ?? one]);
}

/** The variables that describe a shell or a tool, and would make a log hard to read if they were masked. */
const ordinaryName =
  /^(?:\w*PATH|HOME|(?:OLD)?PWD|SHELL|TERM\w*|LANG\w*|LC_\w+|TZ|USER|LOGNAME|HOSTNAME|TMPDIR|XDG_\w+|_|NODE(?:_ENV|_OPTIONS)?|npm_(?:package|lifecycle)_\w+|COMPOSE_\w+)$/;

/** Returns the mask `${NAME}` for each long value of a variable, and for each long password in its URLs. */
export const maskVariables = (variables: readonly (readonly [name: string, value: string])[]): readonly MaskedValue[] =>
  variables.flatMap(([name, value]) => {
    if (ordinaryName.test(name) && !isCredentialName(name)) return [];
    // A log may show a key or a certificate line by line.
    const parts = [...value.split(/\r?\n/), ...listUrlPasswords(value)];
    return parts.filter(({ length }) => length >= minDistinctLength).map((part) => [part, `\${${name}}`] as const);
  });

/** Whether a setting holds a secret. A name such as SORT_KEY often holds an ordinary word, so its value decides. */
const isSecret = (name: string, value: string): boolean =>
  isCredentialName(name) && (!/key$/i.test(name) || value.length >= minDistinctLength || /\d/.test(value));

/** Returns masks for the values of flags and variables that are named like secrets, and for the passwords in URLs. */
export function maskSettings(settings: readonly (readonly [name: string, value: string])[]): readonly MaskedValue[] {
  return settings
    .flatMap(([name, value]) => [...(isSecret(name, value) ? [value] : []), ...listUrlPasswords(value)])
    .filter((value) => value.length >= minLength && !/^\$[{(A-Z_]/.test(value))
    .map((value) => [value, redacted]);
}

/** A shorter value, such as `1` or `yes`, occurs everywhere. */
const minLength = 4;

/** Replaces the registered values in `text` with their masks. `applies` selects the values; the default is all. */
export function maskValues(text: string, applies: (value: string) => boolean = () => true): string {
  if (masks.size === 0) return text;
  const { pattern, values } = (compiled ??= compile(masks.keys()));
  return text.replaceAll(pattern, (found, ...groups: unknown[]) => {
    const value = values[groups.findIndex((group) => group !== undefined)] as string;
    return applies(value) ? (masks.get(value) as string) : found;
  });
}

const toPattern = (value: string): string => {
  const parts = value.length > maxPartLength ? (value.match(/.{500,1000}(?=.{500}|$)/gs) ?? []) : listEncodings(value);
  // A shell and SQL each have their own way to escape a single quote.
  const quoted = [String.raw`'\''`, "''"].map((quote) => (parts[0] as string).replaceAll("'", quote));
  return `(${[...new Set([...parts, ...quoted])].map(matchSecret).join('|')})`;
};

function compile(unsorted: Iterable<string>): NonNullable<typeof compiled> {
  // The longest value comes first, because a URL contains its password.
  const values = [...unsorted].toSorted((one, other) => other.length - one.length);
  return { pattern: new RegExp(values.map(toPattern).join('|'), 'g'), values };
}

/**
 * Masks only the values that are probably secrets. Use it for a log line that a verdict quotes, because that line
 * reaches the history, every report and the summary of a CI job. Other values stay, so that they change no symptom.
 */
export const maskCredentials = (text: string): string =>
  credentials.size === 0 ? text : text.replaceAll((credentialPattern ??= compile(credentials).pattern), redacted);
