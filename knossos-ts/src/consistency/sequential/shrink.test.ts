import { expect, test } from 'vitest';
import { register } from '../../data-types/register.ts';
import type { Operation } from '../../history/operation.ts';
import { verifyNoOrder } from './shrink.ts';

/** Builds non-overlapping operations from steps like `w x a` and `r x a`, with one array per process. */
function operationsOf(...sessions: readonly (readonly string[])[]): Operation[] {
  const steps = sessions.flatMap((session, process) => session.map((step) => ({ process, step })));
  return steps.map(({ process, step }, id) => {
    const [f, key = '', value = ''] = step.split(' ');
    const fields = f === 'w' ? { f: 'write', input: value, output: null } : { f: 'read', input: null, output: value };
    const times = { called: 2 * id, returned: 2 * id + 1, invokedAt: id, completedAt: id };
    return { id, process, key, type: 'ok', ...fields, ...times };
  });
}

test.each([
  ['a', 'b,"c'],
  ['a,"b', 'c'],
])(
  'states whose values look the same when joined (%s and %s) are distinguished, and an order is found',
  (left, right) => {
    const one = ['w x a', 'w y b,"c', 'w one over'];
    const other = ['w x a,"b', 'w y c', 'w other over'];
    const reader = ['r one over', 'r other over', `r x ${left}`, `r y ${right}`];

    expect(verifyNoOrder(operationsOf(one, other, reader), register(null), () => false)).toBe(false);
  },
);
