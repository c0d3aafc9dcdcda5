/** Fails a test of any test runner with the explanation of a result. */
import { printableLines } from 'knossos-ts';
import type { Result } from '../frontend/result.ts';

const maxIncidents = 3;

/**
 * Throws unless the verdict is `passed`. An undecided result throws too, because it shows nothing about the system.
 * Tolerated failures do not throw.
 * The message has the incidents, their cause and commands, the report, and how to reproduce the result.
 */
export function assertPassed(result: Result): void {
  if (typeof result?.verdict !== 'string')
    throw new TypeError('assertPassed needs a result. Await the call, as in assertPassed(await test(options)).');
  if (result.verdict === 'passed') return;
  const error = new Error(printableLines(explain(result)));
  Error.captureStackTrace(error, assertPassed);
  throw error;
}

function explain({
  headline,
  reasons,
  incidents,
  commands,
  cause,
  report,
  replayCommand,
  repeatCommand,
}: Result): string {
  const hint = incidents[0]?.likelyCause;
  const rows = {
    incident: incidents.slice(0, maxIncidents).map(({ sentence }) => sentence),
    reason: incidents.length === 0 ? reasons : [],
    cause: [cause],
    commands,
    warning: [incidents[0]?.warning?.text ?? null],
    hint: hint === undefined ? [] : [`${hint} (this run did not verify the hint)`],
    report: [report],
    replay: [replayCommand],
    repeat: [repeatCommand],
  };
  const lines = Object.entries(rows).flatMap(([label, texts]) =>
    texts.flatMap((text, index) => (text === null ? [] : `  ${(index === 0 ? label : '').padEnd(10)}${text}`)),
  );
  return [headline, ...lines].join('\n');
}
