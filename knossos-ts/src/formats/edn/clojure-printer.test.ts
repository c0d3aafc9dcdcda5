/** The output of Clojure's printer for objects that EDN cannot represent. */
import { describe, expect, test } from 'vitest';
import { readHistory } from '../read-history.ts';

/** A write that timed out and a read that saw it; `text` is in a field that is never compared. */
const beside = (text: string): string =>
  `{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :info, :f :write, :value 1, :error ${text}, :exception ${text}, :link "a"}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 1}
`;

const printed = [
  '#object[java.lang.Object 0x1a2b "java.lang.Object@1a2b"]',
  '#object["[B" 0x5e91993f "[B@5e91993f"]',
  '#object[clojure.lang.Atom 0x7 {:status :ready, :val nil}]',
  '#object[jepsen.client$open_BANG_$fn__42 0x1F "jepsen.client$open_BANG_$fn__42@1f"]',
  '#<ConnectException java.net.ConnectException: Connection (refused) -> "n1 [n2 <n3> {;>',
  '#"\\d+\\"[}(\\s"',
  "#'jepsen.core/run!",
  '#error {:cause "no\\nleader", :via [{:type java.io.IOException, :at [a.B$C <init> "B.java" -2]}], :trace []}',
  '#inst "2026-12-18T00:00:00.000-00:00"',
  '#function[clojure.core/inc]',
  '#=(java.util.Date. 5)',
  '#user.Point{:x 1, :y ...}',
  '[# # ...]',
  '{:a 1, ...}',
  '^{:line 1} [\\a \\space \\] \\" \\u0000]',
];

test.each(printed)('%s is accepted in a field that is never compared', (form) => {
  const text = beside(form);
  const events = [...readHistory(text)];
  expect(events.map(({ value }) => value)).toEqual([1, null, null, 1]);
  expect(events[1]?.error).toBeDefined();

  for (const size of [1, 7, 64]) {
    expect([...readHistory(piecesOf(text, size), { format: 'edn', independent: false })]).toEqual(events);
  }
});

function* piecesOf(text: string, size: number): Generator<string> {
  for (let at = 0; at < text.length; at += size) yield text.slice(at, at + size);
}

const write = (form: string): string => `{:process 0, :type :invoke, :f :write, :value ${form}}\n`;
const read = '{:process 1, :type :invoke, :f :read, :value nil}\n';

describe('an incompletely printed value is rejected, since a checker would compare its placeholder', () => {
  const anObject =
    'Line 2: expected a value, found the class and address of an object; record its content, for example (vec x) or (str x)';
  const shortened =
    'Line 2: found a truncated value; print the history with *print-length* and *print-level* set to nil';
  test.each([
    ['#object[a.B 0x1 "a.B@1"]', anObject],
    ['[1 #<B a.B@1>]', anObject],
    ['[1 2 ...]', shortened],
    ['{:a 1, ...}', shortened],
    ['[[:r #]]', shortened],
  ])('%s', (form, message) => {
    expect(() => [...readHistory(read + write(form))]).toThrow(message);
  });

  test('except for the nemesis, whose values are never compared', () => {
    const nemesis = '{:process :nemesis, :type :info, :f :start, :value #object[a.B 0x1 "a.B@1"]}\n';
    expect([...readHistory(read + nemesis)]).toHaveLength(2);
  });
});
