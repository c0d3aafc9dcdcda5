/**
 * Removes credentials from a text that is meant to be published. It removes the secrets that harness knows, and guesses
 * others from their names and formats.
 */
import { isSecretName, redact } from './secrets.ts';

const mask = '[redacted]';

/**
 * Matches an assignment such as `password = "x"`. It captures any opening quote, the name, the separator and the value.
 * The value is a quoted string, or one word that is not a function call.
 */
const assignment =
  /(["']?)(?<![\w-])([\w-]+)(["']? *[:=] *|["'], *(?=["'])|["']? +(?![:=]))(?=("[^"\n]*"|'[^'\n]*'|[^\s"',;()]+(?![^\s"',;)])))/g;

/**
 * Whether a flag or a variable is named like a secret. This decides what is masked in every file that may be published.
 */
export const isCredentialName = (name: string): boolean =>
  isSecretName(name) ||
  /(?:encryption|private|access|master|signing)[-_]?key$/i.test(name) ||
  /^[A-Z\d_]+_KEY$/.test(name) ||
  // The shell's variables PWD and OLDPWD hold folders.
  /(?:pw|(?<!^|^OLD)pwd)$/i.test(name) ||
  // The password settings of Redis and Valkey.
  /^-*(?:requirepass|masterauth|primaryauth)$/.test(name);

export function hideCredentials(text: string): string {
  const masked = text
    .replaceAll(/(-----BEGIN [A-Z ]*PRIVATE KEY-----)[^]*?(?=-----END)/gi, `$1${mask}`)
    .replaceAll(/(:\/\/[^\s:/@]*:)[^\s/@]+(?=@)/gi, `$1${mask}`)
    .replaceAll(/(?<![\w.-])([\w.-]+:)\S{1,200}?(?=@(?:tcp6?|unix)\()/g, `$1${mask}`)
    .replaceAll(/\b(Bearer|Basic) [\w+/.~=-]{8,}/gi, `$1 ${mask}`);
  let result = '';
  let from = 0;
  for (const { index, 0: head, 1: quote = '', 2: name = '', 3: separator = '', 4: value = '' } of masked.matchAll(
    assignment,
  )) {
    if (index < from || !isCredentialName(name)) continue;
    const start = index + head.length;
    // In `'NAME=two words'`, the value ends at the closing quote.
    const closing = quote === '' || separator.startsWith(quote) ? -1 : masked.indexOf(quote, start);
    const own = /^["']/.exec(value)?.[0] ?? '';
    result += `${masked.slice(from, start)}${own}${mask}${own}`;
    from = Math.max(closing, start + value.length);
  }
  // Redact the known secrets last. One of them may be the word `password`, which the patterns above need to see.
  return redact(result + masked.slice(from));
}
