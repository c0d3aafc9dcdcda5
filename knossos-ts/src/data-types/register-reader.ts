/** Interprets the results of register operations as clients record them. */
import { parseCasResult, parseInsertResult, reportsNotFound, reportsNoEffect } from '../history/answers.ts';
import type { Operation, Value } from '../history/operation.ts';
import { sameValue } from '../history/value.ts';
import { failed, malformed } from './malformed.ts';
import { attemptedValue, casInput, refusal } from './register-values.ts';

/**
 * Returns a function that normalizes results, and throws if it does not recognize one. `history` holds all operations
 * on the register.
 */
export function registerReader(history: readonly Operation[]): (operation: Operation) => Operation {
  /** A result such as "not found" or "not done" is ambiguous if it may have been written as a value. */
  const assertNeverWritten = (operation: Operation): void => {
    const { f, output } = operation;
    if (!history.some((other) => sameValue(attemptedValue(other) ?? null, output))) return;
    throw malformed(operation, `the result of a ${f}`, 'different from every written value', output);
  };
  return (operation) => {
    const { f, type, input, output } = operation;
    if (f === 'cas') casInput(operation);
    if (f === 'insert' && input === null)
      throw malformed(operation, 'the input of an insert', 'a value other than null', input);
    if (type !== 'ok') return operation;
    if (f === 'cas') return withResult(operation, parseCasResult(output, input), '{"swapped": ...}');
    if (f === 'insert') return withResult(operation, parseInsertResult(output, input), '{"inserted": ...}');
    if (f === 'read') {
      if (!reportsNotFound(output)) return operation;
      assertNeverWritten(operation);
      return { ...operation, output: null };
    }
    if (refusal(operation) !== undefined || !reportsNoEffect(output)) return withoutEffect(operation);
    assertNeverWritten(operation);
    return failed(operation);
  };
}

/** Turns a refused write or delete into a `fail`, unless it reports the current value. */
function withoutEffect(operation: Operation): Operation {
  const refused = refusal(operation);
  return refused === undefined || refused.current !== undefined ? operation : failed(operation);
}

function withResult(operation: Operation, result: object | undefined, expected: string): Operation {
  if (result === operation.output) return operation;
  if (result === undefined)
    throw malformed(operation, `the result of ${article(operation.f)}`, expected, operation.output);
  return { ...operation, output: result as Value };
}

const article = (f: string): string => (f === 'insert' ? 'an insert' : `a ${f}`);
