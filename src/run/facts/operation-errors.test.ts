import type { HistoryEvent } from 'knossos-ts';
import { expect, it } from 'vitest';
import { operationErrors } from './operation-errors.ts';

const ended = (type: HistoryEvent['type'], text?: string): HistoryEvent => ({
  index: 0,
  time: 0,
  process: 0,
  type,
  f: 'write',
  key: 'x',
  value: null,
  ...(text === undefined ? {} : { error: { code: null, text } }),
});

it("merges errors that differ only in a node's address or name", () => {
  const events = [
    ended('info', 'no response in time'),
    ended('fail', 'connect ECONNREFUSED 127.0.0.1:41231'),
    ended('fail', 'connect ECONNREFUSED ::1:41232'),
    ended('fail', 'connect ECONNREFUSED 10.0.0.2:8080'),
    ended('fail', 'n1 is not the leader, ask n2:80'),
    ended('fail', 'n3 is not the leader, ask n1:80'),
    ended('info', 'no response in time'),
    ended('info'),
    ended('ok'),
  ];
  expect(operationErrors(events, ['n1', 'n2', 'n3'])).toEqual([
    { type: 'fail', text: 'connect ECONNREFUSED <address>', count: 3 },
    { type: 'info', text: 'no response in time', count: 2 },
    { type: 'fail', text: '<node> is not the leader, ask <address>', count: 2 },
    { type: 'info', text: 'no reason given', count: 1 },
  ]);
});

it('keeps an address that never varies, and does not merge different status codes', () => {
  const events = ['HTTP 500 from db.example:8080', 'HTTP 500 from db.example:8080', 'HTTP 503 from db.example:8080'];
  expect(
    operationErrors(
      events.map((text) => ended('info', text)),
      ['n1'],
    ),
  ).toEqual([
    { type: 'info', text: 'HTTP 500 from db.example:8080', count: 2 },
    { type: 'info', text: 'HTTP 503 from db.example:8080', count: 1 },
  ]);
});
