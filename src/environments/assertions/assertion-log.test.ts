import { describe, expect, it } from 'vitest';
import { type Observation, ofKind } from '../../core/observed/observations.ts';
import { seconds } from '../../core/time.ts';
import { AssertionLog } from './assertion-log.ts';
import { maxAssertionBytes } from './assertion-output.ts';

const line = (fields: object = {}): string =>
  `${JSON.stringify({ antithesis_assert: { id: 'a', message: 'a', assert_type: 'always', hit: true, must_hit: true, condition: false, ...fields } })}\n`;

function read(...chunks: readonly string[]) {
  const failures: Observation[] = [];
  const log = new AssertionLog(
    () => 5,
    (failure) => void failures.push(failure),
  );
  const receive = log.open('n1');
  for (const chunk of chunks) receive(Buffer.from(chunk));
  const final = log.finalObservations();
  return {
    failures: [...failures, ...ofKind(final, 'failed-assertion')],
    unread: ofKind(final, 'unread-assertions'),
    properties: ofKind(final, 'properties')[0]?.properties,
  };
}

describe('the log of assertions', () => {
  it.each([
    ['always', true, true, 'always', 0, 1],
    ['always', true, false, 'always', 1, 1],
    ['always', false, false, 'always-or-unreachable', 1, 1],
    ['sometimes', true, true, 'sometimes', 0, 1],
    ['sometimes', true, false, 'sometimes', 0, 0],
    ['reachability', true, true, 'reachable', 0, 1],
    ['reachability', false, false, 'unreachable', 1, 1],
  ])('judges %s with must_hit %s and the condition %s', (kind, mustHit, condition, type, failed, seeds) => {
    const fields = { assert_type: kind, must_hit: mustHit, condition };
    const { failures, properties } = read(line(fields));
    expect([failures.length, properties]).toEqual([failed, [{ id: 'a', type, isDeclared: false, seeds }]]);
    const entry = { id: 'a', type, isDeclared: true, seeds: 0 };
    expect(read(line({ ...fields, hit: false }))).toEqual({ failures: [], unread: [], properties: [entry] });
  });

  it.each([
    ['C++', '0.4.5', ['buffering-sdk']],
    ['C++', '0.5.0', []],
    ['Go', '0.4.5', []],
  ])('with the SDK for %s in version %s, the gaps are %j', (name, version, gaps) => {
    const announcement = JSON.stringify({ antithesis_sdk: { language: { name }, sdk_version: version } });
    expect(read(`${announcement}\n`).unread.map(({ because }) => because)).toEqual(gaps);
  });

  it('reports the message, the position and the exact details of a line that arrives in parts', () => {
    const whole = line({ message: 'é', location: { file: 'a.go', begin_line: 3 }, details: { id: 0 } });
    const exact = whole.replace('"id":0', '"id":18446744073709551615').replace('\n', '\r\n');
    const details = '{"id":"18446744073709551615"}';
    expect(read(exact.slice(0, 9), exact.slice(9)).failures).toEqual([
      {
        kind: 'failed-assertion',
        node: 'n1',
        at: 5,
        id: 'a',
        message: 'é',
        type: 'always',
        position: 'a.go:3',
        details,
      },
    ]);
  });

  it('ignores events, guidance and blank lines', () => {
    expect(read('{"antithesis_guidance":{"id":"a"}}\n \n{"started":1}\n')).toEqual({ failures: [], unread: [] });
  });

  it('finds a message after zeros, a byte order mark, or the rest of an overwritten line', () => {
    const { failures, unread } = read(`\0\0${line()}`, `\uFEFF${line({ id: 'b' })}`, `ue}}${line({ id: 'c' })}`);
    expect([failures.length, unread]).toMatchObject([3, [{ count: 1, example: 'ue}}' }]]);
  });

  it('reads both messages if the newline between them is missing', () => {
    expect(read(line().trimEnd(), line({ id: 'b' }))).toMatchObject({
      failures: [{ id: 'a' }, { id: 'b' }],
      unread: [],
    });
  });

  it.each([
    [line({ condition: 0 }), '"condition" is not true or false'],
    [line({ must_hit: undefined }), '"must_hit" is not true or false'],
    [line({ assert_type: 'Always' }), '"assert_type" is not'],
    [line().replace('antithesis_assert', 'antithesis_assertion'), 'not inside "antithesis_assert"'],
    ['{"message":"a","assert_type":"always"}\n', 'not inside "antithesis_assert"'],
  ])('says what is wrong with %s', (text, problem) => {
    expect(read(text).unread).toMatchObject([{ problem: expect.stringContaining(problem) }]);
  });

  it('counts the malformed lines, and never fails on one', () => {
    const { failures, unread } = read('oops\n', '[1]\n', line({ hit: undefined }), line({ condition: 'false' }));
    expect([failures, unread]).toMatchObject([[], [{ because: 'malformed', count: 4, example: 'oops' }]]);
  });

  it('reads the numbers that JSON lacks', () => {
    const text = line({ details: 0 }).replace(
      ':0',
      ':{"a":NaN,"b":[Infinity,-Infinity,-nan,inf,1e3],"c":"NaN \\" inf"}',
    );
    const details = '{"a":"NaN","b":["Infinity","-Infinity","-nan","inf",1000],"c":"NaN \\" inf"}';
    expect(read(text)).toMatchObject({ failures: [{ details }], unread: [] });
  });

  it('reads a last line without a newline, and reports one that is incomplete', () => {
    expect(read(line().trimEnd())).toMatchObject({ failures: [{ id: 'a' }], unread: [] });
    expect(read(line().slice(0, 40)).unread).toMatchObject([{ because: 'unfinished-line' }]);
  });

  it('excuses a line that was cut off, if the next process appends to it', () => {
    expect(read(line().slice(0, 40), line())).toMatchObject({ failures: [{ id: 'a' }], unread: [] });
  });

  it('stops reading at a flood', () => {
    const { failures, unread } = read(line(), ' '.repeat(maxAssertionBytes), `\n${line({ id: 'b' })}`);
    expect([failures, unread]).toMatchObject([[{ id: 'a' }], [{ because: 'flood' }]]);
  });

  it('keeps only the repeats of a failure that are far apart, and drops a line that a kill has cut off', () => {
    let now = 0;
    const times: number[] = [];
    const log = new AssertionLog(
      () => now,
      () => void times.push(now),
    );
    log.open('n1')(Buffer.from('{"antithesis_as'));
    const receive = log.open('n1');
    for (now = 0; now < seconds(30); now += seconds(0.25)) receive(Buffer.from(line()));
    expect(times).toEqual(Array.from({ length: 30 }, (_, index) => seconds(index)));
    expect(log.finalObservations().map(({ kind }) => kind)).toEqual(['properties', 'cut-assertion']);
  });
});
