/** Tests how long a run on real nodes waits for a store that has stopped serving, and what it shows meanwhile. */
import { expect, test } from 'vitest';
import { inSeconds, nanoseconds, seconds } from '../../core/time.ts';
import type { Finding } from '../../environments/environment.ts';
import { StoreTiming } from '../../protocol/store-timing.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { derivableTimes } from '../plan/plan.ts';
import { defaultsForSystem } from '../plan/timing.ts';
import { Journal } from '../history/journal.ts';
import { marksOf } from '../history/marks.ts';
import { FakeCluster } from '../testing/fake-cluster.ts';
import { cut, fakeTest } from '../testing/fake-test.ts';
import { drive } from './driver.ts';
import type { Progress } from './progress.ts';

/** The recovery deadline is 380 s with the time of the start, and 114 s without it. The main phase lasts 304 s. */
const timing = { start: seconds(190), failover: seconds(38), restart: seconds(36) };

const killAll: Nemesis['variants'][number] = {
  name: 'all',
  summary: 'All nodes.',
  minimumNodes: 1,
  plan: ({ nodes }) => ({ fault: { kind: 'kill', nodes }, targets: 'all', nodes }),
};

interface Outage {
  /** For how many seconds after the first kill has ended the store serves nothing. */
  readonly lasts: number;
  /** Whether n3 exits when it is restarted. */
  readonly exits?: true;
  /** Whether the other nodes leave status requests unanswered during the outage. */
  readonly isSilent?: true;
}

/** Returns the times of the phases in seconds since the first kill ended, and the last progress of the main phase. */
async function run({ lasts, exits, isSilent }: Outage) {
  const base = fakeTest({ nemesis: ['cut'], rate: 2 });
  const defaults = defaultsForSystem(base.system, { environment: 'docker', timing });
  const times = Object.fromEntries(derivableTimes.map((name) => [name, seconds(defaults[name])]));
  const plan = { ...base.plan, ...times, environment: 'docker', timing, derived: derivableTimes } as const;
  const selections = base.selections.map((one) => ({ ...one, nemesis: cut, variants: [killAll] }));
  const findings: Finding[] = [];
  let healedAt = Infinity;
  const isDown = (now: number): boolean => now >= healedAt && now < healedAt + lasts * 1e9;
  const cluster: FakeCluster = new FakeCluster({
    findings,
    heal: () => {
      if (exits && healedAt === Infinity)
        cluster.world.after(seconds(1), () => {
          findings.push({ kind: 'exit', node: 'n3', at: cluster.world.now(), text: 'n3 exited' } as Finding);
        });
      healedAt = Math.min(healedAt, cluster.world.now());
      return { ok: true, value: 'started' };
    },
    refuses: (_node, now, active) => active.length > 0 || isDown(now),
    inspect: (node, now) =>
      cluster.active.size > 0 || (isDown(now) && (isSilent || (exits && node === 'n3')))
        ? { ok: false, error: 'down' }
        : { ok: true, value: { role: node === 'n1' ? 'leader' : 'follower', term: 1 } },
  });
  Object.assign(cluster.world, { timing: new StoreTiming(timing) });
  const journal = new Journal(null);
  let last: Progress | undefined;
  const onProgress = (progress: Progress): void => void (last = progress.phase === 'main' ? progress : last);
  const { signal } = new AbortController();
  await drive({ test: { ...base, plan, selections }, cluster, journal, signal, onProgress });
  const since = (at: number): number => Math.round(inSeconds(nanoseconds(at - healedAt)));
  const phases = marksOf(journal.events).flatMap(({ mark, at }) =>
    mark.mark === 'phase' ? [[mark.phase, since(at)]] : [],
  );
  return { at: Object.fromEntries(phases) as Record<string, number>, last, events: journal.events };
}

test('after the exit of a node, an outage ends the run without a wait for a start', async () => {
  const { at, last } = await run({ lasts: Infinity, exits: true });
  expect(at).toMatchInlineSnapshot(`
    {
      "converge": 159,
      "end": 159,
      "final": 129,
      "heal": 114,
      "main": -101,
      "quiesce": 114,
    }
  `);
  expect(last?.outage).toMatchInlineSnapshot(`
    {
      "maxWait": 15,
      "text": "nothing has succeeded for 190 s; n3 exited",
    }
  `);
});

test('nodes that may still be starting get the whole deadline, also after the exit of another node', async () => {
  const { at } = await run({ lasts: Infinity, exits: true, isSilent: true });
  expect(at).toMatchInlineSnapshot(`
    {
      "converge": 425,
      "end": 425,
      "final": 395,
      "heal": 380,
      "main": -101,
      "quiesce": 380,
    }
  `);
});

test('a store that reports that it is ready, but serves nothing, gets its deadline only once', async () => {
  const { events } = await run({ lasts: Infinity });
  const healedAt = marksOf(events).findLast(({ mark }) => mark.mark === 'ended')?.at ?? 0;
  // The deadline, and the pause before the last retry of a final read.
  expect(Math.round(((events.at(-1)?.time ?? 0) - healedAt) / 1e9)).toBe(381);
});

test('a slow store that returns within its deadline gets its final reads', async () => {
  const { events, last } = await run({ lasts: 350, isSilent: true });
  expect(events.findLast(({ process }) => process !== 'nemesis')?.type).toBe('ok');
  expect(last?.outage).toBeUndefined();
});
