/**
 * Finds passwords in source code and in settings, and masks their values in any text. For example, once
 * `const password = 'sunshine'` is found, `sunshine` is also masked in `bind('admin', 'sunshine')` and in a log.
 */
import type { NodeSetup } from '../core/command-steps.ts';
import { ignoreErrors } from '../core/errors.ts';
import { isCredentialName } from '../core/hide-credentials.ts';
import { listEncodings, matchSpellings, redactDistinct } from '../core/secrets.ts';

/**
 * Whether a name stands for a password, such as `adminPass`, OpenLDAP's `rootpw` or `MYSQL_PWD`. The shell's variable
 * `PWD` holds a folder, so it does not match.
 */
const namesPassword = (name: string): boolean =>
  /(?:pass(?:word|wd|phrase)|secret|requirepass|(?:master|primary)auth|pw|(?<![a-z])pass)\d*$/i.test(name) ||
  /(?:Pass|pwd|Pwd|_PWD)\d*$/.test(name);

const namesCredential = (name: string): boolean => namesPassword(name) || isCredentialName(name);

/** Whether a value is unlikely to occur by chance. It needs at least twelve characters, or six including a digit. */
const isDistinctive = (value: string): boolean => value.length >= (/\d/.test(value) ? 6 : 12);

/** A name such as `token` or `SORT_KEY` often holds an ordinary word, so its value counts only if it is distinctive. */
const isPassword = (name: string, value: string): boolean =>
  namesPassword(name) || (isCredentialName(name) && isDistinctive(value));

/** A string in double quotes, in single quotes, or in backticks without a placeholder. */
const literal = String.raw`"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\x60(?:(?!\$\{)[^\x60])*\x60`;

/** A literal, or an expression such as `process.env.PW`, `env['PW']` or `getenv('PW')`. */
const operand = String.raw`${literal}|[\w$]+(?:\??\.[\w$]+)*(?:\[[^\]\n]*\]|\([^()\n]*\))?`;

/**
 * Matches an assignment such as `password: string = process.env.PW ?? 'sunshine'`. It captures the name, and the values
 * on the right side with the operators between them.
 */
const assignment = new RegExp(
  String.raw`(?<![\w-])([\w-]+)["'\]!]{0,3}(?:\??: [\w| ]{1,40}(?==))?\s*(?:[:=]|\?\?=?|\|\|=?)\s*` +
    String.raw`(?=((?:${operand})(?:(?:!?\s*(?:\?\?|\|\||or\b)|\s+[?:])\s*(?:${operand})){0,9}))`,
  'g',
);

/** Captures a flag or a variable and the literal after it: `'--password', 'sunshine'` or `get('DB_PW', 'sunshine')`. */
const argumentPair = new RegExp(String.raw`["'](-[\w-]+|[A-Z\d_]+)["'],\s*(?=(${literal}))`, 'g');

/** Patterns that capture the name and the value of a setting. Each is shown with an example. */
const settingForms = [
  // rootpw sunshine # a comment
  String.raw`^[ \t]*([\w.-]+)[ \t]+([^\s"'=:]\S*?);?(?:[ \t]+[#;].*|[ \t]*)$`,
  // password: two words # a comment
  String.raw`^[ \t]*([\w.-]+)[ \t]*(?::|=[ \t])[ \t]*([^\s"'].{0,1000}?)[,;]?(?:[ \t]+[#;].*|[ \t]*)$`,
  // WITH PASSWORD 'sunshine', or {"password":"sunshine"}
  String.raw`(?<![\w-])([\w-]+)(?:["']? *[:=] *|[ \t]+)(?=(${literal}))`,
  // host=db password=sunshine
  String.raw`(?<![\w-])([\w-]+)=(?=([^\s"',;&]{1,1000}))`,
  // <password>sunshine</password>
  String.raw`<([\w-]+)>([^<\n]+)<`,
].map((form) => new RegExp(form, 'gm'));

const urlPassword = /:\/\/[^\s:/@]*:([^\s/@]+)@/g;

const isLiteral = (text: string): boolean => /^(["'`])[^]*\1$/.test(text);

/** Returns the text of a literal both as it is written and without its backslashes. Any other text is unchanged. */
const unquote = (text: string): readonly string[] =>
  isLiteral(text) ? [text.slice(1, -1), text.slice(1, -1).replaceAll(/\\(.)/g, '$1')] : [text];

const listUrlPasswords = (text: string): readonly string[] =>
  [...text.matchAll(urlPassword)].flatMap(([, coded = '']) => [
    coded,
    ignoreErrors(() => decodeURIComponent(coded)) ?? coded,
  ]);

/** Returns the passwords in access rules of Redis or Valkey, such as `user app on >sunshine +@all`. */
const listAclPasswords = (text: string): readonly string[] =>
  (text.match(/\buser[ \t].*/g) ?? [])
    .map((rule) => rule.split(/[\s"']+/))
    .filter((words) => words.includes('on'))
    .flatMap((words) => words.flatMap((word) => (word.startsWith('>') ? word.slice(1) : [])));

/** Returns the passwords that source code contains, and those that it reads from the environment `variables`. */
export function findInSource(code: string, variables: NodeJS.Dict<string>): readonly string[] {
  const listValues = (text: string): readonly string[] =>
    isLiteral(text) ? unquote(text) : [variables[/env\w*(?:\.get)?\W+(\w+)/i.exec(text)?.[1] ?? ''] ?? []].flat();
  const assigned = [...code.matchAll(assignment), ...code.matchAll(argumentPair)]
    .filter(([, name = '']) => namesCredential(name))
    .flatMap(([, name = '', operands = '']) =>
      (operands.match(new RegExp(operand, 'g')) ?? []).flatMap(listValues).filter((value) => isPassword(name, value)),
    );
  const mentioned = Object.entries(variables).flatMap(([name, value = '']) =>
    isPassword(name, value) && code.includes(name) ? value : [],
  );
  // The connection string of PostgreSQL or ODBC, as in `'host=db password=sunshine'`.
  const inConnectionStrings = code.match(/(?<=\w=[^\s=]{1,200}[ ;]password=)[^\s"'`;]+/gi) ?? [];
  return [...assigned, ...mentioned, ...inConnectionStrings, ...listUrlPasswords(code)];
}

/** Returns the passwords in a node's arguments, environment variables and configuration files. */
export function findInSettings({
  command,
  environment,
  files,
}: Pick<NodeSetup, 'command' | 'environment' | 'files'>): readonly string[] {
  const texts = [...command, ...Object.values(environment), ...Object.values(files)];
  const settings = [
    ...Object.entries(environment),
    ...command.flatMap((word, index) =>
      /^-[\w-]+$/.test(command[index - 1] ?? '') ? [[command[index - 1], word]] : [],
    ),
    ...texts.flatMap((text) => settingForms.flatMap((form) => Array.from(text.matchAll(form), (m) => m.slice(1)))),
  ];
  // In OpenLDAP's settings, `credentials` is a password. In source code it may be `fetch`'s option, so only this function
  // looks for that name.
  const values = settings.flatMap(([name = '', text = '']) =>
    unquote(text).filter((value) => isPassword(name, value) || name === 'credentials'),
  );
  // In `--ask-pass --verbose`, the second word is another flag and not a password.
  return [
    ...values.filter((value) => !value.startsWith('--')),
    ...texts.flatMap(listUrlPasswords),
    ...[command.join(' '), ...Object.values(files)].flatMap(listAclPasswords),
  ];
}

/** `hidePasswords` cannot mask a much longer value, because its regular expression would be too large to compile. */
const maxLength = 1000;

/**
 * Whether a value can be masked wherever it occurs. Values such as `1`, `true`, `test` and `$PW` cannot, because commands
 * and code also use them with another meaning.
 */
export const canMaskEverywhere = (value: string): boolean =>
  value.trim().length >= 4 &&
  value.length <= maxLength &&
  !/^(?:true|false|null|none|test|pass(?:word)?|secret|token)$/i.test(value) &&
  !/^\$(?:[A-Z_][A-Z\d_]*$|[{(])/.test(value);

/** Matches the start of a word, also after a one-letter flag, as in `-psunshine`, or after `%20` or `\n`. */
const wordStart = String.raw`(?:(?<![a-zA-Z\d])|(?<=(?<![\w-])-[a-zA-Z]|%[\dA-F]{2}|\\[nrt]))`;

/** A password that is not distinctive matches only as a whole word, so that `admin` leaves `administrator` intact. */
function toPattern(value: string): string {
  const pattern = value.replaceAll(/[^a-zA-Z\d]/gu, matchSpellings);
  return isDistinctive(value) ? pattern : String.raw`${wordStart}${pattern}(?![a-zA-Z\d])`;
}

/**
 * Replaces each password with `[redacted]`, even if it is encoded or escaped. The long secrets that were registered with
 * `addSecrets`, such as those of a Compose file, are replaced too.
 */
export function hidePasswords(text: string, passwords: readonly string[]): string {
  const patterns = passwords
    // A shell and SQL each have their own way to escape a single quote.
    .flatMap((value) => [...listEncodings(value), value.replaceAll("'", String.raw`'\''`), value.replaceAll("'", "''")])
    // Try the longest first, because a shorter password may be a part of it.
    .toSorted((one, other) => other.length - one.length)
    .map(toPattern);
  const rest = redactDistinct(text);
  return patterns.length === 0
    ? rest
    : rest.replaceAll(new RegExp([...new Set(patterns)].join('|'), 'g'), '[redacted]');
}
