/** Formats node crashes identically for the real and the simulated runtime. */
import { inspect } from 'node:util';
import { messageOf } from '../core/errors.ts';
import type { NodeExit } from '../core/observed/exits.ts';
import { splitPosition, withPosition } from '../core/observed/stack-trace.ts';
import type { Crash } from '../protocol/host.ts';
import { ProgramError } from './program-error.ts';
import { mapStackToSources, findSystemPosition } from './source-positions.ts';
import { formatException } from '../core/logs/log-lines.ts';

/** Returns a one-line summary for the report, including the position in the system's source. */
export const crashSummary = (error: unknown): string =>
  withPosition(messageOf(error).replaceAll(/\s+/g, ' '), findSystemPosition(error));

/** Returns the summary followed by the full stack trace. */
export const crashDetails = (error: unknown): string => `${crashSummary(error)}\n${mapStackToSources(inspect(error))}`;

/** Formats a crash for the node's log, including the stack trace. */
export function formatCrash({ finding, error }: Crash): string {
  if (error instanceof ProgramError) return error.message.split('\n', 1)[0] ?? '';
  return finding ? formatException(crashDetails(error)) : `the disk failed: ${messageOf(error)}`;
}

/** Returns the exit of a node whose step has thrown. `summary` comes from `crashSummary`, for real nodes through their log. */
export function toStepExit(summary: string): NodeExit {
  const { summary: message, position } = splitPosition(summary);
  return { kind: 'assertion', status: null, message, ...(position !== null && { position }), circumstances: [] };
}
