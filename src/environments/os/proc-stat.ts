import { readFileSync } from 'node:fs';
import { ignoreErrors } from '../../core/errors.ts';

/**
 * Returns the fields of `/proc/NAME/stat` from the third one on, as in proc(5), or null if there is no such file. The
 * second field, the command name, may contain any character, so fields are counted from its closing parenthesis.
 */
export function readProcStat(name: string): readonly string[] | null {
  const text = ignoreErrors(() => readFileSync(`/proc/${name}/stat`, 'utf8'));
  return text?.slice(text.lastIndexOf(')') + 2).split(' ') ?? null;
}
