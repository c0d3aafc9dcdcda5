/**
 * Finds the passwords of a store's definition, and masks them by value. A password that is recognized in one place, as in
 * `const password = 'sunshine'`, is then also masked where nothing reveals it, as in `bind('admin', 'sunshine')` or a log.
 */
import type { NodeSetup } from '../core/command-steps.ts';
import { isCredentialName } from '../core/hide-credentials.ts';
import { listEncodings, redactDistinct } from '../core/secrets.ts';

/** Also accepts abbreviations, such as OpenLDAP's `rootpw` and `MYSQL_PWD`, but not the shell's `PWD`. */
const namesPassword = (name: string): boolean => isCredentialName(name) || /(?:pw|Pw|PW|pwd|Pwd|_PWD)$/.test(name);

/** A string in double quotes, in single quotes, or in backticks without a placeholder. */
const literal = String.raw`"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\x60(?:(?!\$\{)[^\x60])*\x60`;

/** A literal, or an expression such as `process.env.PW`, `env['PW']` or `getenv('PW')`. */
const operand = String.raw`${literal}|[\w$]+(?:\??\.[\w$]+)*(?:\[[^\]\n]*\]|\([^()\n]*\))?`;

/** Captures a name and all its alternative values, as in `password: string = process.env.PW ?? 'sunshine'`. */
const assignment = new RegExp(
  String.raw`(?<![\w-])([\w-]+)["'\]]{0,2}(?:\??: [\w| ]{1,40}(?==))?\s*(?:[:=]|\?\?=?|\|\|=?)\s*` +
    String.raw`(?=((?:${operand})(?:\s*(?:\?\?|\|\||or\b)\s*(?:${operand})){0,9}))`,
  'g',
);

/** Captures a flag or a variable and the literal after it: `'--password', 'sunshine'` or `get('DB_PW', 'sunshine')`. */
const argumentPair = new RegExp(String.raw`["'](-[\w-]+|[A-Z\d_]+)["'],\s*(?=(${literal}))`, 'g');

/** Captures the name and the value of a line that holds one setting, such as `rootpw sunshine`. */
const settingLine = new RegExp(
  String.raw`^[ \t]*["']?([\w.-]+)["']?(?:[ \t]*[=:][ \t]*|[ \t]+)(${literal}|\S+?)[,;]?[ \t]*$`,
  'gm',
);

/** Captures the name and the value of a setting inside a line, such as `credentials=sunshine`. */
const settingWord = new RegExp(String.raw`(?<![\w-])([\w-]+)=(?=(${literal}|[^\s"',;&]+))`, 'g');

const urlPassword = /:\/\/[^\s:/@]*:([^\s/@]+)@/g;

const isLiteral = (text: string): boolean => /^(["'`])[^]*\1$/.test(text);

/** Returns the text of a literal both as it is written and without its backslashes. Any other text is unchanged. */
const unquote = (text: string): readonly string[] =>
  isLiteral(text) ? [text.slice(1, -1), text.slice(1, -1).replaceAll(/\\(.)/g, '$1')] : [text];

const listUrlPasswords = (text: string): readonly string[] =>
  Array.from(text.matchAll(urlPassword), ([, password = '']) => password);

/** Returns the passwords that source code contains, and those that it reads from the environment `variables`. */
export function findInSource(code: string, variables: NodeJS.Dict<string>): readonly string[] {
  const operands = [...code.matchAll(assignment), ...code.matchAll(argumentPair)]
    .filter(([, name = '']) => namesPassword(name))
    .flatMap(({ 2: values = '' }) => values.match(new RegExp(operand, 'g')) ?? []);
  const assignedVariables = operands.flatMap((text) => /env\w*(?:\.get)?\W+(\w+)/i.exec(text)?.[1] ?? []);
  const namedVariables = Object.keys(variables).filter((name) => namesPassword(name) && code.includes(name));
  return [
    ...operands.filter(isLiteral).flatMap(unquote),
    ...[...assignedVariables, ...namedVariables].flatMap((name) => variables[name] ?? []),
    ...listUrlPasswords(code),
  ];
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
    ...texts.flatMap((text) => [...text.matchAll(settingLine), ...text.matchAll(settingWord)].map((m) => m.slice(1))),
  ];
  // `credentials` counts only here, because in source code it is usually the option of `fetch`.
  const values = settings.flatMap(([name = '', value = '']) =>
    namesPassword(name) || name === 'credentials' ? unquote(value) : [],
  );
  // A value that starts like a path or like the next flag is not a password.
  return [...values.filter((value) => !/^(?:\/|--)/.test(value)), ...texts.flatMap(listUrlPasswords)];
}

/**
 * Whether a value can be masked wherever it occurs. That is not so for a value such as `1`, `true`, `$PW` or `password`,
 * which commands and code also use with another meaning.
 */
export const canMaskEverywhere = (value: string): boolean =>
  value.trim().length >= 4 &&
  !/^(?:true|false|null|none|pass(?:word)?|secret|token|\$[a-z_]\w*|\$[{(].*)$/i.test(value);

/** Whether a value is unlikely to be a part of an ordinary word: it has twelve characters, or six with a digit. */
const isDistinctive = (value: string): boolean => value.length >= (/\d/.test(value) ? 6 : 12);

/** A short password matches only as a whole word, or directly after a one-letter flag, as in `-psunshine`. */
const toPattern = (value: string): string =>
  isDistinctive(value)
    ? RegExp.escape(value)
    : String.raw`(?:(?<![a-zA-Z\d])|(?<=(?<![\w-])-[a-zA-Z]))${RegExp.escape(value)}(?![a-zA-Z\d])`;

/** Masks the passwords, also where they are encoded or quoted for a shell, and the long values of secret options. */
export function hidePasswords(text: string, passwords: readonly string[]): string {
  const patterns = passwords
    .flatMap((value) => [...listEncodings(value), value.replaceAll("'", String.raw`'\''`)])
    // Try the longest first, because a shorter password may be a part of it.
    .toSorted((one, other) => other.length - one.length)
    .map(toPattern);
  const rest = redactDistinct(text);
  return patterns.length === 0 ? rest : rest.replaceAll(new RegExp(patterns.join('|'), 'g'), '[redacted]');
}
