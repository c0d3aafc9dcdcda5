import { expect, test } from 'vitest';
import { Heap } from '../core/heap.ts';
import { type NodeId, nodeNames } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import { instant, plus } from '../core/time.ts';
import type { System } from '../protocol/system.ts';
import { errorBody, type RequestBody, type ResponseBody } from '../protocol/wire.ts';
import type { ClientReceiver, World } from './environment.ts';
import type { Result, Fault } from './faults.ts';
import { Membership } from './membership.ts';

type MembershipFault = Extract<Fault, { kind: 'membership' }>;

const nodes = nodeNames(3);
const [n1, n2, n3] = nodes as [NodeId, NodeId, NodeId];
const system = {
  kind: 'protocol',
  name: 'council',
  membership: {
    change: ({ type, node }: { type: string; node: NodeId }): RequestBody => ({ type, node }),
    transfer: (to: NodeId): RequestBody => ({ type: 'hand over to', node: to }),
    members: ({ members }: Inspection) => members as readonly NodeId[],
  },
} as unknown as System;

const done: ResponseBody = { type: 'done' };
const hint = (leader: NodeId): ResponseBody => errorBody(11, `ask ${leader}`, { leader });

interface Script {
  /**
   * The reply to a request, by the number of requests so far. Null: no reply. A text: the node could not be reached.
   */
  readonly answer: (node: NodeId, count: number) => ResponseBody | string | null;
  /** The leader after this many requests, and the members that it reports. */
  readonly leader: (
    count: number,
  ) => { readonly node: NodeId; readonly members: readonly NodeId[]; readonly term?: number } | null;
}

/** Removes n3, and returns the requests, the answer and the time in seconds. */
const remove = (script: Script): Played => play(script, { kind: 'membership', node: n3 });

/** Transfers the leadership to n3. */
const lead = (script: Script): Played => play(script, { kind: 'membership', node: n3, leads: true });

interface Played {
  asked: string[];
  result: Result<string> | null;
  seconds: number;
  open: number;
}

function play({ answer, leader }: Script, fault: MembershipFault): Played {
  const queue = new Heap<() => void>();
  let now = instant(0);
  let open = 0;
  const asked: string[] = [];
  const world: World = {
    now: () => now,
    after: (delay, fire) => {
      let live = true;
      queue.push(plus(now, delay), () => live && fire());
      return () => (live = false);
    },
    connect: (_client, receive: ClientReceiver) => {
      open++;
      return {
        request: (attempt, node, body) => {
          asked.push(`${node} ${body.type} ${body['node'] as NodeId}`);
          const said = answer(node, asked.length);
          if (typeof said === 'string') queue.push(now, () => receive.undeliverable(attempt, 'before', said));
          else if (said !== null) queue.push(now, () => receive.reply(attempt, said));
        },
        close: () => open--,
      };
    },
  };
  const inspect = (node: NodeId, report: (answer: Result<Inspection>) => void): void => {
    const known = leader(asked.length);
    queue.push(now, () =>
      report({
        ok: true,
        value: known?.node === node ? { role: 'leader', term: known.term ?? 2, members: known.members } : { role: 'x' },
      }),
    );
  };
  let result: Result<string> | null = null;
  let endedAt = 0;
  new Membership({ system, nodes, world, faults: { inspect } }).inject(fault, (given) => {
    expect(result).toBe(null);
    result = given;
    endedAt = now;
  });
  for (let fire = queue.nextAt; fire < Infinity; fire = queue.nextAt) {
    now = instant(fire);
    queue.pop()?.();
  }
  return { asked, result, seconds: endedAt / 1e9, open };
}

const out = { node: n2, members: [n1, n2] };
const value = 'n3 is no member any more: the leader n2 shows n1 n2';

test('the leader is asked, and the members that it then shows are the proof', () => {
  const played = remove({ answer: () => done, leader: (count) => (count === 0 ? { node: n2, members: nodes } : out) });
  expect(played).toEqual({ asked: ['n2 remove n3'], result: { ok: true, value }, seconds: 0, open: 0 });
});

test('hints are followed, and nodes that point at each other are not followed for ever', () => {
  const { asked, result } = remove({
    answer: (node, count) => (count > 4 && node === n2 ? done : hint(node === n1 ? n3 : n1)),
    leader: (count) => (count > 4 ? out : null),
  });
  expect(asked.slice(0, 4)).toEqual(['n1 remove n3', 'n3 remove n3', 'n1 remove n3', 'n3 remove n3']);
  expect(asked.at(-1)).toBe('n2 remove n3');
  expect(asked).toHaveLength(5);
  expect(result).toEqual({ ok: true, value });
});

test('a node that refuses, cannot be reached or says nothing is left for the next one', () => {
  const { asked, result, seconds } = remove({
    answer: (_node, count) =>
      count === 3 ? null : ([errorBody(13, 'crashed'), 'connection refused'][count - 1] ?? done),
    leader: (count) => (count < 4 ? null : out),
  });
  expect(asked).toEqual(['n1', 'n2', 'n3', 'n1'].map((node) => `${node} remove n3`));
  expect(result).toEqual({ ok: true, value });
  expect(seconds).toBeCloseTo(1.3, 5);
});

test('a request that is not carried out in time is an error with its reason, and leaves nothing open', () => {
  const { result, seconds, open } = remove({ answer: () => errorBody(11, 'no leader is known'), leader: () => null });
  expect(result).toEqual({
    ok: false,
    error: expect.stringMatching(/^n3 was not taken out within 20 s: n\d: no leader is known$/) as string,
  });
  expect(seconds).toBeGreaterThanOrEqual(20);
  expect(seconds).toBeLessThan(22);
  expect(open).toBe(0);
});

test('a reported success that no leader confirms is not accepted', () => {
  const { result } = remove({ answer: () => done, leader: () => ({ node: n2, members: nodes }) });
  expect(result).toMatchObject({ ok: false });
});

const led = (node: NodeId, term: number) => ({ node, members: nodes, term });

test('the leader is asked to hand over, and who leads a later term is the proof', () => {
  const played = lead({ answer: () => done, leader: (count) => (count === 0 ? led(n2, 4) : led(n3, 5)) });
  const words = 'n3 leads term 5 after it was handed over to it; before, n2 led term 4';
  expect(played).toEqual({ asked: ['n2 hand over to n3'], result: { ok: true, value: words }, seconds: 0, open: 0 });
});

test('a transfer that did not succeed is repeated', () => {
  const { asked, result, seconds } = lead({
    answer: () => done,
    leader: (count) => (count < 2 ? led(n2, 4 + count) : led(n3, 6)),
  });
  expect(asked).toMatchInlineSnapshot(`
    [
      "n2 hand over to n3",
      "n2 hand over to n3",
    ]
  `);
  expect(result).toMatchObject({ ok: true });
  expect(seconds).toBeCloseTo(1.1, 5);
});

test('a node that already leads, or became leader without a transfer, proves nothing', () => {
  expect(lead({ answer: () => done, leader: () => led(n3, 4) })).toMatchInlineSnapshot(`
    {
      "asked": [],
      "open": 0,
      "result": {
        "error": "n3 led already, so nobody was asked to hand over to it",
        "ok": false,
      },
      "seconds": 0,
    }
  `);
  const refused = lead({
    answer: () => errorBody(11, 'not now'),
    leader: (count) => (count === 0 ? led(n2, 4) : led(n3, 5)),
  });
  expect(refused).toMatchObject({
    asked: ['n2 hand over to n3'],
    result: { ok: false, error: 'n3 came to lead before anybody handed over to it' },
  });
  // Where nobody can say whether it was begun, it may have been.
  const silent = lead({ answer: () => null, leader: (count) => (count === 0 ? led(n2, 4) : led(n3, 5)) });
  expect(silent).toMatchObject({ asked: ['n2 hand over to n3'], result: { ok: true } });
});

test('a leader of the same term, and one that stays, prove nothing', () => {
  const same = lead({ answer: () => done, leader: (count) => (count === 0 ? led(n2, 4) : led(n3, 4)) });
  expect(same).toMatchObject({ result: { ok: false } });
  const { result, seconds, open } = lead({ answer: () => errorBody(11, 'busy'), leader: () => led(n2, 4) });
  expect(result).toEqual({
    ok: false,
    error: expect.stringMatching(/^n3 did not take the leadership over within 20 s: n\d: busy$/) as string,
  });
  expect(seconds).toBeGreaterThanOrEqual(20);
  expect(seconds).toBeLessThan(22);
  expect(open).toBe(0);
});

const hasty = { kind: 'membership', node: n3, hasty: true } as const;

test('a hasty operator needs no answer if the leader shows the change, and does not ask again', () => {
  let looks = 0;
  const leader: Script['leader'] = () => (++looks > 2 * nodes.length ? out : { node: n2, members: nodes });
  expect(play({ answer: () => null, leader }, hasty)).toEqual({
    asked: ['n2 remove n3'],
    result: { ok: true, value },
    seconds: 0.001,
    open: 0,
  });
});

test('a hasty operator does not take a node that was missing anyway for the proof of its request', () => {
  const { asked, result } = play({ answer: (_node, count) => (count < 3 ? null : done), leader: () => out }, hasty);
  expect(asked).toHaveLength(3);
  expect(result).toEqual({ ok: true, value });
});

test('an heir that comes to lead by itself is asked to hand over, if the operator is hasty', () => {
  const script: Script = {
    answer: (_node, count) => (count === 1 ? errorBody(11, 'not now') : done),
    leader: (count) => ({ node: [n2, n3][count] ?? n1, members: nodes, term: 2 + count }),
  };
  expect(play(script, { ...hasty, leads: true })).toMatchObject({
    asked: ['n2 hand over to n3', 'n3 hand over to n1'],
    result: { ok: true, value: 'n1 leads term 4 after it was handed over to it; before, n3 led term 3' },
  });
});
