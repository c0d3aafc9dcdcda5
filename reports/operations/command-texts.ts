/** Formats the operations of the workloads `commands` and `races` for the page's history. */
import { type Operation, printable } from 'knossos-ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import { type RaceCommand, type RaceOutput, isRaceCommand, listOwners } from '../../src/core/race.ts';
import { ruleOnRace } from '../../src/core/races/explain.ts';
import { nameSession } from '../../src/core/races/race-syntax.ts';
import { formatObject, formatReply } from '../../src/core/races/result-text.ts';
import {
  type QuietPoint,
  describeCommands,
  findReply,
  nameFunction,
  readDump,
  runCommand,
} from '../../src/core/store-commands.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { clip } from '../wording.ts';

/** The length at which a command or an error is truncated on the page. `history.jsonl` has the whole command. */
export const maxCommandText = 10_000;

/** Returns the display text of a command or of a dump, and undefined for any other operation. */
export function formatCommandOperation(operation: Operation, texts: RunReport['commandTexts']): string | undefined {
  const { f, id, type, input, output } = operation;
  if (texts === undefined) return undefined;
  const name = nameFunction(f);
  if (f === describeCommands) return `${name} of the commands`;
  if (f === readDump) return type === 'ok' ? printable(`${name} ${summarize(output as unknown as QuietPoint)}`) : name;
  if (f !== runCommand) return undefined;
  const reply = findReply(operation);
  const command = clip((texts[id] ?? '').replaceAll(/\s*\n\s*/g, ' '), maxCommandText);
  if (isRaceCommand(input)) return printable(`${stageLabels[input.stage]}: ${command}${describeResult(operation)}`);
  return printable(reply === undefined ? command : `${command} → ${reply}`);
}

const stageLabels: { readonly [stage in RaceCommand['stage']]: string } = {
  search: 'new race',
  shrink: 'shrinking',
  confirm: 'confirming',
  orders: 'serial orders',
  fault: 'during a fault',
};

/** Returns a race with its results, or undefined for any other operation, and for a race that was not answered. */
function readRace({ f, type, input, output }: Operation) {
  const record = f === runCommand && type === 'ok' ? (output as Partial<RaceOutput> | null)?.record : undefined;
  return record !== undefined && isRaceCommand(input)
    ? { race: input.race, record, ...ruleOnRace(input.race, record) }
    : undefined;
}

/** Gives the replies and the data of a race's most frequent result, preferring one that no serial order gives. */
function describeResult(operation: Operation): string {
  const ruled = readRace(operation);
  const result = ruled?.unexplained[0] ?? ruled?.record.results.toSorted((one, other) => other.count - one.count)[0];
  if (ruled === undefined || result === undefined) return '';
  const owners = listOwners(ruled.race);
  const replies = result.replies.map((reply, index) => `${nameSession(owners[index] ?? 0)}: ${formatReply(reply)}`);
  const data = Object.entries(result.data ?? {}).map(([object, facets]) => `${object}: ${formatObject(facets)}`);
  const parts = [
    replies.join(' | '),
    ...(data.length === 0 ? [] : [`data afterward: ${data.join('; ')}`]),
    ...(ruled.isDiscarded ? ['discarded'] : []),
  ];
  return ` → ${clip(parts.join(' · '), maxCommandText)}`;
}

/**
 * Says how often a race had a result that no serial order gives. Undefined if it had none, and for other operations.
 */
export function describeUnexplained(operation: Operation): string | undefined {
  const ruled = readRace(operation);
  if (ruled === undefined || ruled.hits === 0) return undefined;
  return `in ${formatCount(ruled.hits)} of ${pluralize(ruled.record.runs, 'run')}`;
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
