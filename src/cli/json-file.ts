/** Implements `--json=FILE` for the commands that keep no record of their own. */
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { requireFile } from '../campaigns/writable.ts';
import { UsageError, ignoreErrors } from '../core/errors.ts';
import { type Json, isObject } from '../core/json.ts';
import type { FlagValues } from '../frontend/options/flag.ts';
import type { Terminal } from '../frontend/terminal.ts';
import { toUserError } from '../frontend/user-error.ts';
import { writeAtomically } from '../run/results/atomic-write.ts';
import type { Command } from './commands.ts';

function isSameFile(one: string, other: string): boolean {
  const [first, second] = [one, other].map((path) => ignoreErrors(() => statSync(path)));
  return first?.ino !== undefined && first.ino === second?.ino && first.dev === second.dev;
}

/** Whether the file has the verdict of a check or a run. A history has none of these fields. */
function holdsVerdict(file: string): boolean {
  const saved = ignoreErrors(() => JSON.parse(readFileSync(file, 'utf8')) as Json) ?? null;
  return isObject(saved) && ['verdict', 'verdicts', 'outcome'].some((field) => field in saved);
}

/** Runs the command as with `--json`, and writes its standard output to `file`. With both flags, it is also printed. */
export async function runToJsonFile(
  run: Command['run'],
  flags: FlagValues,
  file: string,
  terminal: Terminal,
): Promise<number> {
  requireFile(file, '--json=FILE');
  if (typeof flags['path'] === 'string' && isSameFile(file, flags['path']))
    throw new UsageError(`--json=FILE would overwrite ${file}, which this command reads. Choose another file.`);
  if (existsSync(file) && ['test.json', 'history.jsonl'].every((name) => existsSync(join(dirname(file), name))))
    throw new UsageError(`--json=FILE would overwrite ${file}, which is in the folder of a run. Choose another file.`);
  const texts: string[] = [];
  const print = (text: string): void => void texts.push(text);
  const jsonFlags = { ...flags, json: true, 'json-file': undefined };
  const exitCode = await run(jsonFlags, { ...terminal, print }, terminal.note).catch((error: unknown) => {
    // A command that has failed must not leave the result of an earlier one behind. After a usage error, however, the
    // file may be an input that the user named by mistake, so it is removed only if it looks like such a result.
    if (!(toUserError(error) instanceof UsageError) || holdsVerdict(file)) rmSync(file, { force: true });
    throw error;
  });
  if (texts.length === 0) return exitCode;
  writeAtomically(file, `${texts.join('\n')}\n`);
  if (flags['json'] === true) terminal.print(texts.join('\n'));
  terminal.note(`Wrote ${file}.`);
  return exitCode;
}
