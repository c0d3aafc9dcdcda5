import { describe, expect, it } from 'vitest';
import type { ObservedMessage } from '../../environments/environment.ts';
import { stores } from '../../../systems/stores/index.ts';
import { catalogue } from '../../catalogue/built-in.ts';
import { simulated } from '../environments.ts';
import { findFirstTimeout, findTimerPeriod, planCalibration } from './calibration.ts';

let nextId = 0;

/** `at` is in milliseconds. The message arrives at once. */
const sent = (at: number, from: string, to: string, body: object): ObservedMessage => ({
  from,
  to,
  frame: JSON.stringify({ src: from, dest: to, body: { ...body, msg_id: nextId++ } }),
  sentAt: at * 1e6,
  receivedAt: at * 1e6,
  fate: 'delivered',
});

const period = (messages: readonly ObservedMessage[]): number | null => findTimerPeriod(messages, ['n0', 'n1']);

describe('findTimerPeriod', () => {
  it('finds the period of gossip whose content keeps changing', () => {
    expect(period([500, 1000, 1500].map((at) => sent(at, 'n0', 'n1', { type: 'gossip', at })))).toBe(500e6);
  });

  it('finds the period of retries that are interleaved', () => {
    const messages = [0, 1, 2].flatMap((value) => [
      sent(100 * value, 'c0', 'n0', { type: 'add', value }),
      ...[0, 1000, 2000].map((at) => sent(at + 100 * value, 'n0', 'n1', { type: 'add', value })),
    ]);
    expect(period(messages)).toBe(1000e6);
  });

  it('ignores clients, and messages that react to an input', () => {
    const messages = [100, 200, 300].flatMap((at) => [
      sent(at, 'c0', 'n0', { type: 'read' }),
      sent(at, 'n0', 'c0', { type: 'read_ok' }),
    ]);
    expect(period(messages)).toBeNull();
  });
});

describe('findFirstTimeout', () => {
  const first = (requestAt: number) =>
    findFirstTimeout(
      [sent(550, 'n0', 'n1', {}), sent(requestAt, 'c0', 'n0', {}), sent(450, 'n0', 'n1', {})],
      ['n0', 'n1'],
    );

  it('is the silence before the first message between nodes', () => expect(first(200)).toBe(450e6));
  it('is unknown if that message follows a request', () => expect(first(449)).toBeNull());
});

it('a calibration run of one second can be planned for the workload commands, which has default nemeses', () => {
  const request = { system: 'etcd', workload: 'commands', seed: 1 };
  const observer = { emit: () => {}, writeReports: async () => {} };
  const { plan } = planCalibration(
    { request, chosen: simulated(), catalogue: { ...catalogue, systems: stores }, store: '', observer },
    3,
    1,
  );
  expect(plan.nemeses).toEqual(['none']);
});
