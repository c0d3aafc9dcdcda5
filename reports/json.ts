/**
 * Writes the run report to results.json. JSON has neither big integers nor infinity, so a big integer becomes
 * `{"bigint":"9007199254740993"}`, and the end time of an operation that never completed becomes null.
 */
import type { Reporter } from '../src/report/reporter.ts';
import type { RunReport } from '../src/report/run-report.ts';

export const jsonReport: Reporter = {
  name: 'json',
  summary: 'results.json: the verdicts and their evidence, for other programs',
  async write(run, _history, files) {
    await files.write('results.json', resultsText(withStoryMessages(run)));
  },
};

/**
 * Shrinks a report for results.json. It keeps only the network messages that the failure's explanation (`story`) refers
 * to. The other messages and the commands are saved in separate files in the run's folder.
 */
function withStoryMessages({ requestTrace: _requestTrace, commandTexts: _commandTexts, ...run }: RunReport): RunReport {
  const { messageTrace: trace } = run;
  if (trace === undefined) return run;
  const ids = new Set(trace.story.flatMap((sentence) => sentence.messages));
  const messages = trace.messages.filter(({ id }) => ids.has(id));
  const leftOut = trace.leftOut + trace.messages.length - messages.length;
  return {
    ...run,
    messageTrace: { ...trace, messages, leftOut, log: undefined, pictures: undefined, changes: undefined },
  };
}

/** Serializes a report. `schema` is the first field, so readers can check it before parsing the rest. */
export const resultsText = (run: Partial<RunReport>): string =>
  `${JSON.stringify(run, (_, part: unknown) => (typeof part === 'bigint' ? { bigint: String(part) } : part), 2)}\n`;
