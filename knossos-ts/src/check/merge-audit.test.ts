import { expect, test } from 'vitest';
import { Rejection, type DataType } from '../data-types/data-type.ts';
import { Script } from '../testing/script.ts';
import { checkDataType } from './check-data-type.ts';
import { hasSameContents } from './merge-audit.ts';

class Box {
  readonly #value: unknown;

  constructor(value: unknown) {
    this.#value = value;
  }

  open(): unknown {
    return this.#value;
  }
}

function cyclic(): unknown {
  const list: unknown[] = [];
  list.push(list, list);
  return list;
}

const nested = (value: unknown): unknown => [{ a: new Map([['b', new Set([value])]]) }];

test.each<[string, unknown, unknown, boolean]>([
  ['equal nested data', nested(1), nested(1), true],
  ['nested data with another leaf', nested(1), nested('1'), false],
  ['a list and its prefix', [1], [1, 2], false],
  ['a list and a set', [1], new Set([1]), false],
  ['records with other fields', { a: 1 }, { b: 1 }, false],
  ['maps with other keys', new Map([[1, 0]]), new Map([[2, 0]]), false],
  ['objects with private fields', new Box(1), new Box(2), false],
  ['cyclic lists', cyclic(), cyclic(), false],
])('compares %s', (_, one, other, isSame) => {
  expect([hasSameContents(one, other), hasSameContents(other, one)]).toEqual([isSame, isSame]);
});

/** Checks a register whose states are made by `wrap`. Returns the verdict and the number of steps of one write. */
function checkRegister<S>(wrap: (value: unknown) => S, open: (state: S) => unknown) {
  const script = new Script();
  for (let write = 1; write <= 1_000; write++) script.does(0, 'write', write % 100, null);
  script.does(1, 'read', null, 0).does(1, 'read', null, -1);
  let steps = 0;
  const register: DataType<S> = {
    name: 'register',
    init: wrap(0),
    step(state, { id, f, type, input, output }) {
      if (id === 500) steps++;
      if (f === 'write') return wrap(input);
      return type !== 'ok' || output === open(state) ? state : new Rejection(() => 'wrong value');
    },
    key: (state) => open(state) as number,
    describe: String,
  };
  return { valid: checkDataType(script.events, register).verdict.valid, steps };
}

test('a violation is searched again only if the merged states may have differed', () => {
  const plain = checkRegister(
    (value) => [value],
    ([value]) => value,
  );
  const opaque = checkRegister(
    (value) => new Box(value),
    (box) => box.open(),
  );

  expect([plain.valid, opaque.valid]).toEqual([false, false]);
  expect(plain.steps).toBeLessThan(opaque.steps);
});

test('a data type may be an instance of a class with private fields', () => {
  class Constant implements DataType<number> {
    readonly #value = 1;
    readonly name = 'constant';
    readonly init = 0;
    step(state: number, { type, output }: { type: string; output: unknown }): number | Rejection {
      return type !== 'ok' || output === this.#value ? state : new Rejection(() => 'wrong value');
    }
    key(): number {
      return this.#value;
    }
    describe(): string {
      return `${this.#value}`;
    }
  }
  const verdictOf = (read: number) =>
    checkDataType(new Script().does(0, 'read', null, read).events, new Constant()).verdict;

  expect([verdictOf(1).valid, verdictOf(2).valid]).toEqual([true, false]);
});
