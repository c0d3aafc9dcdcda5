/** `history.txt` and `jepsen.log` contain the same history as `history.edn`, except for indices and times. */
import { describe, expect, test } from 'vitest';
import type { HistoryEvent } from '../../history/operation.ts';
import { readHistory } from '../read-history.ts';

const edn = `{:process 0, :type :invoke, :f :write, :value [1 2]}
{:process 0, :type :ok, :f :write, :value [1 2]}
{:process :nemesis, :type :info, :f :start, :value [:isolated {"n1" #{"n2"}}]}
{:process 1, :type :invoke, :f :cas, :value [1 [3 4]]}
{:process 1, :type :fail, :f :cas, :value [1 [3 4]], :error [:precondition-failed 2]}
{:process 2, :type :invoke, :f :read, :value [1 nil]}
{:process 2, :type :info, :f :read, :value [1 nil], :error "timeout\\n\\tafter 5 s"}
{:process 3, :type :invoke, :f :txn, :value [[:r 1 nil] [:append 2 "a b"]]}
{:process 3, :type :ok, :f :txn, :value [[:r 1 2] [:append 2 "a b"]]}
`;
const txt = `0	:invoke	:write	[1 2]
0	:ok	:write	[1 2]
:nemesis	:info	:start	[:isolated {"n1" #{"n2"}}]
1	:invoke	:cas	[1 [3 4]]
1	:fail	:cas	[1 [3 4]]	[:precondition-failed 2]
2	:invoke	:read	[1 nil]
2	:info	:read	[1 nil]	timeout
	after 5 s
3	:invoke	:txn	[[:r 1 nil] [:append 2 "a b"]]
3	:ok	:txn	[[:r 1 2] [:append 2 "a b"]]
`;

const essentials = (text: string): Partial<HistoryEvent>[] =>
  [...readHistory(text)].map(({ process, type, f, key, value }) => ({ process, type, f, key, value }));

const logOf = (prefix: string): string =>
  `${prefix.replace('jepsen.util', 'jepsen.core')}Test options: {:nodes ["n1"]}\n${txt.replaceAll(
    /^(?=[\d:])/gm,
    prefix,
  )}\n${prefix}Everything looks good!\n`;

test.each([
  ['as it is written', txt],
  ['with spaces for tabs', txt.replaceAll(/(?<=.)\t/g, '    ')],
  ['with two tabs', txt.replaceAll(/(?<=.)\t/g, '\t\t')],
  ['with CR LF', txt.replaceAll('\n', '\r\n')],
  ['with blank lines', `\n${txt.replaceAll('\n', '\n\n')}`],
  ['without its final newline', txt.trimEnd()],
  ['a log', logOf('2022-11-11 15:14:13,020{GMT}	INFO	[jepsen worker 12] jepsen.util: ')],
  ['an older log', logOf('INFO [2019-04-01 11:25:23,791] jepsen worker 1 - jepsen.util ')],
])('%s', (_, text) => {
  expect(essentials(text)).toEqual(essentials(edn));
});

describe('an error has no quotes', () => {
  const refused = (value: string, error: string): HistoryEvent | undefined =>
    [...readHistory(`1\t:invoke\t:cas\t${value}\n1\t:fail\t:cas\t${value}\t${error}\n`)][1];

  test('so a number counts as a string if the values are strings, and is not an observation', () => {
    expect(refused('[1 [3 4]]', '[:precondition-failed 2]')?.value).toEqual({ swapped: false, current: 2 });
    expect(refused('[1 ["3" "4"]]', '[:precondition-failed 2]')?.value).not.toMatchObject({ current: 2 });
  });
});

test('a line that is not an operation is rejected with its number', () => {
  const all = (text: string) => () => [...readHistory(text)];
  expect(all(txt.replace('0\t:ok', '0\t:okay'))).toThrow(
    'Line 2: expected an operation such as 0 :invoke :read nil, found "0\\t:okay\\t:write\\t[1 2]"',
  );
  expect(all(txt.replace('3\t:invoke', '3\t:invoked'))).toThrow('Line 9: expected an operation');
  expect(all('0\t:invoke\t:write\t"[""a"" 1]"\n')).toThrow(
    'Line 1: expected one value, found "\\"[\\"\\"a\\"\\" 1]\\""; if a spreadsheet added the quotes, use the original file',
  );
  const reading = readHistory('0\t:invoke\t:write\t12\n0\t:ok\t:write\t1');
  expect([...reading]).toHaveLength(1);
  expect(reading.torn).toMatchInlineSnapshot(
    `"Line 2: the last line has no newline and may be truncated; add one if the line is complete"`,
  );
});
