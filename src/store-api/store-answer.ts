import type { Call } from '../protocol/client.ts';
import { type Answer, answerOf } from '../protocol/key-value.ts';
import type { ResponseBody } from '../protocol/wire.ts';

/**
 * Interprets the reply to a call. Functions outside the key-value protocol, such as `listDone`, return their value in
 * the reply's `result` field. `answerOf` interprets all other replies.
 */
export const readAnswer = (call: Call, body: ResponseBody): Answer =>
  body['result'] === undefined ? answerOf(call, body) : { type: 'ok', value: body['result'] };
