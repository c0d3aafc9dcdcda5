/** Asks the definition of a store for the cause of a violation. */
import { messageOf } from '../core/errors.ts';
import type { Violation } from '../protocol/violation.ts';
import type { Options, StoreDefinition } from './definition.ts';

/** Never throws, because a mistake in a hint must not cost the report of a run. */
export function causeOf(
  store: Pick<StoreDefinition, 'name' | 'likelyCause'>,
  violation: Violation,
  options: Options,
): string | undefined {
  try {
    const cause: unknown = store.likelyCause?.(violation, options);
    if (cause instanceof Promise) cause.catch(() => {});
    if (!cause) return undefined;
    if (typeof cause === 'string') return cause;
    return `Unknown: likelyCause of the store ${store.name} must return a text or nothing, and must not be async.`;
  } catch (error) {
    return `Unknown: likelyCause of the store ${store.name} failed: ${messageOf(error)}`;
  }
}
