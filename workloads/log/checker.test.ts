import type { Value } from 'knossos-ts';
import { describe, expect, test } from 'vitest';
import { type Step, operationsOf } from '../testing/operations.ts';
import { checkLogs } from './checker.ts';

type Untimed = Omit<Step, 'from'> & { readonly from?: number };

const send = (message: number, offset: number, node = 0): Untimed => ({
  f: 'send',
  input: message,
  output: offset,
  node,
});
const poll = (from: number, pairs: readonly Value[], node = 1): Untimed => ({
  f: 'poll',
  input: { a: from },
  output: { a: pairs },
  node,
});
const commit = (offset: number): Untimed => ({ f: 'commit_offsets', input: { a: offset }, node: 1 });
const list = (offset: number): Untimed => ({ f: 'list_committed_offsets', input: { a: null }, output: { a: offset } });

/** Steps are 100 ms apart by default. The final phase starts at 1 s. */
function judge(main: readonly Untimed[], final?: readonly Untimed[]): string {
  const timed = (steps: readonly Untimed[], start: number) =>
    steps.map((step, index) => ({ from: start + 100 * index, ...step }));
  const operations = operationsOf([...timed(main, 100), ...timed(final ?? [], 1000)]);
  const keyed = operations.map((one) => (one.f === 'send' ? { ...one, key: 'a' } : one));
  const result = checkLogs(keyed, final === undefined ? null : 999);
  return result.valid === false
    ? `${result.summary}. ${result.violation.sentence}`
    : `${result.valid}: ${result.summary}`;
}

const two = [send(7, 0), send(8, 1)];
const first = [0, 7];
const second = [1, 8];

describe('anomalies', () => {
  test('a skipped message is lost only if the final polls miss it too', () => {
    expect(judge([...two, poll(0, [second])])).toMatchInlineSnapshot(
      `"1 skipped message. In log "a", a send on n0 at 0.10 s got offset 0 for message 7, but a poll on n1 at 0.30 s from offset 0 skipped offset 0 and returned offset 1."`,
    );
    expect(judge(two, [poll(0, [second])])).toMatchInlineSnapshot(
      `"1 lost write. In log "a", a send on n0 at 0.10 s got offset 0 for message 7, but a poll on n1 at 1.00 s from offset 0 skipped offset 0 and returned offset 1; no poll ever returned the message."`,
    );
  });

  test('a poll may not skip a message between two others', () => {
    expect(judge([...two, send(9, 5), poll(0, [first, [5, 9]])])).toMatchInlineSnapshot(
      `"1 skipped message. In log "a", a send on n0 at 0.20 s got offset 1 for message 8, but a poll on n1 at 0.40 s from offset 0 skipped offset 1 and returned offset 5."`,
    );
  });

  test('a message is unseen once every node has withheld it for long enough', () => {
    const late = (node: number): Untimed => ({ ...poll(0, [], node), from: 21_000 + 10 * node });
    const early = [poll(0, [], 0), poll(0, [], 1)];
    expect(judge([send(7, 0)], [...early, late(0), late(1)])).toMatchInlineSnapshot(
      `"1 unseen write. In log "a", a send on n0 at 0.10 s got offset 0 for message 7, but no poll returned it: after 20.0 s of final polls, a poll on n1 at 21.01 s still found nothing from offset 0 on."`,
    );
    expect(judge([send(7, 0)], [...early, late(0)])).toMatch(/^unknown/);
    expect(judge([send(7, 0)], early)).toMatchInlineSnapshot(
      `"unknown: polls returned 0 of 1 acknowledged message, and the final polls failed or ended too early"`,
    );
  });

  test('a message is not unseen while others are still arriving', () => {
    const late = [
      { ...poll(0, [first]), from: 15_000 },
      { ...poll(1, []), from: 21_000 },
    ];
    expect(judge(two, [poll(0, []), ...late])).toMatch(/^unknown: 1 unseen write, but the poll on n1 at 15.00 s still/);
  });

  test('a message has one offset, and an offset has one message', () => {
    expect(judge([send(7, 0), poll(0, [first, [1, 7]])])).toMatchInlineSnapshot(
      `"1 duplicate message. In log "a", a send on n0 at 0.10 s got offset 0 for message 7, but a poll on n1 at 0.20 s returned message 7 at offset 1."`,
    );
    expect(judge([send(7, 0), send(8, 0, 1)])).toMatchInlineSnapshot(
      `"1 offset conflict. In log "a", a send on n0 at 0.10 s got offset 0 for message 7, but a send on n1 at 0.20 s got offset 0 for message 8."`,
    );
  });

  test('a polled message comes from an earlier send that has not failed', () => {
    expect(judge([poll(0, [first]), send(7, 0)])).toMatchInlineSnapshot(
      `"1 invented message. In log "a", a poll on n1 at 0.10 s returned message 7 at offset 0, but no client had sent that message to this log yet."`,
    );
    expect(judge([{ f: 'send', input: 7, type: 'fail' }, poll(0, [first])])).toMatchInlineSnapshot(
      `"1 aborted read. In log "a", a poll on n1 at 0.20 s returned message 7 at offset 0, but its send on n0 at 0.10 s failed with a definite error."`,
    );
  });

  test('offsets increase in polls, and in the sends of one process', () => {
    expect(judge([...two, poll(0, [second, first])])).toMatchInlineSnapshot(
      `"1 nonmonotonic poll. In log "a", a poll on n1 at 0.30 s returned offset 0 after offset 1."`,
    );
    expect(judge([...two, poll(0, [first]), poll(1, [first, second])])).toMatchInlineSnapshot(
      `"1 nonmonotonic poll. In log "a", a poll on n1 at 0.40 s from offset 1 returned offset 0."`,
    );
    expect(judge([send(8, 1), send(7, 0)])).toMatchInlineSnapshot(
      `"1 nonmonotonic send. In log "a", a send on n0 at 0.10 s got offset 1 for message 8, but the same client's next send on n0 at 0.20 s got the lower offset 0."`,
    );
  });

  test('a listed offset may not be past a message that no client has committed', () => {
    expect(judge([...two, poll(0, [first]), commit(0), list(2)])).toMatchInlineSnapshot(
      `"1 uncommitted offset. In log "a", list_committed_offsets on n0 at 0.50 s returned offset 2 although no client had committed an offset above 0, so a consumer would miss message 8 at offset 1."`,
    );
  });
});

test.each<[string, readonly Untimed[]]>([
  ['a send that timed out and took effect', [{ f: 'send', input: 7, type: 'info' }, poll(0, [first])]],
  ['a lower offset for another process', [send(8, 1), send(7, 0, 1)]],
  ['the deletion of consumed messages', [...two, poll(0, [first]), commit(0), poll(0, [second], 0)]],
  ['a listed 0 or -1 without a commit', [...two, list(0), list(-1)]],
  ['a listed offset that is stale or the next one', [...two, poll(0, [first, second]), commit(1), list(0), list(2)]],
  ['a listed offset of a failed commit', [...two, poll(0, [first, second]), { ...commit(1), type: 'fail' }, list(1)]],
])('%s is valid', (_, steps) => {
  expect(judge(steps)).toMatch(/^true/);
});

test('replies are not judged after a request that no consumer would send', () => {
  expect(judge([...two, poll(5, [second])])).toMatchInlineSnapshot(
    `"unknown: 1 log could not be checked, because a client sent a message twice, or polled or committed an offset that it had not reached"`,
  );
  expect(judge([...two, commit(0), poll(0, [second])])).toMatch(/^unknown/);
  expect(judge([send(7, 0), send(7, 1), poll(0, [first, [1, 7]])])).toMatch(/^unknown/);
  expect(judge([...two, poll(0, [second]), poll(5, [])])).toMatch(/^1 skipped message/);
});
