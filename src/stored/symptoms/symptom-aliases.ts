/** Describes a failure as version 1.0 did, so that the known failures that it saved still match. */
import { logMessage } from '../../core/logs/log-message.ts';
import type { ExitError, SymptomAliases } from '../../core/stored-hooks.ts';
import { findCrash, quoteLine } from '../../environments/crash-excerpt.ts';
import type { CrashFormat } from '../../environments/crash-formats.ts';
import { isErrorAmong, listLastEntries } from '../../environments/read-exit.ts';

interface ExtendedExit extends ExitError {
  /**
   * The error message and position that version 1.0 would have parsed from the same output, if they differ from today's.
   */
  readonly former?: { readonly message: string; readonly position?: string };
}

/** The formats of crash output that version 1.0 recognized. Never change them. The field `kind` is unused here. */
const formerFormats: readonly CrashFormat[] = [
  {
    start:
      /^(?:panic|fatal error|SIG[A-Z]+|Fatal Python error|FATAL ERROR): |Assertion .*failed|ERROR: \w+Sanitizer|^(?:terminate called|Segmentation fault|\*\*\* .* \*\*\*: terminated|# A fatal error has been detected|Error occurred during initialization of|Kernel pid terminated|init terminating in do_boot|Runtime terminating during boot)| # (?:==> \S+:\d+ '.*' is not true|Guru Meditation: |\w+ \S+ crashed by signal: )/,
    kind: 'error',
  },
  {
    start: /^Exception in thread "|^thread '.*panicked at|^[\w.]*Error(?: \[\w+\])?: /,
    kind: 'error',
    isSurvivable: true,
  },
];

/**
 * Extracts the crash message as version 1.0 did: it cut an excerpt from the output, and then searched only that excerpt.
 */
function readFormer(output: string, maxLines: number): ExtendedExit['former'] {
  const excerpt = findCrash(output, maxLines, formerFormats);
  const quoted = excerpt.lines.map(quoteLine);
  const indent = Math.min(...quoted.map((line) => Math.max(0, line.search(/\S/))));
  const lines = quoted.map((line) => line.slice(indent));
  const { cause, frame } = findCrash(lines.join('\n'), lines.length, formerFormats);
  if (
    cause === null ||
    (frame === undefined && !isErrorAmong(cause, [...lines.slice(0, 1), ...listLastEntries(lines)]))
  )
    return undefined;
  return { message: logMessage(cause), ...(excerpt.frame !== undefined && { position: quoteLine(excerpt.frame) }) };
}

export const symptomAliases: SymptomAliases = {
  extendExit(exit, output, maxLines) {
    const former = readFormer(output, maxLines);
    return former && (former.message !== exit.message || former.position !== exit.position)
      ? { ...exit, former }
      : exit;
  },
  nameError(finding, { message, former, circumstances }: ExtendedExit) {
    // Version 1.0 omitted the position of a crash after a disk error.
    const lacksPosition = finding === 'exit' && circumstances?.includes('disk-error') === true;
    return lacksPosition && message ? { message: former?.message ?? message } : former;
  },
  // In version 1.0, a memory error after a fault at a message had the outcome `crashed`.
  nameOutcome: (symptoms) => (symptoms.every(({ finding }) => finding === 'exit') ? 'crashed' : undefined),
};
