import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createFileReader } from './command-file.ts';

const parse = (text: string) =>
  text.split('\n').flatMap((content, index) => {
    const line = index + 1;
    return content
      .split(';')
      .filter(Boolean)
      .map((word) => (word === 'bad' ? { line, problem: 'it is bad' } : { line, command: word }));
  });

function save(files: Record<string, string | Buffer>): string {
  const folder = mkdtempSync(join(tmpdir(), 'harness-commands-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

const read = (path: string) => createFileReader({ parse, fileSuffix: '.sql' })(path);
const list = (path: string) => read(path).commands.map(({ value }) => `${value.fileLine} ${value.command as string}`);
const text = 'one\n\né;two';

test.each([
  ['UTF-8', text],
  ['a byte order mark', `\uFEFF${text}`],
  ['CRLF', text.replaceAll('\n', '\r\n')],
  ['CR', text.replaceAll('\n', '\r')],
  ['UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
])('a file with %s gives the same commands and lines', (_, content) => {
  expect(list(save({ 'a.sql': content }))).toEqual(['a.sql:1 one', 'a.sql:3 é', 'a.sql:3 #2 two']);
});

test('a folder is read in the order of its versions, without the files that undo them', () => {
  const names = ['10/up.sql', '10/down.sql', '2_b.SQL', '2_b.down.sql', '1_countdown.sql', 'notes.md', '.git/a.sql'];
  const folder = save(Object.fromEntries(names.map((name) => [name, 'x'])));
  expect(list(folder)).toEqual(['1_countdown.sql:1 x', '2_b.SQL:1 x', '10/up.sql:1 x']);
  expect(read(folder).skipped).toEqual(['2 down migrations (2_b.down.sql and others)']);
});

test.each([
  ['a.sql cannot be read: the encoding is neither UTF-8 nor', { 'a.sql': Buffer.from(text, 'latin1') }],
  ['a.sql, line 2: it is bad.', { 'a.sql': 'one\nbad' }],
  ['has no command', { 'a.sql': '' }],
  ['has no .sql file', { 'a.txt': 'one' }],
])('reports "%s"', (message, files) => {
  expect(() => read(save(files))).toThrow(message);
});

test('a missing file and a huge one are refused', () => {
  const folder = save({ 'a.sql': '' });
  truncateSync(join(folder, 'a.sql'), 2 ** 30);
  expect(() => read(folder)).toThrow('more than 16 MiB');
  expect(() => read(join(folder, 'b.sql'))).toThrow('does not exist');
});

test.each([
  [
    'Flyway',
    'afterMigrate R__b R__a late/V1.10__c V1_2__b V1__a U1__a afterEachMigrate beforeClean',
    'V1__a afterEachMigrate V1_2__b afterEachMigrate late/V1.10__c afterEachMigrate R__a afterEachMigrate R__b afterEachMigrate afterMigrate',
  ],
  ['Flyway without descriptions', 'R V10 V2.1 V2__b V1 B1 U10', 'B1 V2__b V2.1 V10 R'],
  ['any tool', 'v2 v1 seed', 'seed v1 v2'],
  ['Flyway with a baseline', 'V1__a V2__b B2__all V3__scale.down', 'B2__all V3__scale.down'],
  [
    'Diesel',
    '2019-04-02-101500_b/up 20160105093000_a/up 20160105093000_a/down',
    '20160105093000_a/up 2019-04-02-101500_b/up',
  ],
  [
    'any tool',
    '2024-01-05_scale_down 2024-02-01_2fa_up 2024-02-01_2fa_down',
    '2024-01-05_scale_down 2024-02-01_2fa_up',
  ],
  ['any tool', '1_a_up 1_a_down 2_scale_down 20_b', '1_a_up 2_scale_down 20_b'],
  ['Postgrator', '001.do.a 001.undo.a', '001.do.a'],
  [
    'Sqitch',
    'deploy/beds deploy/plots deploy/plots@v1 revert/beds verify/beds',
    'deploy/plots@v1 deploy/beds deploy/plots',
  ],
])('a folder of %s is read in the order of that tool', (tool, names, expected) => {
  const files = Object.fromEntries(names.split(' ').map((name) => [`${name}.sql`, 'x']));
  const plan = '%project=a\n\nplots 2026\nbeds [plots] 2026\n@v1 2026\nplots [plots@v1] 2026\n';
  const sent = list(save({ ...files, ...(tool === 'Sqitch' && { 'sqitch.plan': plan }) }));
  expect(sent.map((line) => line.split('.sql')[0]).join(' ')).toBe(expected);
});

test('a setting is reset after each file of a folder, but not after a single file', () => {
  const folder = save({ '1.sql': 'set', '2.sql': 'x' });
  const reader = createFileReader({
    parse: (content) => [
      ...parse(content),
      ...(content.startsWith('set') ? [{ line: 1, command: 'reset', resets: 'path' }] : []),
    ],
  });
  const { commands, resets } = reader(folder);
  expect(commands.map(({ value }) => value.command)).toEqual(['set', 'reset', 'x']);
  expect(resets).toEqual([{ setting: 'path', file: '1.sql', fileLine: '1.sql:1 #2' }]);
  expect(reader(join(folder, '1.sql')).commands).toHaveLength(1);
});
