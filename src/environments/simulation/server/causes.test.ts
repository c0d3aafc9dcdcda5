import { expect, test } from 'vitest';
import { milliseconds } from '../../../core/time.ts';
import { nameCause } from '../../../core/observed/unread-sites.ts';
import { Causes, type ConnectionCauses } from './causes.ts';
import type { Side } from './protocols/protocol.ts';

/** The test's client has a connection to an API. The API and a worker each have one to a broker. */
function setUp() {
  let now = 0;
  const causes = new Causes<string>(() => now);
  const wait = (time: number): void => void (now += milliseconds(time));
  const links = {
    front: causes.connect('clients', 'api'),
    api: causes.connect('api', 'broker'),
    worker: causes.connect('worker', 'broker'),
  };
  wait(1_000);
  /** Writes, delivers the write 0.1 ms later, and returns its cause. */
  const send = (link: ConnectionCauses, side: Side = 'caller'): string => {
    const { cause } = link.write(side);
    wait(0.1);
    link.deliver(side);
    return nameCause(cause);
  };
  /** Makes a call that counts as returned. */
  const call = (f: string): void => {
    causes.start('clients', { kind: 'call', f })();
    send(links.front);
  };
  return { ...links, causes, wait, send, call };
}

test('a call causes the writes of every service that it reaches', () => {
  const { call, send, api, worker } = setUp();
  call('buy');
  expect([send(api), send(worker, 'server'), send(worker)]).toEqual(['`buy`', '`buy`', '`buy`']);
});

test('a write long after the last data, or after the host has reacted to it, is caused by a timer', () => {
  const { call, send, wait, api, front } = setUp();
  call('buy');
  wait(50);
  const late = send(api);
  call('buy');
  send(front, 'server');
  wait(5);
  expect([late, send(api)]).toEqual(['a timer', 'a timer']);
});

test('a timer names the call that is waiting for its host', () => {
  const { causes, send, wait, front, api, worker } = setUp();
  const endCall = causes.start('clients', { kind: 'call', f: 'buy' });
  send(front);
  wait(50);
  const during = [send(api), send(worker)];
  endCall();
  wait(50);
  expect([...during, send(api)]).toEqual(['a timer during `buy`', 'a timer', 'a timer']);
});

test('a heartbeat does not hide the call on which a host is still working', () => {
  const { call, send, wait, api } = setUp();
  call('buy');
  const heartbeat = [send(api, 'server'), send(api)];
  wait(5);
  expect([...heartbeat, send(api)]).toEqual(['a timer', 'a timer', '`buy`']);
});

test('a reaction goes on after a sync', () => {
  const { causes, call, send, wait, api, front } = setUp();
  call('buy');
  send(front, 'server');
  causes.startSync('api');
  wait(4);
  expect(send(api)).toBe('`buy`');
});

test('a delayed reply belongs to the request on its own connection', () => {
  const { call, send, wait, api, worker } = setUp();
  send(worker);
  call('buy');
  send(api);
  wait(4);
  expect([send(worker, 'server'), send(api, 'server')]).toEqual(['a timer', '`buy`']);
});

test('the greeting and the first request on a new connection belong to the call that has opened it', () => {
  const { causes, call, send, wait } = setUp();
  call('buy');
  const db = causes.connect('api', 'db');
  wait(5);
  db.accept();
  expect([send(db, 'server'), send(db)]).toEqual(['`buy`', '`buy`']);
});

test('a call outranks a health check at the same instant', () => {
  const { causes, send, wait, front } = setUp();
  causes.start('clients', { kind: 'call', f: 'buy' });
  causes.start('clients', { kind: 'health-check' });
  const first = send(front);
  wait(5);
  causes.start('clients', { kind: 'health-check' });
  expect([first, send(front)]).toEqual(['`buy`', 'a health check']);
});
