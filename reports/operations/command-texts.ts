/** Formats the operations of the workload `commands` for the page's history. */
import { type Operation, printable } from 'knossos-ts';
import { pluralize } from '../../src/core/format.ts';
import { type QuietPoint, findReply, readDump, runCommand } from '../../src/core/store-commands.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { clip } from '../wording.ts';

/** The length at which a command or an error is truncated on the page. `history.jsonl` has the whole command. */
export const maxCommandText = 10_000;

/** Returns the display text of a command or of a dump, and undefined for any other operation. */
export function formatCommandOperation(operation: Operation, texts: RunReport['commandTexts']): string | undefined {
  const { f, id, type, output } = operation;
  if (texts === undefined) return undefined;
  if (f === readDump) return type === 'ok' ? printable(`${f} ${summarize(output as unknown as QuietPoint)}`) : f;
  if (f !== runCommand) return undefined;
  const reply = findReply(operation);
  const command = clip((texts[id] ?? '').replaceAll(/\s*\n\s*/g, ' '), maxCommandText);
  return printable(reply === undefined ? command : `${command} → ${reply}`);
}

function summarize({ digests, differences, changes, further = [], absent, verified = {} }: QuietPoint): string {
  const objects = new Set([...differences, ...changes, ...further].map(({ object }) => object));
  const problems = [
    ...(objects.size === 0 ? [] : [`${changes.length > 0 ? 'changed' : 'differing'}: ${[...objects].join(', ')}`]),
    ...absent.map(({ node, error }) => `no dump from ${node}: ${error}`),
    ...Object.entries(verified).flatMap(([node, text]) => (text === null ? [] : `check failed on ${node}: ${text}`)),
  ];
  return clip([`of ${pluralize(Object.keys(digests).length, 'object')}`, ...problems].join('; '), maxCommandText);
}
