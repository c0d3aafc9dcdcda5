import { expect, test } from 'vitest';
import { Heap } from '../core/heap.ts';
import { type NodeId, nodeNames } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import { instant, plus } from '../core/time.ts';
import type { System } from '../protocol/system.ts';
import { errorBody, type RequestBody, type ResponseBody } from '../protocol/wire.ts';
import type { ClientReceiver, World } from './environment.ts';
import type { Result, MembershipFault } from './faults.ts';
import { Membership } from './membership.ts';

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
   * Returns the reply to a request, given the number of requests so far. Null means no reply, and a string means that
   * the node is unreachable.
   */
  readonly answer: (node: NodeId, count: number) => ResponseBody | string | null;
  /** Returns the leader after this many requests, and the members that it reports. */
  readonly leader: (
    count: number,
  ) => { readonly node: NodeId; readonly members: readonly NodeId[]; readonly term?: number } | null;
}

/** Removes n3. Returns the requests sent, the result and the elapsed time in seconds. */
const remove = (script: Script): Outcome => runFault(script, { kind: 'membership', node: n3 });

/** Transfers the leadership to n3. */
const lead = (script: Script): Outcome => runFault(script, { kind: 'membership', node: n3, leads: true });

interface Outcome {
  requests: string[];
  result: Result<string> | null;
  seconds: number;
  open: number;
}

function runFault({ answer, leader }: Script, fault: MembershipFault): Outcome {
  const queue = new Heap<() => void>();
  let now = instant(0);
  let open = 0;
  const requests: string[] = [];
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
          requests.push(`${node} ${body.type} ${body['node'] as NodeId}`);
          const reply = answer(node, requests.length);
          if (typeof reply === 'string') queue.push(now, () => receive.undeliverable(attempt, 'before', reply));
          else if (reply !== null) queue.push(now, () => receive.reply(attempt, reply));
        },
        close: () => open--,
      };
    },
  };
  const inspect = (node: NodeId, report: (answer: Result<Inspection>) => void): void => {
    const known = leader(requests.length);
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
  return { requests, result, seconds: endedAt / 1e9, open };
}

const out = { node: n2, members: [n1, n2] };
const value = 'n3 was removed: leader n2 reports members n1 n2';

test('sends the request to the leader and confirms it from the reported members', () => {
  const outcome = remove({ answer: () => done, leader: (count) => (count === 0 ? { node: n2, members: nodes } : out) });
  expect(outcome).toEqual({ requests: ['n2 remove n3'], result: { ok: true, value }, seconds: 0, open: 0 });
});

test('follows leader hints, but not indefinitely when nodes point at each other', () => {
  const { requests, result } = remove({
    answer: (node, count) => (count > 4 && node === n2 ? done : hint(node === n1 ? n3 : n1)),
    leader: (count) => (count > 4 ? out : null),
  });
  expect(requests.slice(0, 4)).toEqual(['n1 remove n3', 'n3 remove n3', 'n1 remove n3', 'n3 remove n3']);
  expect(requests.at(-1)).toBe('n2 remove n3');
  expect(requests).toHaveLength(5);
  expect(result).toEqual({ ok: true, value });
});

test('tries the next node after an error, a refused connection or a timeout', () => {
  const { requests, result, seconds } = remove({
    answer: (_node, count) =>
      count === 3 ? null : ([errorBody(13, 'crashed'), 'connection refused'][count - 1] ?? done),
    leader: (count) => (count < 4 ? null : out),
  });
  expect(requests).toEqual(['n1', 'n2', 'n3', 'n1'].map((node) => `${node} remove n3`));
  expect(result).toEqual({ ok: true, value });
  expect(seconds).toBeCloseTo(1.3, 5);
});

test('reports the last error on timeout and closes its connection', () => {
  const { result, seconds, open } = remove({ answer: () => errorBody(11, 'no leader is known'), leader: () => null });
  expect(result).toEqual({
    ok: false,
    error: expect.stringMatching(/^n3 was not removed within 20 s: n\d: no leader is known$/) as string,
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

test('requests a transfer from the leader and confirms it from the leader of a later term', () => {
  const outcome = lead({ answer: () => done, leader: (count) => (count === 0 ? led(n2, 4) : led(n3, 5)) });
  const text = 'leadership was transferred from n2 (term 4) to n3 (term 5)';
  expect(outcome).toEqual({ requests: ['n2 hand over to n3'], result: { ok: true, value: text }, seconds: 0, open: 0 });
});

test('retries a failed transfer', () => {
  const { requests, result, seconds } = lead({
    answer: () => done,
    leader: (count) => (count < 2 ? led(n2, 4 + count) : led(n3, 6)),
  });
  expect(requests).toMatchInlineSnapshot(`
    [
      "n2 hand over to n3",
      "n2 hand over to n3",
    ]
  `);
  expect(result).toMatchObject({ ok: true });
  expect(seconds).toBeCloseTo(1.1, 5);
});

test('a transfer is not confirmed if the node already leads or wins an election first', () => {
  expect(lead({ answer: () => done, leader: () => led(n3, 4) })).toMatchInlineSnapshot(`
    {
      "open": 0,
      "requests": [],
      "result": {
        "error": "n3 is already the leader, so no transfer was requested",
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
    requests: ['n2 hand over to n3'],
    result: { ok: false, error: 'n3 became leader before the transfer started' },
  });
  // A request without a reply may have started the transfer.
  const silent = lead({ answer: () => null, leader: (count) => (count === 0 ? led(n2, 4) : led(n3, 5)) });
  expect(silent).toMatchObject({ requests: ['n2 hand over to n3'], result: { ok: true } });
});

test('a transfer is not confirmed if the term or the leader stays the same', () => {
  const same = lead({ answer: () => done, leader: (count) => (count === 0 ? led(n2, 4) : led(n3, 4)) });
  expect(same).toMatchObject({ result: { ok: false } });
  const { result, seconds, open } = lead({ answer: () => errorBody(11, 'busy'), leader: () => led(n2, 4) });
  expect(result).toEqual({
    ok: false,
    error: expect.stringMatching(/^leadership was not transferred to n3 within 20 s: n\d: busy$/) as string,
  });
  expect(seconds).toBeGreaterThanOrEqual(20);
  expect(seconds).toBeLessThan(22);
  expect(open).toBe(0);
});

const hasty = { kind: 'membership', node: n3, hasty: true } as const;

test('a hasty change completes without a reply or retry once the leader reports it', () => {
  let inspections = 0;
  const leader: Script['leader'] = () => (++inspections > 2 * nodes.length ? out : { node: n2, members: nodes });
  expect(runFault({ answer: () => null, leader }, hasty)).toEqual({
    requests: ['n2 remove n3'],
    result: { ok: true, value },
    seconds: 0.001,
    open: 0,
  });
});

test('a hasty removal is not confirmed by a node that was already missing', () => {
  const { requests, result } = runFault(
    { answer: (_node, count) => (count < 3 ? null : done), leader: () => out },
    hasty,
  );
  expect(requests).toHaveLength(3);
  expect(result).toEqual({ ok: true, value });
});

test('a hasty transfer moves on to the next node if the target wins an election first', () => {
  const script: Script = {
    answer: (_node, count) => (count === 1 ? errorBody(11, 'not now') : done),
    leader: (count) => ({ node: [n2, n3][count] ?? n1, members: nodes, term: 2 + count }),
  };
  expect(runFault(script, { ...hasty, leads: true })).toMatchObject({
    requests: ['n2 hand over to n3', 'n3 hand over to n1'],
    result: { ok: true, value: 'leadership was transferred from n3 (term 3) to n1 (term 4)' },
  });
});
