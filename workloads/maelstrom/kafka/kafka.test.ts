import { expect, test } from 'vitest';
import type { Json } from '../../../src/core/json.ts';
import { kafka } from './kafka.ts';
import { KafkaConverter } from './recorded.ts';

const checkReply = (type: string, fields: { readonly [name: string]: Json }): string | null =>
  kafka.api.checkReply({ type }, { type: `${type}_ok`, ...fields });

test('a poll may return null for the messages of a key', () => {
  const msgs = { a: null, b: [[3, 9]] };
  expect(checkReply('poll', { msgs })).toBeNull();
  expect(kafka.api.result({ f: 'poll', key: '', value: {} }, { type: 'poll_ok', msgs })).toEqual({
    a: [],
    b: [[3, 9]],
  });
});

test('a malformed reply is described by its first wrong field', () => {
  expect([
    checkReply('send', {}),
    checkReply('send', { offset: '3' }),
    checkReply('poll', { msgs: null }),
    checkReply('poll', { msgs: { a: { 0: 9 } } }),
    checkReply('poll', { msgs: { a: [[0, 9], [1]] } }),
    checkReply('list_committed_offsets', { offsets: { a: null } }),
  ]).toMatchInlineSnapshot(`
    [
      "the field "offset" is missing",
      "the field "offset" must be an integer of at most 53 bits, but is "3"",
      "the field "msgs" must be an object, but is null",
      "msgs["a"] must be an array of [offset, message] pairs, but is {"0":9}",
      "msgs["a"][1] must be a pair of an integer offset and a message, but is [1]",
      "offsets["a"] must be an integer of at most 53 bits, but is null",
    ]
  `);
});

test("the offsets of Maelstrom's polls are reconstructed, unless a failed poll may have advanced them", () => {
  const converter = new KafkaConverter();
  const perform = (f: string, value: Json, result?: Json, fields = {}): Json => {
    const call = converter.call({ process: 0, f, value, fields });
    if (call === null || call === 'skip') return call;
    if (result !== undefined) converter.reply({ process: 0, f, value: result, fields }, call);
    return call.value;
  };
  const poll = (messages?: Json): Json =>
    perform('poll', [[':poll']], messages === undefined ? undefined : [[':poll', messages]]);
  perform('assign', ['a'], ['a']);
  expect(poll({ a: [[4, 9]] })).toEqual({ a: 0 });
  perform('assign', ['a', 'b'], ['a', 'b']);
  expect(poll()).toEqual({ a: 5, b: 0 });
  expect(poll({ b: [[2, 9]] })).toEqual({ a: null, b: null });
  expect(poll({})).toEqual({ a: null, b: 3 });
  expect(perform('assign', ['a'], ['a'], { 'seek-to-beginning?': true })).toBe('skip');
  expect(poll({})).toEqual({ a: 0 });
});

test("Maelstrom's final poll may have integer keys and no recorded messages", () => {
  const converter = new KafkaConverter();
  expect(converter.call({ process: 0, f: 'assign', value: [7], fields: { 'seek-to-beginning?': true } })).toBe('skip');
  const poll = { process: 0, f: 'poll', value: [[':poll']], fields: {} };
  const call = { f: 'poll', key: '', value: { 7: 0 } };
  expect(converter.call(poll)).toEqual(call);
  expect(converter.reply(poll, call)).toEqual({ msgs: {} });
});
