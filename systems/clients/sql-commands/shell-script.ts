/** Writes a shell script that repeats a failure with the engine's own shell. */
import type { CommandFailure, CommandStep } from '../../../src/core/command-steps.ts';
import { type SqlCommand, listStatements } from './command.ts';
import type { SqlDialect } from './dialect.ts';

type Fault = Extract<CommandStep, { readonly type: 'inject' | 'heal' }>;

const embeddedFunctions = `# Set CLIENT to the engine's shell. Each block opens the database, and then closes it or is killed.
file=$(mktemp -d)/db
run() { $CLIENT "$file"; }
run_and_kill() { { cat; sleep 4; } | timeout -s KILL 3 $CLIENT "$file"; }`;

type Server = NonNullable<SqlDialect['shell']['server']>;

/** Lists the words and the quoted names in the statements, as SQL strings. */
function listNames({ steps }: CommandFailure<SqlCommand>): string {
  const text = steps.flatMap((step) => (step.type === 'command' ? listStatements(step.command) : [])).join('\n');
  const names = [
    ...(text.match(/[\p{L}_][\p{L}\d_]*/gu) ?? []),
    ...(text.match(/(?<=["`'])[\p{L}\d_ .-]{1,64}(?=["`'])/gu) ?? []),
  ];
  return [...new Set(['', ...names].map((name) => `'${name.toLowerCase()}'`))].join(', ');
}

/** The statements may drop tables, so they run in a new database, and only if they name nothing that lies outside it. */
const formatServerFunctions = (failure: CommandFailure<SqlCommand>, server: Server): string =>
  `# Set CLIENT to a command that connects to the primary. The script creates a database of its own, and leaves it there. It
# asks you to inject each fault.
database=harness_bug_$(date +%s)_$$
query() { printf '%s\\n' "$1" | $CLIENT ${server.strictFlags}; }
shared=$(query "SELECT name FROM (${server.sharedNames}) AS names WHERE lower(name) IN (${listNames(failure)});") || exit 2
if [ -n "$shared" ]; then echo "The statements could change what this server has under these names:" $shared >&2; exit 2; fi
query "CREATE DATABASE $database;" || exit 2
use='${server.use} '$database
run() { query "$use" >/dev/null || exit 2; { printf '%s\\n' "$use"; cat; } | $CLIENT ${server.lenientFlags}; }
ask() { printf '%s, and press Enter. ' "$1"; read -r _; }`;

const refusal = `echo 'This script cannot create a database of its own, and its statements may destroy data. Run them by hand.' >&2
exit 2`;

const actions: Readonly<Record<string, string>> = { stop: 'Stop', kill: 'Kill', power: 'Cut the power of' };

function describeFault({ type, nemesis, variant, nodes }: Fault): string {
  const action = actions[nemesis];
  const names = nodes.join(' ');
  if (action !== undefined) return type === 'inject' ? `${action} ${names}` : `Start ${names}`;
  return `${type === 'inject' ? 'Inject' : 'Heal'} the fault ${nemesis}:${variant} on ${names}`;
}

function terminate(sql: string, { lexicon }: SqlDialect): string {
  if (sql.endsWith('\n\\.')) return sql;
  return lexicon.family === 'mysql' && sql.includes(';') ? `DELIMITER $$$\n${sql}$$$\nDELIMITER ;` : `${sql};`;
}

/** Returns the statements that stand for a dump. They read the object that differed, or else every table and view. */
function listReads({ object, steps }: CommandFailure<SqlCommand>, { shell }: SqlDialect): readonly string[] {
  if (object !== undefined) return [`SELECT count(*) FROM ${object};`, `SELECT * FROM ${object} LIMIT 40;`];
  const names = steps
    .flatMap((step) => (step.type === 'command' ? step.command.statements : []))
    .flatMap((sql) => /^CREATE [a-z ]*?(?:TABLE|VIEW) (?:IF NOT EXISTS )?((?:"[^"]*"|[^\s("])+)/i.exec(sql)?.[1] ?? []);
  const reads = [...new Set(names)].map((name) => `SELECT * FROM ${name} LIMIT 40;`);
  return [...reads, ...(shell.check === undefined ? [] : [`${shell.check};`])];
}

const hasInvisible = (text: string): boolean => /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(text);

/** Writes each byte as an escape of `printf %b`. */
const toOctal = (text: string): string =>
  Array.from(Buffer.from(text), (byte) => `\\0${byte.toString(8).padStart(3, '0')}`).join('');

/**
 * Returns a here-document whose end mark does not occur in the statements. Invisible characters are escaped, because they
 * could control the reader's terminal, and because a report would not keep them as they are.
 */
function formatBlock(name: string, lines: readonly string[]): string {
  const plain = lines.join('\n');
  const isEscaped = plain.split('\n').some(hasInvisible);
  const text = isEscaped
    ? plain.replaceAll(/[^\n -[\]-~]/gu, (one) => (one === '\\' || hasInvisible(one) ? toOctal(one) : one))
    : plain;
  const longest = Math.max(0, ...(text.match(/^SQL_*$/gm) ?? []).map(({ length }) => length));
  const mark = 'SQL'.padEnd(longest + 1, '_');
  const start = isEscaped ? `{ printf '%b\\n' "$(cat)" | ${name} || [ $? != 2 ] || exit 2; }` : name;
  return `${start} <<'${mark}'\n${text}\n${mark}`;
}

export function writeScript(failure: CommandFailure<SqlCommand>, dialect: SqlDialect): string {
  const { command, isEmbedded = false, server } = dialect.shell;
  const functions = isEmbedded ? embeddedFunctions : server ? formatServerFunctions(failure, server) : refusal;
  const script = ['#!/bin/sh', `CLIENT=\${CLIENT:-${command}}`, functions, ''];
  let lines: string[] = [];
  const endBlock = (name: string): void => {
    if (lines.length > 0) script.push(formatBlock(name, lines));
    lines = [];
  };
  for (const step of failure.steps)
    if (step.type === 'command') lines.push(...listStatements(step.command).map((sql) => terminate(sql, dialect)));
    else if (step.type === 'dump') lines.push(...listReads(failure, dialect));
    else if (!isEmbedded) {
      endBlock('run');
      script.push(`ask '${describeFault(step).replaceAll("'", '')}'`);
    } else if (!Object.hasOwn(actions, step.nemesis))
      lines.push(`-- The script cannot do this: ${describeFault(step)}.`);
    else if (step.type === 'inject') endBlock(step.nemesis === 'stop' ? 'run' : 'run_and_kill');
  endBlock('run');
  return script.join('\n');
}
