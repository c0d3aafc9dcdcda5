/** The entry point of the command line. */
import { describeVersion } from '../campaigns/installation.ts';
import { UnsupportedError, UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import { configureImages } from '../environments/unpacked-images/image-provider.ts';
import type { WholeProgram } from './check-file.ts';
import { ContainerNeeded } from '../frontend/container-needed.ts';
import { loadChoices, noChoices, readOptions } from '../frontend/options/flag.ts';
import { reportWaits } from '../frontend/silence.ts';
import { type Terminal, createTerminal } from '../frontend/terminal.ts';
import { terminalWidth } from './columns.ts';
import { findCommand, firstWords, joinKind, listKinds } from './commands.ts';
import { reportErrors, reportUncaughtErrors } from './exit-codes.ts';
import { readString } from './flag-values.ts';
import { beforeSeparator, parseFlags } from './parse.ts';

const terminal = createTerminal(process.stdout, process.stderr);

/** Resolves to the exit code. */
export const main = (argv: readonly string[], screen: Terminal = terminal): Promise<number> =>
  reportErrors(argv, screen, (own) => dispatch(argv, own));

/** Makes uncaught errors exit with code 255. */
export const guardProcess = (argv: readonly string[], screen: Terminal = terminal): void =>
  reportUncaughtErrors(argv, screen);

/** `bin/harness` passes these functions to `check-file.ts`. */
export const wholeProgram: WholeProgram = {
  loadCatalogue: () => import('../catalogue/built-in.ts'),
  checkLog: (argv, [path, options], log) =>
    reportErrors(argv, terminal, async (own) => {
      const { checkMaelstrom } = await import('../frontend/check/check-maelstrom.ts');
      return (await checkMaelstrom(path, 'log', options, own, log)).exitCode;
    }),
};

/** Prints the help or the version if the arguments ask for it, and otherwise runs the command. */
async function dispatch(argv: readonly string[], screen: Terminal): Promise<number> {
  const typed = argv[0] === 'help' ? [...argv.slice(1), '--help'] : argv;
  const index = typed.findIndex((word) => !word.startsWith('-'));
  const words = joinKind(typed, index);
  const name = words[index];
  const found = findCommand(name);
  const args = words.filter((_, other) => other !== index);
  const ownArgs = beforeSeparator(args);
  const showsAll = ownArgs.includes('--help-all');
  if (showsAll || ownArgs.includes('--help') || ownArgs.includes('-h') || args.join(' ') === 'help') {
    const { formatCommandHelp, formatKindsHelp, formatProgramHelp } = await import('./help.ts');
    const width = terminalWidth();
    screen.print(
      found === undefined
        ? (formatKindsHelp(name, width) ?? formatProgramHelp(width))
        : await formatCommandHelp(...found, { width, choices: await loadChoices(), showsAll }),
    );
    return 0;
  }
  if (ownArgs.includes('--version') || ownArgs.includes('-v')) {
    screen.print(describeVersion());
    return 0;
  }
  if (name === undefined) throw new UsageError(`Choose a command: ${firstWords.join(', ')}. See harness --help.`);
  if (found === undefined) throw unknownCommand(name, words[index + 1]);
  const [, { flags, positional, run }] = found;
  const table = await flags(noChoices);
  const values = parseFlags(args, { name, flags: table, positional });
  const jsonFile = readString(values, 'json-file');
  const own = { ...screen, verbose: values['verbose'] === true };
  configureImages({ pull: readString(values, 'pull'), progress: screen.note });
  using _ = reportWaits(screen.note);
  try {
    if (jsonFile === undefined || 'json-file' in table) return await run(values, own);
    return await (await import('./json-file.ts')).runToJsonFile(run, values, jsonFile, own);
  } catch (thrown) {
    const error =
      thrown instanceof UnsupportedError
        ? await (await import('../frontend/placement.ts')).placeUnconfined(thrown, readOptions<object>(table, values))
        : thrown;
    if (!(error instanceof ContainerNeeded)) throw error;
    const { continueInContainer } = await import('../frontend/control-container.ts');
    const { engine, message, simulation } = error;
    const needed = { engine, message, simulation: { ...simulation, options: { ...simulation.options, jsonFile } } };
    return (await continueInContainer(needed, { kind: 'command', words: argv }, screen)).code;
  }
}

/** `next` is the word after `name`, where a command such as `sweep` expects its kind. */
function unknownCommand(name: string, next: string | undefined): UsageError {
  const kinds = listKinds(name);
  if (kinds.length === 0) return unknownName('command', name, firstWords);
  if (next !== undefined && !next.startsWith('-')) return unknownName(`kind of ${name}`, next, kinds);
  const choices = kinds.map((kind) => `harness ${name} ${kind}`).join(' or ');
  return new UsageError(`Choose a kind of ${name}: ${choices}. See harness ${name} --help.`);
}
