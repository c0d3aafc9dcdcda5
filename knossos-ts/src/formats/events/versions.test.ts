/** Values with the versions of the store, as written by Jepsen's etcd tests. */
import { expect, test } from 'vitest';
import { checkSync } from '../../check/check.ts';
import { formatHistory } from '../catalogue.ts';
import { readHistory } from '../read-history.ts';

const versioned = (last: string): string => `
{:type :invoke, :f :write, :value [0 [nil 3]], :process 0, :time 100, :index 0}
{:type :ok, :f :write, :value [0 [1 3]], :process 0, :time 200, :index 1}
{:type :invoke, :f :cas, :value [0 [nil [3 4]]], :process 1, :time 500, :index 2}
{:type :ok, :f :cas, :value [0 [2 [3 4]]], :process 1, :time 600, :index 3}
{:type :invoke, :f :cas, :value [0 [nil [3 5]]], :process 1, :time 700, :index 4}
{:type :fail, :f :cas, :value [0 [nil [3 5]]], :process 1, :time 800, :index 5}
{:type :invoke, :f :read, :value [0 [nil nil]], :process 2, :time 900, :index 6}
{:type :ok, :f :read, :value [0 ${last}], :process 2, :time 1000, :index 7}
`;

const inJson = (text: string): string =>
  text
    .replaceAll(/:(\w+) /g, '"$1": ')
    .replaceAll(/: :(\w+)/g, ': "$1"')
    .replaceAll('nil', 'null')
    .replaceAll(/(\d|l|\]) (?=[[\dn])/g, '$1, ');

const verdictOf = (text: string): unknown => checkSync([...readHistory(text)], { model: 'cas-register' }).verdict.valid;

for (const [notation, written] of [
  ['edn', versioned],
  ['json', (last: string) => inJson(versioned(last))],
] as const) {
  test(`${notation}: a version is not part of the value`, () => {
    expect(verdictOf(written('[2 4]'))).toBe(true);
    expect(verdictOf(written('[2 3]'))).toBe(false);
    expect(verdictOf(written('[0 nil]'))).toBe(false);
  });
}

test('a register of pairs keeps its pairs', () => {
  const text = versioned('[1 3]')
    .replaceAll('[nil 3]', '[1 3]')
    .replaceAll(/.*(cas|:index [45]).*\n/g, '');

  const events = [...readHistory(text)];

  expect(events.map(({ value }) => value)).toEqual([[1, 3], null, [null, null], [1, 3]]);
  expect(checkSync(events, { model: 'register' }).verdict.valid).toBe(true);
});

test('a converted history has no versions', () => {
  const events = [...readHistory(versioned('[2 4]'))];

  const lines = [...formatHistory(events, 'edn')];

  expect(lines[1]).toBe('{:index 1, :time 200, :process 0, :type :ok, :f :write, :value [0 3]}');
  expect(verdictOf(lines.join('\n'))).toBe(true);
});
