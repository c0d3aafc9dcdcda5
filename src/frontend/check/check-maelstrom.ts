/**
 * `harness check PATH --workload NAME`: checks a history from Maelstrom, or the history of a Kafka-style log, and
 * prints the same summary as a run does.
 */
import { type WrittenFile, formatNames, readWrittenFile } from 'knossos-ts';
import { resultsText, summaryText } from '../../../reports/index.ts';
import type { Result } from '../result.ts';
import { programName } from '../../campaigns/installation.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { catalogue, historyWorkloads } from '../../catalogue/built-in.ts';
import { checkImported, importedTest } from '../../run/imported/check-imported.ts';
import { find } from '../../run/plan/catalogue.ts';
import { quote } from '../../run/plan/command.ts';
import { toUsageError } from '../../run/results/history-errors.ts';
import type { CheckArguments } from '../options/check-flags.ts';
import { runResult } from '../run-result.ts';
import type { Terminal } from '../terminal.ts';

const formats = Object.fromEntries(formatNames.map((name) => [name, name]));

/**
 * Checks the history at `path` against the workload `name`, and prints and returns the result. A `path` of `-` means
 * standard input. If the caller has already parsed the file, it passes the contents as `read`.
 */
export async function checkMaelstrom(
  path: string,
  name: string,
  options: CheckArguments,
  terminal: Terminal,
  read?: WrittenFile,
): Promise<Result> {
  const workload = find('workload', name, historyWorkloads);
  const { claim, for: timeLimit, ignoreFields } = options;
  const format = options.format === undefined ? undefined : find('format', options.format, formats);
  const test = importedTest({ workload, claim, nemeses: catalogue.nemeses });
  try {
    const file = read ?? (await readWrittenFile(path === '-' ? process.stdin : path, { format, ignoreFields }));
    const found = await checkImported(test, workload, file, {
      milliseconds: timeLimit && timeLimit * 1000,
      ignoreFields,
    });
    const command = `${programName()} check ${quote(path)} --workload ${name}${claim === undefined ? '' : ` --claim ${claim}`}${ignoreFields === undefined ? '' : ` --ignore-fields ${quote(ignoreFields.join(','))}`}`;
    // Omit the fields that describe how the run was set up, because a history file does not record them.
    const { plan: _plan, name: _name, startedAt: _startedAt, versions: _versions, ...known } = found;
    terminal.print(
      options.json === true
        ? resultsText({ ...known, command }).trimEnd()
        : summaryText({ ...found, command }, { folder: null, colour: terminal.colour, verbose: true }),
    );
    return runResult(found.outcome, { report: found, folder: null }, defaultResultsFolder);
  } catch (error) {
    throw toUsageError(path === '-' ? 'standard input' : path, error);
  }
}
