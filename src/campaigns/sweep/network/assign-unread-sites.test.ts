import { expect, test } from 'vitest';
import { type SeenSite, isSite, nameMessage } from '../../../core/observed/messages.ts';
import { type SizeName, toExactSize } from '../../../core/observed/unread-sites.ts';
import { site } from '../testing/fake-service.ts';
import { assignUnreadSites } from './assign-unread-sites.ts';

type Sizes = { readonly [Name in SizeName]?: number };

function unread(sizes: Sizes, more: object = {}): SeenSite {
  const exact = Object.fromEntries(Object.entries(sizes).map(([name, size]) => [name, toExactSize(size)]));
  const replyNumber = sizes.reply === undefined ? undefined : 1;
  return site(JSON.stringify(more), { unread: { cause: { kind: 'timer' }, replyNumber, sizes: exact, ...more } });
}

const assign = (all: readonly SeenSite[], isRoutine = true): readonly SeenSite[] =>
  assignUnreadSites(
    all.map((one) => ({ site: one })),
    () => isRoutine,
  ).map((one) => one.site);

const names = (...all: readonly Sizes[]): readonly string[] => [
  ...new Map(assign(all.map((sizes) => unread(sizes))).map((one) => [one.id, nameMessage(one)])).values(),
];

const requests = (...sizes: readonly number[]): readonly Sizes[] => sizes.map((request) => ({ request }));

test('sizes that differ only by their data share a site, and others do not', () => {
  expect(names(...requests(118, 121, 124, 60, 62))).toEqual([
    'message of a timer (about 120 bytes)',
    'message of a timer (about 62 bytes)',
  ]);
});

test('requests of many sizes are divided only at the widest gaps', () => {
  expect(names(...requests(10, 15, 100, 115, 1_000, 1_200, 9_000))).toHaveLength(4);
});

test('replies are divided by their request, and the shortest kind is set apart', () => {
  const replies = [5, 40, 80].map((reply) => ({ request: 100, reply }));
  expect(names(...replies, { request: 200, reply: 5 })).toEqual([
    'reply to message of a timer (about 100 bytes, answered with about 5)',
    'reply to message of a timer (about 100 bytes, answered with about 80)',
    'reply to message of a timer (about 200 bytes, answered with about 5)',
  ]);
});

test('messages without a position are told apart by the message before them', () => {
  expect(names(...[0, 90, 200].map((previous) => ({ request: 30, previous })), { request: 90, previous: 30 })).toEqual([
    '1st message of a timer (about 30 bytes)',
    'message of a timer (about 30 bytes, after one of about 90)',
    'message of a timer (about 30 bytes, after one of about 200)',
    'message of a timer (about 90 bytes)',
  ]);
});

test('a stored site finds the messages whose size is nearest to its own, and only with its cause and position', () => {
  const [small, large] = JSON.parse(JSON.stringify(assign(requests(60, 120).map((sizes) => unread(sizes)))));
  const found = [unread({ request: 1 }), unread({ request: 90 }), unread({ request: 91 }), unread({ request: 9_999 })];
  expect(found.map((seen) => [isSite(seen, small), isSite(seen, large)])).toEqual([
    [true, false],
    [true, false],
    [false, true],
    [false, true],
  ]);
  const others = [{ position: 2 }, { cause: { kind: 'call', f: 'buy' } }].map((more) => unread({ request: 60 }, more));
  expect(others.map((seen) => isSite(seen, small))).toEqual([false, false]);
});

test('the ids stay the same if another listing sees slightly different sizes', () => {
  const ids = (...sizes: readonly number[]) => assign(requests(...sizes).map((one) => unread(one))).map(({ id }) => id);
  expect(ids(60, 120)).toEqual(ids(63, 125));
});

test('a message on a new connection is a handshake, unless the service connects routinely', () => {
  const connecting = [unread({ request: 1 }, { isConnecting: true })];
  const all = [assign(connecting, false), assign(connecting), assign([unread({ request: 1 })], false)];
  expect(all.flat().map(({ role }) => role)).toEqual(['handshake', 'durable', 'durable']);
});

test('a handshake has one site, whatever has opened the connection', () => {
  const [timer, buy, refund] = [{ kind: 'timer' }, { kind: 'call', f: 'buy' }, { kind: 'call', f: 'refund' }].map(
    (cause) => unread({ request: 300 }, { cause, position: 1, isConnecting: true }),
  ) as [SeenSite, SeenSite, SeenSite];
  const [one, other] = assign([timer, buy], false) as [SeenSite, SeenSite];
  expect([one.id, nameMessage(one), isSite(refund, one)]).toEqual([
    other.id,
    '1st message on a new connection (about 300 bytes)',
    true,
  ]);
});

test('a timer during a call gets a site of its own, unless that has happened only once', () => {
  const during = (f: string): SeenSite => unread({ request: 30 }, { cause: { kind: 'timer', f } });
  expect(assign([during('buy'), during('buy'), during('list')]).map(nameMessage)).toEqual([
    'message of a timer during `buy` (about 30 bytes)',
    'message of a timer during `buy` (about 30 bytes)',
    'message of a timer (about 30 bytes)',
  ]);
});
