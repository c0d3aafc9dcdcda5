import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { secretReference } from '../../core/secrets.ts';
import { longFork } from '../../run/facts/anomalies.ts';
import { type Entry, readEntries } from './entries.ts';
import { planEntry, writeEntry } from './keep.ts';
import { findLike } from './open-entries.ts';
import { judgeEntry } from './replay-entry.ts';
import { appliesTo, toTested } from './tested.ts';

const root = mkdtempSync(join(tmpdir(), 'harness-entries-'));
afterAll(() => rmSync(root, { recursive: true }));

function folderWith(files: { readonly [name: string]: string | Buffer }): string {
  const folder = mkdtempSync(join(root, 'failures-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const stale = { kind: 'violation', claim: 'linearizable', anomaly: 'stale read' } as const;
const lost = { ...stale, anomaly: 'lost write' };
const tested = { system: 'kv', workload: 'register', options: 'a=1, b=2' };
const content = { note: 'für <b>', state: 'open', tolerate: true, tested: [tested], symptoms: [stale] } as const;
const json = (more: object = {}): string => JSON.stringify({ ...content, ...more }, null, 2);
const entry = (more: Partial<Entry> = {}, refusal?: string) => ({ ...content, name: 'a', path: '', refusal, ...more });

it('a script is a fixed entry, unless an entry names it', () => {
  const script = '{ "plan": {}, "script": {} }';
  const files = { 'a.json': json({ script: { file: 'a.script.json', symptoms: [] } }), 'a.script.json': script };
  const entries = readEntries(folderWith({ ...files, 'b.json': script, 'c/script.json': script, 'README.md': '' }));
  expect(entries.map(({ name, state }) => `${name} ${state}`)).toEqual(['a open', 'b fixed', 'c fixed']);
});

it.each(['utf8', 'utf16le'] as const)('reads an entry that Windows has saved as %s', (encoding) => {
  const bytes = Buffer.from(`\ufeff${json({ state: 'Open' }).replaceAll('\n', '\r\n')}`, encoding);
  expect(readEntries(folderWith({ 'a.JSON': bytes }))).toMatchObject([{ ...content, name: 'a' }]);
});

it.each([
  ['{', 'it cannot be read as JSON'],
  [json({ tolerated: true }), 'the field tolerated is unknown'],
  [json({ state: undefined }), 'the field state is missing'],
  [json({ tolerate: 'no' }), 'tolerate: Invalid type'],
  [json({ symptoms: [] }), 'symptoms: expected at least one symptom'],
  [json({ script: { file: 'gone.json', symptoms: [] } }), 'its script'],
])('refuses malformed entry %#, with its file and the cause', (text, cause) => {
  expect(() => readEntries(folderWith({ 'a.json': text }))).toThrow(
    `a.json is not a valid entry of the folder of failures: ${cause}`,
  );
});

it('keeping a run extends the named entry, and otherwise takes an unused name', () => {
  const folder = folderWith({ 'kv-lost-write.json': json() });
  writeEntry(planEntry(folder, { tested, symptoms: [lost] }, {}));
  writeEntry(planEntry(folder, { tested, symptoms: [lost, stale] }, { name: 'kv-lost-write' }));
  expect(readEntries(folder)).toMatchObject([
    { name: 'kv-lost-write-2', tolerate: false, symptoms: [lost] },
    { ...content, name: 'kv-lost-write', symptoms: [stale, lost] },
  ]);
  expect(() => planEntry(folder, { tested, symptoms: [lost] }, { name: '../x' })).toThrow('cannot be named');
});

const crash = { kind: 'finding', finding: 'exit', message: 'panic: hole' } as const;

it('refuses an entry of a newer format', () => {
  expect(() => readEntries(folderWith({ 'a.json': json({ schema: 4 }) }))).toThrow('a.json has format 4');
});

it.each([
  [{ symptoms: [crash] }, true],
  [{ symptoms: [stale] }, false],
  [{ schema: 2, symptoms: [crash] }, false],
  [{ schema: 2, symptoms: [crash], matchesAliases: true }, true],
])('an entry with %j matches the aliases of symptoms: %s', (fields, isNeeded) => {
  const entries = readEntries(folderWith({ 'a.json': json(fields) })).map((one) => ({ ...one, refusal: undefined }));
  const alias = fields.symptoms[0] as typeof crash;
  expect(findLike([{ ...crash, message: 'hole', alias }], entries) !== undefined).toBe(isNeeded);
});

it('a cycle in an entry of format 1 also stands for a long fork', () => {
  const cycle = { ...stale, anomaly: 'G-nonadjacent cycle' };
  const read = (more: object) =>
    readEntries(folderWith({ 'a.json': json({ ...more, symptoms: [cycle] }) }))[0]?.symptoms;
  expect([read({}), read({ schema: 2 })]).toEqual([[cycle, { ...cycle, anomaly: longFork }], [cycle]]);
});

it.each([
  [crash, { symptoms: [crash] }],
  [lost, { symptoms: [crash, lost], matchesAliases: true }],
])('keeping %j rewrites an entry of format 1, which matches aliases until all are confirmed', (symptom, fields) => {
  const folder = folderWith({ 'a.json': json({ symptoms: [crash] }) });
  writeEntry(planEntry(folder, { tested, symptoms: [symptom] }, { name: 'a' }));
  expect(JSON.parse(readFileSync(join(folder, 'a.json'), 'utf8'))).toEqual({ schema: 3, ...content, ...fields });
});

it('an entry applies only to its system, workload and options', () => {
  const changes = [{ options: 'b=2,a=1' }, { options: 'a=1' }, { workload: 'set' }, { system: 'db' }];
  expect(changes.map((one) => appliesTo(content, { ...tested, ...one }))).toEqual([true, false, false, false]);
});

it('a failure is tolerated only if one entry has all its symptoms, and no entry objects', () => {
  const silent = { kind: 'finding', finding: 'exit' } as const;
  const results = [
    findLike([stale], [entry()]),
    findLike([stale], [entry({}, 'its script no longer fails')]),
    findLike([stale], [entry(), entry({ tolerate: false })]),
    findLike([stale, lost], [entry(), entry({ symptoms: [lost] })]),
    findLike([silent], [entry({ symptoms: [silent] })]),
    findLike([], [entry()]),
  ];
  expect(results.map((like) => like?.isTolerated)).toEqual([true, false, false, undefined, undefined, undefined]);
});

it.each([
  ['open', ['no longer fails', 'inconclusive', 'still fails', 'fails differently']],
  ['fixed', ['passes', 'inconclusive', 'regression', 'fails differently']],
] as const)('judges the replays of an entry that is %s', (state, statuses) => {
  const own = entry({ state, script: { file: '', symptoms: [lost] } });
  const replays = [
    { kind: 'valid' },
    { kind: 'unknown' },
    { kind: 'violated', symptoms: [lost] },
    { kind: 'finding', symptoms: [{ kind: 'finding', finding: 'liveness' }] },
  ] as const;
  expect(replays.map((replay) => judgeEntry(own, replay))).toEqual(statuses);
});

it('an entry applies only to a file in the same folder, unless it was stored without folders', () => {
  const inFolder = (folder: string) => toTested(tested, `config=${folder}package.json`);
  const kept = (folder: string) => {
    const failures = folderWith({});
    writeEntry(planEntry(failures, { tested: inFolder(folder), symptoms: content.symptoms }, { name: 'a' }));
    return readEntries(failures)[0] as Entry;
  };
  const older = { tested: [{ ...tested, options: 'config=package.json' }] };
  const covered = (known: Pick<Entry, 'tested'>) =>
    ['/etc/safe/', '/etc/unsafe/', '', `${process.cwd()}/`].map((folder) => appliesTo(known, inFolder(folder)));

  expect([kept('/etc/safe/'), kept(''), older].map(covered)).toEqual([
    [true, false, false, false],
    [false, false, true, true],
    [true, true, true, true],
  ]);
});

it('a folder of the project is the same in every checkout', () => {
  expect(toTested(tested, `config=${process.cwd()}/conf/safe/kv.conf`).folders).toEqual({ config: 'conf/safe' });
});

it('the tested options have no secret and no folder', () => {
  const set = `binary=/opt/ci/17/db, password=${secretReference('password')}, url=pg://app:hunter2@db/x, keys=3`;
  expect(toTested(tested, set).options).toMatchInlineSnapshot(`"binary=db, url=pg://app:[redacted]@db/x, keys=3"`);
});

it.each([
  ['open', ['a']],
  ['fixed', ['a', 'a.script']],
])('the earlier script of an entry that is %s gives the entries %j', (state, names) => {
  const scripts = { 'a.script.json': '{ "plan": {} }', 'a.script-2.json': '{ "plan": {} }' };
  const folder = folderWith({
    ...scripts,
    'a.json': json({ state, script: { file: 'a.script-2.json', symptoms: [] } }),
  });
  expect(readEntries(folder).map(({ name }) => name)).toEqual(names);
});
