/**
 * Tests the parsers with connections between real drivers and real servers. After its title, a capture has one line for
 * each write: `>` for the driver or `<` for the server, the bytes in Base64, and the ids that
 * `src/stored/site-ids/site-aliases.test.ts` expects.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { BSON } from 'mongodb';
import { describe, expect, test } from 'vitest';
import { type SeenSite, nameMessage } from '../../../../core/observed/messages.ts';
import { seeded } from '../../../../core/random.ts';
import { TcpConversation } from '../tcp-conversation.ts';
import { maxPieceBytes } from './reader.ts';

interface Write {
  readonly side: string;
  readonly bytes: Buffer;
}

const folder = join(import.meta.dirname, '../testing/captures');

const load = (file: string): readonly Write[] =>
  readFileSync(join(folder, file), 'utf8')
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => {
      const [side = '', bytes = ''] = line.split(' ');
      return { side, bytes: Buffer.from(bytes, 'base64') };
    });

function play(writes: readonly Write[], sessions = new Map()): readonly (readonly SeenSite[])[] {
  const conversation = new TcpConversation('api', 'db', sessions);
  return writes.map(({ side, bytes }) => {
    if (side === '<') return conversation.reply(bytes);
    const sites = conversation.request(bytes);
    conversation.arrived();
    return sites;
  });
}

const format = (site: SeenSite): string => `${site.role.padEnd(14)} ${nameMessage(site)}`;

describe.each(readdirSync(folder))('%s', (file) => {
  const writes = load(file);
  const sites = play(writes);

  test('the messages have these roles and names, and no name has the password', () => {
    const text = sites.flat().map(format).join('\n');
    expect(text).toMatchSnapshot();
    expect(text).not.toContain('hunter');
  });

  test('the sites stay the same if each byte is a write of its own', () => {
    const bytewise = writes.map(({ side, bytes }) => Array.from(bytes, (byte) => ({ side, bytes: Buffer.of(byte) })));
    const played = [...play(bytewise.flat())];
    // The first few bytes do not reveal the protocol yet, so they are unread.
    const found = bytewise.map(({ length }, index) =>
      played.splice(0, length).flatMap((own) => own.filter(({ unread }) => index > 0 || unread === undefined)),
    );
    expect(found.map((own) => [...new Set(own.map(format))])).toEqual(sites.map((own) => own.map(format)));
  });

  test('corrupted bytes give short, printable names and no error', () => {
    const random = seeded(file);
    const corrupt = (bytes: Buffer): Buffer => {
      const result = Buffer.from(random.chance(0.2) ? bytes.subarray(0, 1 + random.below(bytes.length)) : bytes);
      for (let left = random.below(random.chance(0.2) ? 200 : 4); left > 0; left--)
        result[random.below(result.length)] = random.pick([0, 0x7f, 0xff, random.below(256)]);
      return result;
    };
    const names = Array.from({ length: 40 }, () =>
      play(writes.map((write) => (random.chance(0.1) ? { ...write, bytes: corrupt(write.bytes) } : write))),
    );
    expect(names.flat(2).filter(({ request }) => !/^[ -~]{0,70}$/.test(request))).toEqual([]);
  });
});

test('a transaction of MongoDB may commit on another connection', () => {
  const writes = load('mongodb.txt');
  const commit = writes.findIndex(({ bytes }) => bytes.includes('commitTransaction'));
  const sessions = new Map();
  play(writes.slice(0, commit), sessions);
  expect(
    play(writes.slice(commit, commit + 1), sessions)
      .flat()
      .map(format),
  ).toEqual(['durable        request `commitTransaction after delete accounts {_id}`']);
});

test('a message of MongoDB keeps its name if the parser gets only its start', () => {
  const update = {
    update: 'files',
    updates: [{ q: { _id: 1 }, u: { $set: { data: 'x'.repeat(2 * maxPieceBytes) } } }],
  };
  const bytes = Buffer.concat([Buffer.alloc(21), BSON.serialize(update)]);
  bytes.writeInt32LE(bytes.length);
  bytes.writeInt32LE(2013, 12);
  expect(
    play([{ side: '>', bytes }])
      .flat()
      .map(format),
  ).toEqual(['durable        request `update files {_id} {$set: {data}}`']);
});
