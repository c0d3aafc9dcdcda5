/**
 * Masks the values that may be secrets in the files that people publish: logs and bug reports. These values are known by
 * where they come from, such as harness's environment, and many are no secrets at all. Unlike the declared secrets of
 * `secrets.ts`, they therefore stay in everything that a verdict or a replay depends on.
 */
import { ignoreErrors } from './errors.ts';
import { isCredentialName } from './hide-credentials.ts';
import { listEncodings, matchSecret, minDistinctLength } from './secrets.ts';

export type MaskedValue = readonly [value: string, mask: string];

const masks = new Map<string, string>();
/** Built on first use after a change. Each group of the pattern belongs to the value with the same index. */
let compiled: { readonly pattern: RegExp; readonly values: readonly string[] } | undefined;

/** A pattern with a much longer text would not compile. */
const maxPartLength = 1000;

/** A value keeps its first mask. */
export function addMaskedValues(values: readonly MaskedValue[]): void {
  for (const [value, mask] of values) {
    if (masks.has(value)) continue;
    masks.set(value, mask);
    compiled = undefined;
  }
}

export const listMaskedValues = (): readonly MaskedValue[] => [...masks];

/** Returns the passwords in the URLs of a text, as they are written there and decoded. */
function listUrlPasswords(text: string): readonly string[] {
  const coded = text.match(/(?<=:\/\/[^\s:/@]*:)[^\s/]+(?=@)/g) ?? [];
  return coded.flatMap((one) => [one, ignoreErrors(() => decodeURIComponent(one)) ?? one]);
}

/** The variables that describe a shell or a tool, and would make a log hard to read if they were masked. */
const ordinaryName =
  /^(?:\w*PATH|HOME|(?:OLD)?PWD|SHELL|TERM\w*|LANG\w*|LC_\w+|TZ|USER|LOGNAME|HOSTNAME|TMPDIR|XDG_\w+|_|NODE(?:_ENV|_OPTIONS)?|npm_(?:package|lifecycle)_\w+|COMPOSE_\w+)$/;

/** Masks each long value, and each long password in a URL, by the name of its variable. */
export const maskVariables = (variables: readonly (readonly [name: string, value: string])[]): readonly MaskedValue[] =>
  variables.flatMap(([name, value]) => {
    if (ordinaryName.test(name) && !isCredentialName(name)) return [];
    // A log may show a key or a certificate line by line.
    const parts = [...value.split(/\r?\n/), ...listUrlPasswords(value)];
    return parts.filter(({ length }) => length >= minDistinctLength).map((part) => [part, `\${${name}}`] as const);
  });

/** A name such as SORT_KEY often holds an ordinary word. */
const isSecret = (name: string, value: string): boolean =>
  isCredentialName(name) && (!/key$/i.test(name) || value.length >= minDistinctLength || /\d/.test(value));

/** Masks the values of the flags and variables that are named like secrets, and the passwords in their URLs. */
export function maskSettings(settings: readonly (readonly [name: string, value: string])[]): readonly MaskedValue[] {
  return settings
    .flatMap(([name, value]) => [...(isSecret(name, value) ? [value] : []), ...listUrlPasswords(value)])
    .filter((value) => value.length >= minLength && !/^\$[{(A-Z_]/.test(value))
    .map((value) => [value, '[redacted]']);
}

/** A shorter value, such as `1` or `yes`, occurs everywhere. */
const minLength = 4;

/** `applies` selects the values to mask. By default, all are. */
export function maskValues(text: string, applies: (value: string) => boolean = () => true): string {
  if (masks.size === 0) return text;
  const { pattern, values } = (compiled ??= compile());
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

function compile(): NonNullable<typeof compiled> {
  // The longest value comes first, because a URL contains its password.
  const values = [...masks.keys()].toSorted((one, other) => other.length - one.length);
  return { pattern: new RegExp(values.map(toPattern).join('|'), 'g'), values };
}
