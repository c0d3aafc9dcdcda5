/** Creates an operation from its two events. */
import type { HistoryEvent, Operation } from '../history/operation.ts';

/** Builds an operation from its two events and their positions. Without a completion, the operation is `info`. */
export function createOperation(
  invocation: HistoryEvent,
  completion: HistoryEvent | undefined,
  { called, returned }: { readonly called: number; readonly returned: number },
): Operation {
  const type = completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
  return withNode(completion?.node ?? invocation.node, {
    id: invocation.index,
    process: invocation.process as number,
    f: invocation.f,
    key: invocation.key,
    input: invocation.value,
    type,
    output: type === 'ok' && completion !== undefined ? completion.value : null,
    called,
    returned: type === 'info' ? Infinity : returned,
    invokedAt: invocation.time,
    completedAt: completion?.time ?? Infinity,
  });
}

/** Lists every field, because object spread took most of the time when checking small histories. */
export function withNode(node: string | undefined, operation: Omit<Operation, 'node'>): Operation {
  if (node === undefined) return operation;
  const { id, process, f, key, input, type, output, called, returned, invokedAt, completedAt } = operation;
  return { id, process, f, key, input, type, output, called, returned, invokedAt, completedAt, node };
}
