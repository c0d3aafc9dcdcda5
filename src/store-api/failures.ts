/** Classifies the errors of store clients as definite failures or unknown outcomes. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { isLoginRejection, messageOf } from '../core/errors.ts';
import { redact } from '../core/secrets.ts';
import type { Endpoint } from '../protocol/store-node.ts';

/** Thrown by a client when the operation definitely did not take effect and never will. */
export class Refused extends Error {
  override readonly name: string = 'Refused';
}

/** Thrown by a client when its node refused an operation that another node may serve. The harness retries it there. */
export class Redirect extends Refused {
  /** A node's name, or its address as the store announces it. If null, the other nodes are tried in turn. */
  readonly redirectTo: string | null;

  constructor(reason: string = 'redirected', to: string | Endpoint | null = null) {
    super(reason);
    this.redirectTo = typeof to === 'object' && to !== null ? `${to.host}:${to.port}` : to;
  }
}

/**
 * Thrown by a client when the store gave up an operation because of a concurrent one, as it does with the victim of a
 * deadlock. The workload `races` accepts such a refusal even if no serial order gives it.
 */
export class Aborted extends Refused {
  readonly isAborted = true;
}

export const isAborted = (error: unknown): error is Aborted => isRefused(error) && 'isAborted' in error;

export const isRedirect = (error: unknown): error is Redirect => isRefused(error) && 'redirectTo' in error;

/**
 * Checks the name instead of using `instanceof Refused`, because a configuration or test may load another copy of the
 * class.
 */
export const isRefused = (error: unknown): error is Error => error instanceof Error && error.name === 'Refused';

/**
 * Whether the error proves that the operation did not happen. This holds for `Refused`, and for a `fetch` that failed
 * to connect if it was the call's only request. With several requests, an earlier one may have delivered the operation.
 */
export function isDefiniteFailure(error: unknown, requests: HttpRequests): boolean {
  if (isRefused(error)) return true;
  if (!(error instanceof Error)) return false;
  if (error.message !== 'fetch failed' || requests.count !== 1) return false;
  return listCauses(error).every((one) => (one as { syscall?: unknown } | undefined)?.syscall === 'connect');
}

const listCauses = ({ cause }: Error): readonly unknown[] => (cause instanceof AggregateError ? cause.errors : [cause]);

/** Returns the message of an error followed by those of its causes, since `fetch failed` alone is not informative. */
export function formatErrorChain(error: unknown): string {
  const causes = error instanceof Error && error.cause !== undefined ? listCauses(error).map(messageOf) : [];
  return redact([...new Set([messageOf(error), ...causes])].join(': '));
}

/** Rethrows an error of a client without the secrets in its message. It keeps its class and its other fields. */
export function rethrowRedacted(error: unknown): never {
  const message = redact(messageOf(error));
  // The message of a rejected login is not redacted. It contains advice, which redaction would garble if the password
  // is an ordinary word such as "password".
  if (message === messageOf(error) || isLoginRejection(error)) throw error;
  throw error instanceof Error ? Object.defineProperty(error, 'message', { value: message }) : new Error(message);
}

/**
 * Returns an error message if `result` is an unsuccessful HTTP response, and null otherwise. `fetch` also resolves on
 * statuses such as 500, so a client that returns the response unchecked would make a failed write look successful.
 */
export function httpFailure(result: unknown): string | null {
  if (typeof result !== 'object' || result === null) return null;
  const { ok, status } = result as { readonly ok?: unknown; readonly status?: unknown };
  return ok === false && typeof status === 'number' ? `the store responded with HTTP status ${status}` : null;
}

export interface HttpRequests {
  count: number;
}

const calls = new AsyncLocalStorage<HttpRequests>();

subscribe('undici:request:create', () => {
  const requests = calls.getStore();
  if (requests !== undefined) requests.count++;
});

/** Runs `call` and counts its `fetch` requests, which reveals clients that retry on their own. */
export const countRequests = <T>(requests: HttpRequests, call: () => T): T => calls.run(requests, call);
