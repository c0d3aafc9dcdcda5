import type { HistoryEvent } from 'knossos-ts';
import { expect, it } from 'vitest';
import { instant } from '../../core/time.ts';
import { type Mark, markEvent } from '../history/marks.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { kill } from '../testing/scripts.ts';
import { readSequence } from './sequence.ts';

const ms = 1e6;
const request = { settlesFor: 1, within: 2 };

const event = (time: number, type: string, f: string, value: unknown) => ({
  time: time * ms,
  type,
  f,
  value,
  process: 0,
  key: null,
});
const mark = (time: number, fields: object) =>
  markEvent(instant(time * ms), { id: 1, kind: 'kill', ...fields } as Mark);
const confirmed = { held: true, text: '' };

const history = [
  event(0, 'invoke', 'describeCommands', null),
  event(1, 'ok', 'describeCommands', null),
  event(1, 'invoke', 'readDump', { ...request, event: 5 }),
  event(2, 'ok', 'readDump', {}),
  mark(2, {
    mark: 'begin',
    nemesis: 'kill',
    variant: 'one',
    targets: 'n1 (primary)',
    nodes: ['n1'],
    fault: kill('n1'),
  }),
  event(2, 'invoke', 'runCommand', 'before the kill took effect'),
  event(3, 'ok', 'runCommand', 'accepted'),
  mark(4, { mark: 'begun', ...confirmed }),
  event(5, 'invoke', 'runCommand', 'reached no node'),
  event(6, 'fail', 'runCommand', null),
  event(104, 'invoke', 'runCommand', 'answered after the restart'),
  mark(204, { mark: 'end' }),
  mark(205, { mark: 'ended', ...confirmed }),
  event(206, 'ok', 'runCommand', 'accepted'),
  event(300, 'invoke', 'runCommand', 'after the failure'),
].map((one, index) => ({ ...one, index }) as HistoryEvent);

it('orders the steps by when they took effect, and keeps the pauses between them', () => {
  const { actions } = readSequence(history, fakeTest().plan, 300 * ms);
  expect(actions.map((one) => [one.at / ms, one.type === 'call' ? one.value : one.type])).toEqual([
    [0, request],
    [0, 'before the kill took effect'],
    [0, 'inject'],
    [200, 'heal'],
    [200, 'answered after the restart'],
  ]);
});
