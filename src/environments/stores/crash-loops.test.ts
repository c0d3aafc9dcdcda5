import { expect, onTestFinished, test } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { type Duration, seconds } from '../../core/time.ts';
import { listWaits } from '../../core/waits.ts';
import { type Member, namedMember } from '../../protocol/members.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { type Activity, CrashLoops } from './crash-loops.ts';

/** `at` returns the service's state in a second, or the code with which it exits then. */
type Scripted = Partial<Member> & { readonly at: (second: number) => Activity | number };

const listening: Activity = { kind: 'listening' };
const silent = (process = 'db'): Activity => ({ kind: 'silent', processes: [process] });
const needs = (service: string) => ({ dependencies: [{ service, condition: 'service_started' as const }] });
const api: Scripted = { node: 'n1' as NodeId, software: 'app', command: ['api'], at: () => 1 };

/** Plays up to 200 s of a start. Returns the second in which it fails, or null. */
function play(scripted: { readonly [name: string]: Scripted }, start?: Duration, system: Partial<StoreSystem> = {}) {
  const services = Object.entries(scripted).map(([name, one]) => ({ ...namedMember(name), ...one }));
  const origin = { kind: 'pods', nodes: [], members: services };
  let second = 0;
  const loops = new CrashLoops({ ...system, kind: 'store', origin } as unknown as StoreSystem, {
    start,
    now: () => seconds(second),
  });
  onTestFinished(() => loops[Symbol.dispose]());
  for (; second < 200; second++) {
    const states = services.map(({ at }) => at(second));
    const activities = states.map((state) => (typeof state === 'number' ? silent() : state));
    for (const [index, { name }] of services.entries()) {
      const code = states[index];
      const log = Array.from({ length: second + 1 }, (_, line) => `${name} line ${line}\n`).join('');
      if (typeof code === 'number' && loops.record(name, { code, how: `exited with code ${code}`, log }))
        loops.judge(name, activities);
    }
    try {
      loops.requireNoneOverdue();
    } catch {
      return { failedAt: second, loops };
    }
  }
  return { failedAt: null, loops };
}

test.each<[string, Parameters<typeof play>[0], number | null]>([
  ['no other service', {}, 31],
  ['a database that listens after 100 s', { db: { at: (second) => (second < 100 ? silent() : listening) } }, 130],
  ['a pending health check', { db: { at: (second) => (second < 60 ? { kind: 'starting' } : listening) } }, 90],
  ['a service that starts late', { db: { at: (second) => (second < 20 ? { kind: 'down' } : listening) } }, 50],
  ['an idle service', { db: { at: () => silent('sleep infinity') } }, 31],
  [
    "a migration in the service's image",
    {
      db: { at: () => listening },
      migrate: {
        ...needs('db'),
        software: 'app',
        command: ['migrate'],
        at: (second) => (second < 50 ? silent('migrate') : { kind: 'down' }),
      },
    },
    80,
  ],
  ['a service that never listens', { db: { at: () => silent() } }, null],
  ['a running job', { job: { exits: true, at: (second) => (second < 70 ? silent() : { kind: 'down' }) } }, 100],
  ['a one-shot service that is restarted', { seed: { at: (second) => (second % 2 === 0 ? 0 : { kind: 'down' }) } }, 33],
  ['another crash loop', { db: { at: () => 1 } }, 31],
  [
    'a database that stops exiting',
    { db: { at: (second) => (second < 28 ? 1 : second < 80 ? silent() : listening) } },
    110,
  ],
])('a crash loop next to %s', (_title, others, failedAt) => {
  expect(play({ api, ...others }).failedAt).toBe(failedAt);
});

test('a service may exit until its database listens, and for as long as the user says', () => {
  const db: Scripted = { at: (second) => (second < 100 ? silent() : listening) };
  const until = (last: number): Scripted => ({ ...api, at: (second) => (second <= last ? 1 : listening) });
  const starts = [
    play({ api: until(129), db }),
    play({ api: until(150), db }),
    play({ api: until(150), db }, seconds(60)),
    play({ api: until(150), db }, undefined, { declaredStartWithin: seconds(60) }),
    play({ api: until(150), db }, undefined, { startWithin: seconds(300) }),
  ];
  expect(starts.map(({ failedAt }) => failedAt)).toEqual([null, 130, null, null, 130]);
});

test('a service that is not a node ends the start only if a node depends on it', () => {
  const node = { ...api, at: () => listening };
  const other = { at: () => 1 };
  const starts = [play({ node, other }), play({ node: { ...node, ...needs('other') }, other })];
  expect(starts.map(({ failedAt }) => failedAt)).toEqual([null, 31]);
});

test('a service that has used up its restarts is no longer in a crash loop', () => {
  const { loops } = play({ api });
  loops.record('api', { code: 1, how: 'exited with code 1', log: 'no API key', isFinal: true });
  expect([loops.isLooping('api'), listWaits().map(({ describe }) => describe())]).toEqual([false, [null]]);
});

test('the error names the service that a crash loop may be waiting for, and quotes a longer log', () => {
  const { loops } = play({ api, db: { at: () => silent() } });
  loops.record('api', { code: 1, how: 'exited with code 1', log: 'connecting\nno database' });
  expect(loops.toError().message).toMatchInlineSnapshot(`
    "api exited 201 times during the start. It last exited with code 1: no database
    Its log ends with
        connecting
        no database
    api may be waiting for db, which is not ready."
  `);
});

test('the progress and the error name each service, its exits and its last line', () => {
  const { loops } = play({ api, db: { at: () => 2 } });
  expect([...listWaits().map(({ describe }) => describe() as string), loops.toError().message].join('\n'))
    .toMatchInlineSnapshot(`
    "api to stay up: it has exited 32 times; its last line was "api line 31"
    db to stay up: it has exited 32 times; its last line was "db line 31"
    api exited 32 times during the start. It last exited with code 1: api line 31
    db exited 32 times during the start. It last exited with code 2: db line 31
    api and db were still exiting after 30 s. Fix the cause, or allow more time with startWithin or --timing start=120s."
  `);
  loops[Symbol.dispose]();
  expect(listWaits()).toEqual([]);
});
