/** Chooses the reporters for a command's rows, based on the flags, the configuration and the CI environment. */
import { join } from 'node:path';
import { rowReporters } from '../../../reports/index.ts';
import { type RunOptions, type StoreOption, defaultResultsFolder } from '../../campaigns/options.ts';
import { requireFile, requireFolder } from '../../campaigns/writable.ts';
import { UsageError } from '../../core/errors.ts';
import { machineError } from '../../core/machine-error.ts';
import { unknownName } from '../../core/suggest.ts';
import type { RowReporterKind } from '../../report/row-reporter.ts';
import type { CommandRecord } from '../../report/run-summary.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import type { JsonOptions, OutputOptions } from '../options/output-options.ts';
import type { Terminal } from '../terminal.ts';
import { type ResultFile, CommandRows } from './command-rows.ts';

/** The properties of the process that determine the default reporter. */
export interface Host {
  readonly variables: { readonly [name: string]: string | undefined };
  /** Whether standard output is a terminal. */
  readonly isTerminal: boolean;
  /** Prints a line without escaping, so that the CI service interprets it as a command. */
  readonly command: (line: string, stream: 'stdout' | 'stderr') => void;
}

const currentHost = (): Host => ({
  variables: process.env,
  isTerminal: process.stdout.isTTY,
  command: (line, stream) => void process[stream].write(`${line}\n`),
});

/** Creates the row collector for a command. The options must include the defaults from the configuration. */
export function createCommandRows(
  command: CommandRecord['command'],
  {
    json = false,
    jsonFile,
    store = defaultResultsFolder,
    pastResults: history,
    reporter = [],
    failures,
  }: OutputOptions & JsonOptions & StoreOption & Pick<RunOptions, 'failures'>,
  { print, note }: Pick<Terminal, 'print' | 'note'>,
  host: Host = currentHost(),
): CommandRows {
  const output = {
    print: json ? note : print,
    command: (line: string) => host.command(line, json ? 'stderr' : 'stdout'),
    variables: host.variables,
    store,
  };
  if (history !== undefined) requireFolder(history, '--past-results');
  const chosen = [
    ...chooseReporters(reporter, json, host),
    ...(jsonFile === undefined ? [] : [parseReporter(`json=${jsonFile}`)]),
  ];
  return new CommandRows({
    command,
    store,
    history,
    failures,
    reporters: chosen.flatMap(({ kind }) => (kind.kind === 'log' ? [kind.make(output)] : [])),
    files: chosen.flatMap((choice) =>
      choice.kind.kind === 'file' ? [prepareResultFile(choice, choice.kind, store)] : [],
    ),
    isQuiet: chosen.some(({ name, kind }) => name !== 'console' && kind.kind === 'log'),
    note,
  });
}

interface Choice {
  readonly name: string;
  readonly kind: RowReporterKind;
  /** The output file, or undefined for the reporter's default. */
  readonly file: string | undefined;
}

/**
 * Parses `--reporter`. A reporter that writes a file is added to the default log reporter. A reporter that writes to
 * the log replaces the default.
 */
function chooseReporters(names: readonly string[], json: boolean, host: Host): readonly Choice[] {
  const chosen = names.map(parseReporter);
  const logs = chosen.filter(({ kind }) => kind.kind === 'log');
  if (logs.length > 1)
    throw new UsageError(`--reporter takes only one log format. Keep ${logs.map(({ name }) => name).join(' or ')}.`);
  const fallback = logs.length === 0 ? defaultLog(json, host) : null;
  return [...(fallback === null ? [] : [parseReporter(fallback)]), ...chosen];
}

function parseReporter(word: string): Choice {
  const [, name = '', file] = /^([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
  const kind = Object.entries(rowReporters).find(([known]) => known === name)?.[1];
  if (kind === undefined)
    throw unknownName(
      'reporter',
      name,
      Object.keys(rowReporters).filter((known) => known !== 'json'),
    );
  if (file !== undefined && kind.kind === 'log')
    throw new UsageError(`The reporter ${name} does not write a file. Use --reporter ${name}.`);
  if (file !== undefined) requireFile(file, fileFlag(name));
  return { name, kind, file };
}

/** `--reporter json` is an alias of `--json=FILE`. */
const fileFlag = (name: string): string => (name === 'json' ? '--json=FILE' : `--reporter ${name}=FILE`);

function defaultLog(json: boolean, { variables, isTerminal }: Host): string | null {
  if (variables['GITHUB_ACTIONS'] === 'true') return 'github';
  if (json) return null;
  const isCi = !['', 'false', '0'].includes(variables['CI'] ?? '');
  return isCi && !isTerminal ? 'brief' : 'console';
}

function prepareResultFile(
  { name, file }: Choice,
  { file: defaultFile, content }: Extract<RowReporterKind, { kind: 'file' }>,
  store: string,
): ResultFile & { readonly path: string } {
  if (file === undefined) requireFolder(store, '--store');
  const path = file ?? join(store, defaultFile);
  const destination = { path, alternative: `choose another file with ${fileFlag(name)}` };
  return {
    name: `${name} file`,
    path,
    write(record, details) {
      try {
        writeAtomically(path, content({ ...record, ...details }, store));
      } catch (error) {
        throw machineError(error, destination) ?? error;
      }
    },
  };
}
