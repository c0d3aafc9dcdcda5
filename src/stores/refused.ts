import { messageOf } from '../core/errors.ts';
import type { HttpRequests } from './http-requests.ts';

/** Thrown by a client where the store surely has not done the operation, and never will. */
export class Refused extends Error {
  override readonly name: string = 'Refused';
}

/** By its name, since a configuration or a test may have loaded a copy of the class. */
export const isRefused = (error: unknown): error is Error => error instanceof Error && error.name === 'Refused';

/**
 * Whether the error says that the operation did not happen: `Refused`, or a single `fetch` that could not connect. A client
 * that made several requests may have sent the operation with an earlier one.
 */
export function surelyNotDone(error: unknown, requests: HttpRequests): boolean {
  if (isRefused(error)) return true;
  if (!(error instanceof Error)) return false;
  if (error.message !== 'fetch failed' || requests.count !== 1) return false;
  return causesOf(error).every((one) => (one as { syscall?: unknown } | undefined)?.syscall === 'connect');
}

const causesOf = ({ cause }: Error): readonly unknown[] => (cause instanceof AggregateError ? cause.errors : [cause]);

/** The words of an error and of its causes: `fetch failed` alone says nothing. */
export function reasonOf(error: unknown): string {
  const causes = error instanceof Error && error.cause !== undefined ? causesOf(error).map(messageOf) : [];
  return [...new Set([messageOf(error), ...causes])].join(': ');
}
