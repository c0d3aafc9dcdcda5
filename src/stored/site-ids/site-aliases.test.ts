import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isAtSite } from '../../core/observed/disk-calls.ts';
import { type SeenSite, isSite } from '../../core/observed/messages.ts';
import type { Fault } from '../../environments/faults.ts';
import { readStack } from '../../environments/simulation/disk/call-stack.ts';
import { TcpConversation } from '../../environments/simulation/server/tcp-conversation.ts';
import { markSites, siteAliasesFor } from './site-aliases.ts';

const oldFault = { kind: 'packets', weather: { type: 'message', site: { id: 'a', format: 1 } } } as unknown as Fault;

type Write = Buffer | string;

/** Plays writes of the caller, which arrive at once, and replies, which are in a list. Returns the sites of each. */
function play(...writes: (Write | [Write])[]): readonly (readonly SeenSite[])[] {
  const conversation = new TcpConversation('api', 'db', new Map(), undefined, siteAliasesFor([oldFault]));
  return writes.map((write) => {
    if (Array.isArray(write)) return conversation.reply(Buffer.from(write[0]));
    const sites = conversation.request(Buffer.from(write));
    conversation.arrived();
    return sites;
  });
}

function withLength(text: string): Buffer {
  const bytes = Buffer.from(`\0\0\0\0${text}`);
  bytes.writeInt32BE(bytes.length);
  return bytes;
}

const startup = withLength('\0\u0003\0\0user\0app\0\0');
const query = (sql: string): Buffer => Buffer.concat([Buffer.from('Q'), withLength(`${sql}\0`)]);
const command = (...words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
const tlsHello = '\u0016\u0003\u0001\0\u0040\u0001';
const psync: Parameters<typeof play> = [command('PSYNC', '?', '-1'), ['+CONTINUE\r\n']];

test.each<[string, string, Parameters<typeof play>]>([
  ['5fd2ec', 'SET *', [command('SET', 'order_17', '1')]],
  ['1d4598', 'POST /*/Create', ['POST /shop.v1.Orders/Create HTTP/1.1\r\n\r\n']],
  ['071c2f', 'PUB orders created', ['PUB orders.created 17\r\n']],
  ['f5e83f', 'unreadable data', [tlsHello]],
  ['44382e', 'COMMIT', [startup, query('BEGIN'), query('SELECT to_archive()'), query('COMMIT')]],
  ['e033ce', 'REPLCONF ACK', [...psync, command('REPLCONF', 'ACK', '1')]],
])('the id %s of the former site `%s` still finds its message', (id, request, writes) => {
  const [seen] = play(...writes).at(-1) as [SeenSite];
  expect([seen.request === request, isSite(seen, { id, from: 'api', to: 'db', request })]).toEqual([false, true]);
});

test('a current id does not find the messages that formerly had its name', () => {
  const [[hidden], [numbered]] = play(command('SET', 'k1'), command('SET', 'order_17')) as [[SeenSite], [SeenSite]];
  expect([hidden.request, isSite(numbered, hidden)]).toEqual(['SET *', false]);
});

test('a message has former ids only in a run that needs them, and they are never saved', () => {
  const bytes = Buffer.from(command('SET', 'order_17', '1'));
  const [current] = new TcpConversation('api', 'db', new Map()).request(bytes) as [SeenSite];
  expect(isSite(current, { ...current, id: '5fd2ec' })).toBe(false);
  expect(JSON.stringify(play(bytes))).toBe(JSON.stringify([[current]]));
});

/** `captures.test.ts` describes these files. */
const captures = join(import.meta.dirname, '../../environments/simulation/server/testing/captures');

test.each(readdirSync(captures))('each id in %s finds its write, or the write that completes its message', (file) => {
  const lines = readFileSync(join(captures, file), 'utf8').trim().split('\n').slice(1);
  const writes = lines.map((line) => {
    const [side, text = '', ...ids] = line.split(' ');
    return { side, bytes: Buffer.from(text, 'base64'), ids };
  });
  const sites = play(...writes.map(({ side, bytes }): Write | [Write] => (side === '<' ? [bytes] : bytes)));
  const lost = writes.flatMap(({ side, ids }, index) => {
    const completing = sites.find((own, at) => at >= index && writes[at]?.side === side && own.length > 0) ?? [];
    return ids.filter((id) => !completing.some((seen) => isSite(seen, { id, from: '', to: '', request: '' })));
  });
  expect(lost).toEqual([]);
});

test('a disk call is at a site that was recorded without the frames of a Python extension', () => {
  const siteOf = (previous: string, ...frames: readonly (readonly [file: string, name: string])[]) => {
    const text = frames.map(([file, name]) => `${file}\t${name.length}\t${file}\t${name}\n`).join('');
    return { call: 'write', file: 'db', previous, ...readStack(text, siteAliasesFor([oldFault])) } as const;
  };
  const site = siteOf('sync db', ['libc.so.6', 'write'], ['_db.cpython-313.so', 'flush']);
  expect(['write', 'pwrite'].map((name) => isAtSite(site, siteOf('', ['libc.so.6', name])))).toEqual([true, false]);
});

test.each([
  [{ kind: 'packets', weather: { type: 'message', site: { id: 'a' } } }, true],
  [{ kind: 'disk', trouble: { type: 'call', site: { stack: 'a' } } }, true],
  [{ kind: 'packets', weather: { type: 'message', site: { id: 'a', unread: {} } } }, false],
  [{ kind: 'disk', trouble: { type: 'call' } }, false],
  [{ kind: 'kill' }, false],
])('the upgrade of a script with the fault %j marks a site: %s', (fault, isMarked) => {
  const script = { actions: [{ type: 'inject', fault }] };
  const scripts = [script, markSites(script) as typeof script];
  expect(scripts.map(({ actions }) => siteAliasesFor(actions.map((one) => one.fault as Fault)) !== undefined)).toEqual([
    false,
    isMarked,
  ]);
});
