/** Chooses who shows the rows of a command: from its flags, the defaults of the configuration, and where it runs. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { rowReporters } from '../../reports/rows/index.ts';
import { UsageError } from '../core/errors.ts';
import { machineError } from '../core/machine-error.ts';
import { unknownName } from '../core/suggest.ts';
import { writeAtomically } from '../harness/results/whole-file.ts';
import type { RowReporterKind } from '../report/row-reporter.ts';
import type { CommandRecord } from '../report/run-summary.ts';
import { CommandRows, type ResultFile } from './command-rows.ts';
import { type Texts, defaultStore, textOf } from './flags.ts';
import type { Terminal } from './terminal.ts';
import { requireFile, requireFolder } from './writable.ts';

/** Where harness runs. */
export interface Surroundings {
  readonly variables: { readonly [name: string]: string | undefined };
  /** Whether standard output is a terminal. */
  readonly isTerminal: boolean;
  /** Prints a line as it is, so that a CI service acts on it. */
  readonly command: (line: string, stream: 'stdout' | 'stderr') => void;
}

const surroundings = (): Surroundings => ({
  variables: process.env,
  isTerminal: process.stdout.isTTY,
  command: (line, stream) => void process[stream].write(`${line}\n`),
});

/** The rows of a command. `flags`: with the defaults of the configuration. */
export function commandRows(
  command: CommandRecord['command'],
  flags: Texts,
  { print, note }: Pick<Terminal, 'print' | 'note'>,
  around: Surroundings = surroundings(),
): CommandRows {
  const json = flags['json'] === true;
  const store = textOf(flags, 'store') ?? defaultStore;
  const place = {
    print: json ? note : print,
    command: (line: string) => around.command(line, json ? 'stderr' : 'stdout'),
    variables: around.variables,
    store,
  };
  const history = textOf(flags, 'past-results');
  if (history !== undefined) requireFolder(history, '--past-results');
  const chosen = chosenReporters(textOf(flags, 'reporter'), json, around);
  return new CommandRows({
    command,
    store,
    history,
    reporters: chosen.flatMap(({ kind }) => (kind.kind === 'log' ? [kind.make(place)] : [])),
    files: chosen.flatMap((choice) => (choice.kind.kind === 'file' ? [fileOf(choice, choice.kind, store)] : [])),
    isQuiet: chosen.some(({ name, kind }) => name !== 'console' && kind.kind === 'log'),
    note,
  });
}

interface Choice {
  readonly name: string;
  readonly kind: RowReporterKind;
  /** Undefined for the default. */
  readonly file: string | undefined;
}

/** Files are written beside the log; what shows the log replaces the default. */
function chosenReporters(given: string | undefined, json: boolean, around: Surroundings): readonly Choice[] {
  const chosen = given === undefined ? [] : given.split(',').map((word) => choiceOf(word.trim()));
  const logs = chosen.filter(({ kind }) => kind.kind === 'log');
  if (logs.length > 1)
    throw new UsageError(`--reporter can show the log in one way. Keep ${logs.map(({ name }) => name).join(' or ')}.`);
  const fallback = logs.length === 0 ? defaultLog(json, around) : null;
  return [...(fallback === null ? [] : [choiceOf(fallback)]), ...chosen];
}

function choiceOf(word: string): Choice {
  const [, name = '', file] = /^([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
  const kind = Object.entries(rowReporters).find(([known]) => known === name)?.[1];
  if (kind === undefined) throw unknownName('reporter', name, Object.keys(rowReporters));
  if (file !== undefined && kind.kind === 'log')
    throw new UsageError(`The reporter ${name} writes no file: use --reporter ${name}.`);
  if (file !== undefined) requireFile(file, `--reporter ${name}=FILE`);
  return { name, kind, file };
}

function defaultLog(json: boolean, { variables, isTerminal }: Surroundings): string | null {
  if (variables['GITHUB_ACTIONS'] === 'true') return 'github';
  if (json) return null;
  const isService = !['', 'false', '0'].includes(variables['CI'] ?? '');
  return isService && !isTerminal ? 'brief' : 'console';
}

function fileOf(
  { name, file }: Choice,
  { file: usual, content }: Extract<RowReporterKind, { kind: 'file' }>,
  store: string,
): ResultFile {
  const path = file ?? join(store, usual);
  // If this command ends early, nobody should take the file of an earlier one for its result.
  rmSync(path, { force: true });
  const place = { path, alternative: `choose another file with --reporter ${name}=FILE` };
  return {
    name: `${name} file`,
    write(record) {
      try {
        writeAtomically(path, content(record, store));
      } catch (error) {
        throw machineError(error, place) ?? error;
      }
    },
  };
}
