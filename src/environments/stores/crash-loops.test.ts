import { expect, onTestFinished, test } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { type Duration, seconds } from '../../core/time.ts';
import { listWaits } from '../../core/waits.ts';
import { type ComposeService, outlineProject, outlineService } from '../../protocol/compose-project.ts';
import type { ServiceSystem } from '../../protocol/system.ts';
import { type Activity, CrashLoops } from './crash-loops.ts';

/** `at` returns the service's state in a second, or the code with which it exits then. */
type Scripted = Partial<ComposeService> & { readonly at: (second: number) => Activity | number };

const listening: Activity = { kind: 'listening' };
const silent = (process = 'db'): Activity => ({ kind: 'silent', processes: [process] });
const needs = (service: string) => ({ dependencies: [{ service, condition: 'service_started' as const }] });
const api: Scripted = { node: 'n1' as NodeId, origin: 'app', command: ['api'], at: () => 1 };

/** Plays up to 200 s of a start. Returns the second in which it fails, or null. */
function play(scripted: { readonly [name: string]: Scripted }, start?: Duration) {
  const services = Object.entries(scripted).map(([name, one]) => ({ ...outlineService(name), ...one }));
  const project = { ...outlineProject([], []), services };
  let second = 0;
  const loops = new CrashLoops({ project } as unknown as ServiceSystem, { start, now: () => seconds(second) });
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

const worker = { origin: 'app', command: ['work'], at: () => silent('work') };

test.each<[string, Parameters<typeof play>[0], number | null]>([
  ['no other service', {}, 31],
  ['a database that listens after 100 s', { db: { at: (second) => (second < 100 ? silent() : listening) } }, 130],
  ['a pending health check', { db: { at: (second) => (second < 60 ? { kind: 'starting' } : listening) } }, 90],
  ['a service that starts late', { db: { at: (second) => (second < 20 ? { kind: 'down' } : listening) } }, 50],
  ['an idle service', { db: { at: () => silent('sleep infinity') } }, 31],
  ['a worker', { db: { at: () => listening }, worker: { ...worker, ...needs('db') } }, 31],
  [
    'a silent service that declares a port',
    { db: { at: () => listening }, worker: { ...worker, ...needs('db'), ports: [1] } },
    null,
  ],
  ['a silent service that may be a database', { worker }, null],
  ['a silent dependency', { api: { ...api, ...needs('worker') }, worker }, null],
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
  ];
  expect(starts.map(({ failedAt }) => failedAt)).toEqual([null, 130, null]);
});

test('a service that is not a node ends the start only if a node depends on it', () => {
  const [node, other] = [{ ...api, at: () => listening }, { at: () => 1 }];
  const starts = [play({ node, other }), play({ node: { ...node, ...needs('other') }, other })];
  expect(starts.map(({ failedAt }) => failedAt)).toEqual([null, 31]);
});

test('the progress and the error name each service, its exits and its last line', () => {
  const { loops } = play({ api, db: { at: () => 2 } });
  expect([...listWaits().map(({ describe }) => describe()), loops.toError().message].join('\n')).toMatchInlineSnapshot(`
    "api to stay up: it has exited 32 times, last with "api line 31"
    db to stay up: it has exited 32 times, last with "db line 31"
    api keeps exiting (32 times so far). It last exited with code 1: api line 31
    Its log ends with
        api line 31
    db keeps exiting (32 times so far). It last exited with code 2: db line 31
    Its log ends with
        db line 31
    The exits continued for 30 s after the other services had started. Fix their cause, or add --timing start=120s if the start needs more time."
  `);
  loops[Symbol.dispose]();
  expect(listWaits()).toEqual([]);
});
