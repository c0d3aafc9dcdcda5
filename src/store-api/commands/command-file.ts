/** Reads a user's own commands from a file or a folder. The definition's hook `parse` knows their syntax. */
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { formatCommand, kindOfCommand, listPartsOf } from '../../core/command-syntax.ts';
import { UsageError, isUsageError, messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { Json } from '../../core/json.ts';
import { type CommandFile, isFileCommand } from '../../core/store-commands.ts';
import type { CommandHooks } from './command-fields.ts';

type Parser = Pick<CommandHooks<unknown, unknown>, 'parse' | 'fileSuffix'>;

/** The history records every command, and each run of a search reads them again. */
const maxBytes = 16 * 2 ** 20;

/** The names that migration tools give to the files that undo a migration. The last form is Flyway's. */
const undoFile = /(?:^|[._-])(?:down|undo|rollback)\.\w+$|^U\d[\d._]*__/i;

/** Returns a function that reads each path only once. */
export function createFileReader(parser: Parser): (path: string) => CommandFile {
  const files = new Map<string, CommandFile>();
  return (path) => {
    try {
      return files.get(path) ?? files.set(path, readCommands(parser, path)).get(path)!;
    } catch (cause) {
      if (isUsageError(cause)) throw cause;
      throw new UsageError(`The commands in ${path} cannot be read: ${messageOf(cause)}.`, { cause });
    }
  };
}

function readCommands(parser: Parser, path: string): CommandFile {
  if (parser.parse === undefined)
    throw new UsageError('This store cannot read commands from a file. Add commands.parse to its definition.');
  const { files, undoing } = listFiles(path, parser.fileSuffix ?? '');
  if (files.reduce((sum, file) => sum + statSync(file.path).size, 0) > maxBytes)
    throw new UsageError(`${path} has more than 16 MiB of commands. Leave out some of the data.`);
  const commands: CommandFile['commands'][number][] = [];
  const skipped = undoing === 0 ? [] : [pluralize(undoing, 'down migration')];
  for (const file of files) {
    const commandsByLine = new Map<number, number>();
    for (const { line, ...entry } of parser.parse(readText(file.path))) {
      if ('problem' in entry) throw new UsageError(`${file.path}, line ${line}: ${entry.problem}.`);
      if ('skipped' in entry) {
        skipped.push(`${entry.skipped} (${file.name}:${line})`);
        continue;
      }
      const count = commandsByLine.set(line, (commandsByLine.get(line) ?? 0) + 1).get(line);
      const fileLine = `${file.name}:${line}${count === 1 ? '' : ` #${count}`}`;
      const { command, ...session } = entry;
      commands.push({ value: { fileLine, command }, ...session });
    }
  }
  if (commands.length === 0) throw new UsageError(`${path} has no command that could be sent.`);
  return { commands, skipped };
}

/** Lists a folder and its subfolders in the order of their names, in which 2 comes before 10. */
function listFiles(path: string, suffix: string) {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined)
    throw new UsageError(`${path} does not exist. Give a file or a folder with --set file=PATH.`);
  if (stats.isFile()) return { files: [{ path, name: basename(path) }], undoing: 0 };
  if (!stats.isDirectory())
    throw new UsageError(`${path} is neither a file nor a folder. Save the commands in a file.`);
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.toLowerCase().endsWith(suffix) && !/(?:^|\/)\./.test(name))
    .filter((name) => statSync(join(path, name)).isFile())
    .toSorted(new Intl.Collator('en', { numeric: true }).compare);
  if (names.length === 0) throw new UsageError(`${path} has no ${suffix === '' ? '' : `${suffix} `}file.`);
  const files = names
    .filter((name) => !undoFile.test(basename(name)))
    .map((name) => ({ path: join(path, name), name }));
  return { files, undoing: names.length - files.length };
}

/** Reads UTF-8 or UTF-16, with any line ends. Commands start with ASCII, so a zero byte reveals UTF-16 without a mark. */
function readText(path: string): string {
  const bytes = readFileSync(path);
  const [first, second] = bytes;
  const encoding = first === 0xfe || first === 0 ? 'utf-16be' : first === 0xff || second === 0 ? 'utf-16le' : 'utf-8';
  const decode = (fatal: boolean): string =>
    new TextDecoder(encoding, { fatal })
      .decode(bytes)
      .replaceAll(/\r+\n?/g, (ends) => '\n'.repeat(ends.endsWith('\n') ? 1 : ends.length));
  const fail = (text: string, mark: string): never => {
    const line = text.slice(0, text.indexOf(mark)).split('\n').length;
    throw new UsageError(`${path}, line ${line}: this is not text in UTF-8 or UTF-16. Save the commands as UTF-8.`);
  };
  let text: string;
  try {
    text = decode(true);
  } catch {
    return fail(decode(false), '\uFFFD');
  }
  return text.includes('\0') ? fail(text, '\0') : `${text}\n`;
}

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
