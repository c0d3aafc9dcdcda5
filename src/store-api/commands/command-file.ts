/** Reads a user's own commands from a file or a folder. The definition's hook `parse` knows their syntax. */
import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { formatCommand, kindOfCommand, listPartsOf } from '../../core/command-syntax.ts';
import { decodeText } from '../../core/decode-text.ts';
import { UsageError, isUsageError, messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { Json } from '../../core/json.ts';
import { redactDistinct, redactValue } from '../../core/secrets.ts';
import { type CommandFile, type Reset, isFileCommand } from '../../core/store-commands.ts';
import type { CommandHooks } from './command-fields.ts';
import { compareNames } from './migrations/file-order.ts';
import { isUndoFile, migrationTools } from './migrations/tools.ts';

type Parser = Pick<CommandHooks<unknown, unknown>, 'parse' | 'fileSuffix'>;

/** The history records every command, and each run of a search reads them again. */
const maxBytes = 16 * 2 ** 20;

/** Returns a function that reads each path only once. */
export function createFileReader(parser: Parser): (path: string) => CommandFile {
  const files = new Map<string, CommandFile>();
  return (path) => {
    try {
      return files.get(path) ?? files.set(path, readCommands(parser, path)).get(path)!;
    } catch (cause) {
      throw isUsageError(cause) ? cause : unreadable(path, cause);
    }
  };
}

function readCommands(parser: Parser, path: string): CommandFile {
  if (parser.parse === undefined)
    throw new UsageError('This store cannot read commands from a file. Add commands.parse to its definition.');
  const { files, isFolder, ...listing } = listFiles(path, parser.fileSuffix ?? '');
  if (files.reduce((sum, file) => sum + statSync(file.path).size, 0) > maxBytes)
    throw new UsageError(`${path} has more than 16 MiB of commands. Leave out some of the data.`);
  const commands: CommandFile['commands'][number][] = [];
  const skipped = [...listing.skipped];
  // Counts the commands per `file:line`, so that each gets a unique label. A line may have several commands, and a
  // migration tool may run a file several times.
  const counts = new Map<string, number>();
  const resets: Reset[] = [];
  let firstEscape: string | undefined;
  for (const file of files) {
    for (const { line, ...entry } of parser.parse(readText(file.path))) {
      if ('problem' in entry) throw new UsageError(`${file.path}, line ${line}: ${entry.problem}.`);
      if ('skipped' in entry) {
        skipped.push(`${entry.skipped} (${file.name}:${line})`);
        continue;
      }
      if (entry.resets !== undefined && !isFolder) continue;
      const position = `${file.name}:${line}`;
      const count = counts.set(position, (counts.get(position) ?? 0) + 1).get(position);
      const fileLine = count === 1 ? position : `${position} #${count}`;
      const { command, escape, resets: setting, ...effects } = entry;
      if (setting !== undefined) resets.push({ setting, file: file.name, fileLine });
      if (escape !== undefined) firstEscape ??= `${file.path}, line ${line}: ${escape}`;
      // Secrets are redacted before sending, because the history records exactly what is sent. The store therefore never
      // sees them either.
      commands.push({ value: { fileLine, command: redactValue(command, redactDistinct) }, ...effects });
    }
  }
  if (commands.length === 0) throw new UsageError(`${path} has no command that could be sent.`);
  return { commands, skipped, resets, escape: firstEscape };
}

interface Listing {
  /** The files to send, in order. */
  readonly files: readonly { readonly path: string; readonly name: string }[];
  /** Descriptions of the files that are not sent, such as `2 down migrations (1.down.sql and others)`. */
  readonly skipped: readonly string[];
  readonly isFolder: boolean;
}

const countFiles = ([first, ...others]: readonly string[], noun: string, clause: string): readonly string[] =>
  first === undefined
    ? []
    : [`${pluralize(others.length + 1, noun)}${clause} (${first}${others.length > 0 ? ' and others' : ''})`];

/** Lists a folder and its subfolders in the order of its migration tool, or else in the order of their names. */
function listFiles(path: string, suffix: string): Listing {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined)
    throw new UsageError(`${path} does not exist. Give a file or a folder with --set file=PATH.`);
  if (stats.isFile()) return { files: [{ path, name: basename(path) }], skipped: [], isFolder: false };
  if (!stats.isDirectory())
    throw new UsageError(`${path} is neither a file nor a folder. Save the commands in a file.`);
  const all = readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.toLowerCase().endsWith(suffix) && !/(?:^|\/)\./.test(name))
    .filter((name) => statSync(join(path, name)).isFile())
    .toSorted(compareNames);
  if (all.length === 0) throw new UsageError(`${path} has no ${suffix === '' ? '' : `${suffix} `}file.`);
  const names = all.filter((name) => !isUndoFile(name, all));
  const read = (name: string): string | undefined =>
    existsSync(join(path, name)) ? readText(join(path, name)) : undefined;
  const { tool, order = names } =
    migrationTools.map((one) => ({ tool: one, order: one.arrange?.({ names, read }) })).find((one) => one.order) ?? {};
  const sent = new Set(order);
  const forward = new Set(names);
  const skipped = [
    ...countFiles(
      all.filter((name) => !forward.has(name)),
      'down migration',
      '',
    ),
    ...countFiles(
      names.filter((name) => !sent.has(name)),
      'file',
      ` that ${tool?.name} does not run on a new database`,
    ),
  ];
  return { files: order.map((name) => ({ path: join(path, name), name })), skipped, isFolder: true };
}

/** Reads a text file, and converts its line endings to `\n`. */
function readText(path: string): string {
  try {
    const text = decodeText(readFileSync(path));
    return `${text.replaceAll(/\r+\n?/g, (ends) => '\n'.repeat(ends.endsWith('\n') ? 1 : ends.length))}\n`;
  } catch (cause) {
    throw unreadable(path, cause);
  }
}

const unreadable = (path: string, cause: unknown): UsageError =>
  new UsageError(`The commands in ${path} cannot be read: ${messageOf(cause)}.`, { cause });

const unwrap = (value: Json): Json => (isFileCommand(value) ? value.command : value);

/**
 * Returns hooks that also take a `FileCommand`, so that a definition sees only its own form of a command. Nothing is
 * assumed about what a user's command leaves unchanged.
 */
export function withFileCommands<C, Address>(hooks: CommandHooks<C, Address>): CommandHooks<C, Address> {
  if (hooks.parse === undefined) return hooks;
  return {
    ...hooks,
    run: (client, value, address) => hooks.run(client, unwrap(value), address),
    inspect: async (client, value) => (isFileCommand(value) ? undefined : await hooks.inspect?.(client, value)),
    isNeutral: (value) => !isFileCommand(value) && hooks.isNeutral?.(value) === true,
    ...(hooks.isAtomic && { isAtomic: (value) => !isFileCommand(value) && hooks.isAtomic?.(value) === true }),
    kindOf: (value) => kindOfCommand(hooks, unwrap(value)),
    format: (value) => `${isFileCommand(value) ? `${value.fileLine}: ` : ''}${formatCommand(hooks, unwrap(value))}`,
    parts: (value) => listPartsOf(hooks, unwrap(value)).slice(1),
    simplify: (value) =>
      (hooks.simplify?.(unwrap(value)) ?? []).map((command) =>
        isFileCommand(value) ? { ...value, command } : command,
      ),
    ...(hooks.script && {
      script(failure) {
        const steps = failure.steps.map((step) =>
          'command' in step ? { ...step, command: unwrap(step.command) } : step,
        );
        return hooks.script?.({ ...failure, steps }) ?? '';
      },
    }),
  };
}
