import { expect, test } from 'vitest';
import { OpenRequests } from './open-requests.ts';

test("a timed-out request that reaches a node late does not replace the client's latest one", () => {
  const requests = new OpenRequests({ checkReply: () => null } as never);
  const open = (id: number) => requests.open('c0', { type: 'read', msg_id: id });
  const answer = (id: number) => requests.answer('c0', { type: 'read_ok', in_reply_to: id });
  open(7);
  open(6);
  expect([answer(6), answer(7)]).toEqual([false, true]);
  open(5);
  expect([answer(7), answer(5)]).toEqual([false, false]);
});
