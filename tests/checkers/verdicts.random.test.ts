/**
 * One property test for all checkers. A correct history passes, a history with a planted anomaly fails, and neither
 * verdict depends on how the history is spelled. A correct history is never violated when it shows less. If a value moves into an unknown field, a verdict that changes names
 * that field.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type FormatName, type HistoryEvent, type Value, consistencyModels, modelsAndLevels } from 'knossos-ts';
import { afterAll, expect, test } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { type Random, seeded } from '../../src/core/random.ts';
import { type Context, type Spelling, type Store, generate, hasTimeouts } from './histories.ts';
import { moves } from './moved-fields.ts';
import { type Input, routes } from './routes.ts';
import * as stores from './stores.ts';

const folder = mkdtempSync(join(tmpdir(), 'verdicts-'));
afterAll(() => rmSync(folder, { recursive: true }));

interface Subject {
  readonly store: (context: Context) => Store;
  /** The names of routes. `run NAME` stands for all checkers of that workload. */
  readonly routes: readonly string[];
  /** The spelling of the values, if they cannot be numbers. */
  readonly value?: Spelling['value'];
}

const committed = (parts: Value): Value => ({ committed: true, parts });
const asText = (number: number): Value => `v${number}`;
const isModel = (name: string): boolean => (consistencyModels as readonly string[]).includes(name);
const asFlags = (names: readonly string[]): readonly string[] => names.map((name) => `--models ${name}`);
const levels = asFlags(modelsAndLevels.filter((name) => !isModel(name)));

const subjects: { readonly [name: string]: Subject } = {
  registers: {
    store: stores.register('write'),
    routes: ['--model register', ...asFlags(consistencyModels), 'run converge'],
  },
  'registers with cas': {
    store: stores.register('write', 'cas'),
    routes: ['detected', '--model cas-register', '--workload lin-kv', 'run register', 'run lin-kv', 'run kvraft1'],
  },
  inserts: { store: stores.register('insert'), routes: ['--model put-if-absent', 'run insert', 'run coins'] },
  'transactions on registers': {
    store: stores.transactions('r', 'w'),
    routes: ['detected', '--model key-value', ...levels, '--workload txn-rw-register'],
  },
  'transactions on lists': {
    store: stores.transactions('r', 'append'),
    routes: ['detected', '--model list-append', ...levels, '--workload txn-list-append'],
  },
  "a run's transactions on registers": {
    store: stores.transactions('read', 'write', committed),
    routes: ['run wr', 'run txn-rw-register'],
  },
  "a run's transactions on lists": {
    store: stores.transactions('read', 'append', committed),
    routes: ['run append', 'run txn-list-append'],
  },
  'versioned registers': { store: stores.versionedRegisters, routes: ['run txn-bank'] },
  sets: {
    store: stores.collection('add', 'elements'),
    routes: ['detected', '--model set', '--model eventual-set', 'run set'],
  },
  'one set': { store: stores.collection('add', 'read', false), routes: ['detected', '--workload g-set', 'run g-set'] },
  broadcasts: {
    store: stores.collection('broadcast', 'read', false),
    routes: ['detected', '--workload broadcast', 'run broadcast'],
  },
  lists: { store: stores.collection('append', 'read'), routes: ['--model list-append'] },
  counters: {
    store: stores.counter('increment', 'count'),
    routes: ['detected', '--model counter', '--model eventual-counter', 'run counter'],
  },
  'one counter': {
    store: stores.counter('add', 'read', false),
    routes: ['--workload g-counter', '--workload pn-counter', 'run g-counter', 'run pn-counter'],
  },
  strings: { store: stores.text('append', 'get'), routes: ['detected', '--model append-string', 'run kvraft'] },
  queues: {
    store: stores.queue,
    routes: ['detected', '--model fifo-queue', '--model unordered-queue', '--model total-queue', 'run queue'],
  },
  mutexes: { store: stores.lock(false), routes: ['detected', '--model mutex'] },
  'owned locks': { store: stores.lock(true), routes: ['--model owned-lock', 'run lock'] },
  bank: { store: stores.bank, routes: ['detected', '--model bank'] },
  "a store's logs": { store: stores.log(true), routes: ['--workload log', 'run log'] },
  "a program's logs": { store: stores.log(false), routes: ['--workload log', 'run kafka'] },
  "Maelstrom's logs": { store: stores.kafka(false), routes: ['--workload kafka', '--workload log'] },
  "Jepsen's logs": { store: stores.kafka(true), routes: ['--workload log'] },
  watches: { store: stores.watch, routes: ['run watch'] },
  echoes: { store: stores.echo((text) => text), routes: ['run echo'], value: asText },
  "Maelstrom's echoes": { store: stores.echo((echo) => ({ echo })), routes: ['--workload echo'], value: asText },
  ids: { store: stores.uniqueIds, routes: ['--workload unique-ids', 'run unique-ids'] },
  jobs: { store: stores.jobs, routes: ['run jobs'] },
  invariants: { store: stores.orders, routes: ['run invariants'] },
  commands: { store: stores.raftLog, routes: ['run raft'] },
};

const routesOf = (subject: Subject): readonly string[] =>
  [...routes.keys()].filter((name) => subject.routes.some((own) => name === own || name.startsWith(`${own} `)));

/** The anomalies that a checker rightly allows, as `route: anomaly`. */
const allowedAnomalies: readonly RegExp[] = [
  / at-least-once-log: duplicate message$/,
  / at-least-once-jobs: duplicate job$/,
  // Convergence concerns only the final values, and finality only that a confirmed payee does not change.
  /^run \w+ eventual: \w+ read$/,
  / finality: garbage value$/,
];

/** The rewrites that a route may refuse, as `route: rewrite`. */
const allowedRefusals: readonly RegExp[] = [
  // Maelstrom's protocols fix the types of these values and keys.
  /^--workload (lin-kv|txn-list-append|txn-rw-register): (values|keys) as/,
  /^--workload (broadcast|g-set|echo): values as/,
  // Maelstrom records the key of a register within its value.
  /^--workload lin-kv: .* in (jsonl|csv|operations-json)$/,
];

test('every checker has a subject', () => {
  const covered = new Set(Object.values(subjects).flatMap(routesOf));
  expect([...routes.keys()].filter((name) => !covered.has(name))).toEqual([]);
});

let flips = 0;
const spellings: { readonly [name: string]: Partial<Spelling> } = {
  'the same values': {},
  'values as strings': { value: asText },
  'values as pairs': { value: (number) => [number, 'x'] },
  'values as lists': { value: (number) => [[number]] },
  'values as maps': { value: (id) => (flips++ % 2 === 0 ? { id, tag: 'x' } : { tag: 'x', id }) },
  'keys as strings': { key: (number) => `k${number}` },
  'keys as tuples': { key: (number) => ['topic', number] },
  'keys as maps': { key: (partition) => ({ topic: 't', partition }) },
};

const formats: readonly FormatName[] = ['edn', 'jsonl', 'json', 'csv', 'operations-json'];

const withOtherProcesses = (events: readonly HistoryEvent[]): readonly HistoryEvent[] =>
  events.map((event) => ({ ...event, process: 5000 - 7 * (event.process as number) }));

/** Turns some `ok` completions into `info`. Their clients continue as new processes. */
function withTimeouts(events: readonly HistoryEvent[], random: Random): readonly HistoryEvent[] {
  const renamed = new Map<HistoryEvent['process'], number>();
  const probability = random.pick([0.02, 0.1, 0.3]);
  return events.map((event) => {
    const process = renamed.get(event.process) ?? event.process;
    if (event.type !== 'ok' || !random.chance(probability)) return { ...event, process };
    renamed.set(event.process, 1000 + event.index);
    return { ...event, process, type: 'info', value: null };
  });
}

/** Keeps a prefix. Its open calls become `info`, with or without a completion. */
function cut(events: readonly HistoryEvent[], random: Random): readonly HistoryEvent[] {
  const prefix = events.slice(0, events.length - 1 - random.below(random.pick([8, events.length - 2])));
  if (random.chance(0.5)) return prefix;
  const open = [...new Map(prefix.map((event) => [event.process, event])).values()].filter(
    ({ type }) => type === 'invoke',
  );
  const { time } = prefix.at(-1)!;
  const ends = open.map(({ process, f, key }, at) => ({
    process,
    f,
    key,
    index: prefix.length + at,
    time: time + at + 1,
  }));
  return [...prefix, ...ends.map((event): HistoryEvent => ({ ...event, type: 'info', value: null }))];
}

async function trial(subject: Subject, seed: number, problems: string[]): Promise<void> {
  const random = seeded(seed).fork('rewrites');
  for (const isBroken of [false, true]) {
    for (const name of routesOf(subject)) {
      // A run names its own keys, and writes no file.
      const isRun = name.startsWith('run ');
      const plain: Spelling = {
        value: subject.value ?? ((number) => number),
        key: isRun ? asText : (number) => number,
      };
      const { events, anomaly = 'correct' } = generate(subject.store, seed, plain, isBroken);
      const base: Input = { events, format: 'edn', path: join(folder, 'history'), isCut: false };
      const check = routes.get(name)!;
      const first = await check(base);
      const report = (rewrite: string, { valid, why }: typeof first): void =>
        void problems.push(`seed ${seed}, ${name}, ${anomaly}, ${rewrite}: ${valid}. ${why}`);
      const isViolated = isBroken && !allowedAnomalies.some((one) => one.test(`${name}: ${anomaly}`));
      const mayBeUnknown = !isViolated && hasTimeouts(seed);
      if (first.valid !== !isViolated && !(mayBeUnknown && first.valid === 'unknown')) report('as generated', first);
      const spelling = random.pick(Object.keys(spellings).filter((one) => !(isRun && one.startsWith('keys'))));
      const format = random.pick(formats);
      const respelled = generate(subject.store, seed, { ...plain, ...spellings[spelling] }, isBroken).events;
      const rewrite = `${spelling} in ${format}`;
      const rewritten = { ...base, events: random.chance(0.5) ? withOtherProcesses(respelled) : respelled, format };
      const second = await check(rewritten);
      const mayRefuse = second.valid === 'refused' && allowedRefusals.some((one) => one.test(`${name}: ${rewrite}`));
      if (second.valid !== first.valid && !mayRefuse) report(rewrite, second);
      if (!isRun) {
        const [what, createMove] = random.pick(Object.entries(moves));
        const { field, apply } = createMove(random.pick(['shelf', 'wing_b', 'Xyz']));
        const edit = (line: string): string => JSON.stringify(apply(JSON.parse(line) as Parameters<typeof apply>[0]));
        const moved = await check({ ...base, format: 'jsonl', edit });
        const isNamed = moved.valid === 'refused' || moved.ignoredFields?.includes(field) === true;
        if ((moved.valid !== first.valid && !isNamed) || (moved.valid === false && first.valid === true && !isBroken))
          report(`${what} moved to ${field}`, moved);
      }
      if (isBroken) continue;
      const source = mayRefuse ? base : rewritten;
      const isCut = random.chance(0.5);
      const third = await check({ ...source, isCut, events: (isCut ? cut : withTimeouts)(source.events, random) });
      if (third.valid === false || third.valid === 'refused')
        report(`${rewrite}, ${isCut ? 'cut' : 'with timeouts'}`, third);
    }
  }
}

const firstSeed = Number(process.env['FIRST_SEED'] ?? 1);

test.for(Object.entries(subjects))('%s', { timeout: 0 }, async ([, subject]) => {
  const problems: string[] = [];
  const seeds = sampleSize(2, 6, 300);
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) await trial(subject, seed, problems);

  expect(problems.slice(0, 200)).toEqual([]);
});
