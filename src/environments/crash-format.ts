/** Formats node crashes identically for the real and the simulated runtime. */
import { inspect } from 'node:util';
import { messageOf } from '../core/errors.ts';
import type { Crash } from '../protocol/host.ts';
import { ProgramError } from './program-error.ts';
import { mapStackToSources, findSystemPosition } from './source-positions.ts';

/** Returns a one-line summary for the report, including the position in the system's source. */
export function crashSummary(error: unknown): string {
  const position = findSystemPosition(error);
  return `${messageOf(error).replaceAll(/\s+/g, ' ')}${position === null ? '' : ` (${position})`}`;
}

/** Returns the summary followed by the full stack trace. */
export const crashDetails = (error: unknown): string => `${crashSummary(error)}\n${mapStackToSources(inspect(error))}`;

/** Formats a crash for the node's log, including the stack trace. */
export function formatCrash({ finding, error }: Crash): string {
  if (error instanceof ProgramError) return error.message.split('\n', 1)[0] ?? '';
  return finding ? `${crashPrefix}${crashDetails(error)}` : `the disk failed: ${messageOf(error)}`;
}

/** Returns the summary of the latest crash in a node's log, or null if there is none. */
export function findLastCrash(log: string): string | null {
  const from = log.lastIndexOf(crashPrefix);
  return from < 0 ? null : (log.slice(from + crashPrefix.length).split('\n', 1)[0] ?? null);
}

const crashPrefix = 'a step threw: ';
