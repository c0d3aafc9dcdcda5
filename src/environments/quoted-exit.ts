import type { NodeExit } from '../core/observed/exits.ts';
import { splitPosition } from '../core/observed/stack-trace.ts';
import { readExit } from './read-exit.ts';

/**
 * Parses an exit code and an error from a failure's description, such as one that contains `exited with code 1`. Use it
 * for failures without a structured `exit` field, such as a node that hangs while restarting. The indented lines of the
 * text are the program's output.
 */
export function readQuotedExit(text: string): NodeExit {
  const { summary, position } = splitPosition(text);
  const [, code, signal = null] =
    /exited with code (\d+)|(?:ended by |crashed with |crashed \()(SIG[A-Z]+)/.exec(summary) ?? [];
  const quoted = text.split('\n').filter((line) => /^ +\S/.test(line));
  const indent = Math.min(...quoted.map((line) => line.search(/\S/)));
  const exit = readExit(
    code === undefined ? signal : Number(code),
    quoted.map((line) => line.slice(indent)).join('\n'),
  );
  return position === null ? exit : { ...exit, position };
}
