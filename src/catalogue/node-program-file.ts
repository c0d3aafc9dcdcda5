/** Finds the executable that `--bin` names, and explains why it cannot be run. */
import { accessSync, closeSync, constants, existsSync, openSync, readSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '../core/errors.ts';
import { withContainerHints } from '../environments/control-handover.ts';
import { findOnPath } from '../run/results/find-on-path.ts';
import { quote } from '../run/plan/command.ts';
import type { ProgramSystem } from '../protocol/system.ts';
import { explainForeignBinary } from './foreign-binary.ts';

/**
 * Returns the command with absolute paths, also for arguments that name files, because each node has its own working
 * directory. Throws a UsageError if the program cannot be executed.
 */
export function locateProgram(bin: string, args: readonly string[]): ProgramSystem['command'] {
  const path = existsSync(bin) ? resolve(bin) : findOnPath(bin);
  if (path === undefined) throw new UsageError(explainMissing(bin));
  if (!statSync(path).isFile())
    throw new UsageError(`${bin} is a folder. Pass the program's executable file to --bin.`);
  const problem = findProblem(bin, path);
  if (problem !== null) throw new UsageError(problem);
  return { path, args: args.map((arg) => (/[./]/.test(arg) && existsSync(arg) ? resolve(arg) : arg)) };
}

function explainMissing(bin: string): string {
  const [program = '', ...args] = bin.trim().split(/\s+/);
  if (args.length === 0 || !(existsSync(program) || findOnPath(program) !== undefined))
    return withContainerHints(`The program ${bin} does not exist. Check the path, and build the program first.`);
  const flags = args.map((arg) => ` --bin-arg${arg.startsWith('-') ? '=' : ' '}${quote(arg)}`).join('');
  return `--bin takes one file, not a command line. Write --bin ${quote(program)}${flags}.`;
}

function findProblem(bin: string, path: string): string | null {
  const start = readStart(path);
  const isText = start !== null && !start.includes('\0');
  const foreign = start === null ? null : explainForeignBinary(bin, path, start);
  if (foreign !== null) return foreign;
  if (isText && /\.(?:go|rs|c|cc|cpp|java)$/.test(path) && !start.startsWith('#!'))
    return `${bin} is a source file. Build it, and pass the executable to --bin.`;
  if (path.endsWith('.jar')) return `${bin} needs Java. Write --bin java --bin-arg=-jar --bin-arg ${quote(bin)}.`;
  if (start !== null && /^(?:\xEF\xBB\xBF|\xFF\xFE|\xFE\xFF)/.test(start))
    return `${bin} starts with a byte order mark, which hides its #! line. Save it as UTF-8 without one.`;
  const problem = isText ? findShebangProblem(bin, start.split('\n', 1)[0] ?? '') : null;
  if (problem !== null) return problem;
  try {
    accessSync(path, constants.X_OK);
    return null;
  } catch {
    return `${bin} is not executable. Run: chmod +x ${quote(bin)}`;
  }
}

function findShebangProblem(bin: string, line: string): string | null {
  if (!line.startsWith('#!'))
    return `${bin} does not say which interpreter runs it. Add a first line such as #!/usr/bin/env python3.`;
  if (line.endsWith('\r'))
    return `${bin} has Windows line endings, which break its #! line. Save it with LF line endings.`;
  const [interpreter = '', name = ''] = line.slice(2).trim().split(/\s+/);
  const isLookedUp = interpreter.endsWith('/env') && /^\w[\w.-]*$/.test(name);
  if (existsSync(interpreter) && !(isLookedUp && findOnPath(name) === undefined)) return null;
  return withContainerHints(
    `${bin} needs ${isLookedUp ? name : interpreter}, which is not installed. Install it, or change the file's #! line.`,
  );
}

/** Returns the first bytes of a file, or null if it may not be read. */
function readStart(path: string): string | null {
  try {
    const file = openSync(path, 'r');
    const buffer = Buffer.alloc(256);
    const length = readSync(file, buffer);
    closeSync(file);
    return buffer.toString('latin1', 0, length);
  } catch {
    return null;
  }
}
