/** Writes a shell script that repeats a failure with the engine's own shell. */
import type { CommandFailure, CommandStep } from '../../../src/core/store-commands.ts';
import { type SqlCommand, listStatements } from './command.ts';
import type { SqlDialect } from './dialect.ts';

type Fault = Extract<CommandStep, { readonly type: 'inject' | 'heal' }>;

const embeddedFunctions = `# Set CLIENT to the engine's shell. Each block opens the database, and then closes it or is killed.
file=$(mktemp -d)/db
run() { $CLIENT "$file"; }
run_and_kill() { { cat; sleep 4; } | timeout -s KILL 3 $CLIENT "$file"; }`;

const serverFunctions = `# Set CLIENT to a command that connects to an empty database on the primary. The script asks you to inject each fault.
run() { $CLIENT; }
ask() { printf '%s, and press Enter. ' "$1"; read -r _; }`;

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

/** Returns a here-document whose end mark does not occur in the statements. */
function formatBlock(command: string, lines: readonly string[]): string {
  const text = lines.join('\n');
  const longest = Math.max(0, ...(text.match(/^SQL_*$/gm) ?? []).map(({ length }) => length));
  const mark = 'SQL'.padEnd(longest + 1, '_');
  return `${command} <<'${mark}'\n${text}\n${mark}`;
}

export function writeScript(failure: CommandFailure<SqlCommand>, dialect: SqlDialect): string {
  const { command, isEmbedded = false } = dialect.shell;
  const script = ['#!/bin/sh', `CLIENT=\${CLIENT:-${command}}`, isEmbedded ? embeddedFunctions : serverFunctions, ''];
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
