/** Runs the same seeded commands with harness, and with a copy whose wording is replaced by placeholders. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { writeProgram } from '../integration/gossip-program.ts';
import { replaceText } from '../integration/simulated-stores.ts';
import { smallStores } from '../integration/small-stores.ts';
import { TempProject, program } from '../integration/temp-project.ts';
import { buildWithPlaceholders, toPlaceholder } from './placeholders.ts';

const copy = new TempProject();
const project = smallStores();
let reworded = '';

/** An echo node that executes `statement` for each message. */
const echoNode = (statement: string): string => `#!/usr/bin/env -S python3 -S
import json, sys, threading, time
def spin():
    while time.time() > 0: pass
for message in map(json.loads, sys.stdin):
    body = message['body']
    ${statement}
    reply = {**body, 'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)
`;

/** A recovery that crashes if it cannot create its file, and exits if it cannot write or read it. */
const recovery = `recover(void) {
  char id;
  if (access("id", F_OK) == 0) return check(read(open("id", O_RDONLY), &id, 1) == 1);
  int file = creat("id", 0644);
  if (file < 0 && errno == EIO) *(volatile char *)0 = 0;
  check(write(file, "1", 1) == 1);
}`;

/** A store that never dequeues a value. */
const lossyQueue = `store('lossy-queue', [here('lossy-queue')], {
  claim: 'total-queue',
  client: (address) => ({ enqueue: (key, value) => call(address, 'set ' + key + ' ' + value), dequeue: () => null, drain: () => [] }),
}),`;

const compile = (name: string) => execFileSync('cc', ['-o', name, 'truncate-then-write.c'], { cwd: project.folder });

beforeAll(async () => {
  reworded = await buildWithPlaceholders(copy.folder);
  if (whyNoServers !== null) return;
  writeProgram(project, 'crashing.py', echoNode("assert body['msg_id'] < 5"));
  writeProgram(
    project,
    'spinning.py',
    echoNode("if body.get('node_id') == 'n3': threading.Thread(target=spin).start()"),
  );
  replaceText(project, 'harness.config.mjs', 'systems: [', `systems: [${lossyQueue}`);
  compile('lossy-queue');
  replaceText(project, 'truncate-then-write.c', 'recover(void) {}', recovery);
  compile('truncate-then-write');
});

afterAll(() => {
  for (const one of [copy, project]) one[Symbol.dispose]();
});

/** The fields that depend on the real time. The search for `alsoImpossible` has a time limit. */
const unrepeatable = new Set(['durations', 'seconds', 'startedAt', 'alsoImpossible']);

/** Parses JSON, and blanks every sentence. The words of an anomaly's name that `original` lacks are translated back. */
const parseFacts = (json: string, original: string): unknown =>
  JSON.parse(json, (key, value: unknown) => {
    if (unrepeatable.has(key)) return undefined;
    if (typeof value !== 'string') return value;
    // The hash of a trace covers the text of its steps.
    if (key === 'hash' || key === 'trace') return '';
    if (key === 'anomaly')
      return value.replaceAll(/\S+/g, (word) => (original.includes(word) ? word : toPlaceholder(word)));
    return value.includes(' ') ? '' : value.replaceAll(/\d{8}T[\d.]+Z/g, '');
  });

/** Runs the commands in an empty results folder. Returns their exit codes and JSON, and the saved reports and scripts. */
async function observe(harness: string, commands: readonly string[]) {
  rmSync(project.path('store'), { recursive: true, force: true });
  // The supervisor of the copy must not stay in the user's cache.
  const env = harness === program ? {} : { XDG_CACHE_HOME: copy.path('cache') };
  const results = [];
  for (const command of commands) {
    const words = [harness, ...command.split(' '), '--json'];
    results.push(await execa(process.execPath, words, { cwd: project.folder, env, reject: false }));
  }
  const files = existsSync(project.path('store'))
    ? readdirSync(project.path('store'), { recursive: true, encoding: 'utf8' })
    : [];
  const saved = files
    .filter((file) => /^(?!latest)[^/]+\/\d[^/]+\/(?:results|script)\.json$/.test(file))
    .toSorted()
    .map((file) => readFileSync(project.path('store', file), 'utf8'));
  const printed = results.map(({ stdout }) => stdout).filter((text) => text !== '');
  const text = [...results.map(({ stderr }) => stderr), ...printed, ...saved].join('\n');
  return { exitCodes: results.map(({ exitCode }) => exitCode), documents: [...printed, ...saved], text };
}

interface Case {
  readonly title: string;
  readonly commands: readonly string[];
  readonly exitCodes: readonly number[];
  /** Parts of the JSON, which show that the case covers what it should. */
  readonly shows?: readonly string[];
  /** A part of a message. */
  readonly wording: string;
}

const keyStep = '"isDecisive": true';
const script = '"actions": [';
const explore = 'explore --seed 1 --jobs 1 --no-shrink';
const sweep = 'sweep disk --seed 1 --jobs 1 --no-shrink';
const echo = `${explore} --workload echo --node-count 4 --seeds 2`;

const protocols: readonly Case[] = [
  {
    title: 'a stale read of a protocol',
    commands: [`${explore} --system raft --bug stale-read`, 'shrink'],
    exitCodes: [1, 1],
    shows: ['"anomaly": "stale read"', keyStep, script],
    wording: 'was acknowledged',
  },
  {
    title: 'a protocol without a claim',
    commands: [`${explore} --system cache --set leases=off --seeds 6`],
    exitCodes: [2],
    wording: 'claims nothing',
  },
  {
    title: 'inconclusive runs of a protocol',
    commands: [`${explore} --system raft --rate 0.1 --time-limit 1 --nemesis none --seeds 6`],
    exitCodes: [2],
    wording: 'was inconclusive',
  },
];

const supervised: readonly Case[] = [
  {
    title: 'a program that crashes',
    commands: [`${echo} --bin ./crashing.py`],
    exitCodes: [1],
    wording: 'exited with',
  },
  {
    title: 'a program that spins',
    commands: [`${echo} --bin ./spinning.py`],
    exitCodes: [2],
    wording: 'without waiting',
  },
  {
    title: 'a sweep of the first start of a store',
    commands: [`${sweep} --system truncate-then-write --site recover`],
    exitCodes: [0],
    shows: ['crashed', 'refused', 'exited', 'passed'].map((outcome) => `"outcome": "${outcome}"`),
    wording: 'failed with',
  },
  {
    title: 'a store that loses queued values',
    commands: ['test --system lossy-queue --workload queue --env sim --time-limit 1 --seed 1'],
    exitCodes: [1],
    shows: ['"anomaly": "lost message"'],
    wording: 'was lost',
  },
];

it.for([...protocols, ...supervised].map((one) => [one.title, one] as const))(
  'placeholders change no result for %s',
  async ([, one], { skip }) => {
    skip(supervised.includes(one) && whyNoServers !== null, whyNoServers ?? '');
    const { commands, exitCodes, shows = [], wording } = one;
    const original = await observe(program, commands);
    const changed = await observe(reworded, commands);

    expect.soft(original.exitCodes).toEqual(exitCodes);
    expect.soft([...shows, wording].filter((part) => !original.text.includes(part))).toEqual([]);
    expect.soft([wording, toPlaceholder(wording)].map((part) => changed.text.includes(part))).toEqual([false, true]);
    expect.soft(changed.exitCodes).toEqual(exitCodes);
    const [expected, actual] = [original, changed].map(({ documents }) =>
      documents.map((json) => parseFacts(json, original.text)),
    );
    expect(actual).toEqual(expected);
  },
);
