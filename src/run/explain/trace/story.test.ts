import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import type { Fault } from '../../../environments/faults.ts';
import type { LogLine } from '../../../report/incident.ts';
import type { StorySentence, TracedMessage } from '../../../report/message-trace.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { nameRoles } from '../names.ts';
import { type Focus, findFocus } from './focus.ts';
import type { StorySources } from './story-event.ts';
import { tellStory } from './story.ts';
import { crashFocus } from './testing/focus.ts';
import type { DataLoss } from '../../../core/observed/fault-effects.ts';

const ms = 1e6;
const n1 = nodeId('n1');
const n2 = nodeId('n2');
const n3 = nodeId('n3');

const tell = (more: Partial<StorySources>): readonly StorySentence[] =>
  tellStory({
    focus: crashFocus(),
    nodes: [n1, n2, n3],
    operations: [],
    faults: [],
    messages: [],
    log: [],
    roles: [],
    disruptions: [],
    isComplete: true,
    startUpLog: [],
    changes: [],
    classify: (text) => (text.includes('k1') ? 'related' : 'general'),
    ...more,
  });

const line = (at: number, node: string, text: string): LogLine => ({ at: at * ms, node, text });

function logged(id: number, fault: Fault, nodes: readonly string[], from: number, to: number): LoggedFault {
  const answer = { held: true, text: '' };
  return {
    begin: { mark: 'begin', id, nemesis: fault.kind, variant: '', targets: '', nodes, fault },
    requested: 0,
    confirmed: 0,
    healRequested: 0,
    healConfirmed: 0,
    begunAt: from * ms,
    endedAt: (to + 50) * ms,
    active: { from: from * ms, to: to * ms },
    proof: answer,
    healed: answer,
    effects: [],
  };
}

test('a story links a needed duplicate to the step that it caused, and ends with the failure', () => {
  const body = '{"type":"vote-reply","term":1,"granted":true}';
  const vote: TracedMessage = {
    id: 7,
    from: n2,
    to: n1,
    type: 'vote-reply',
    body,
    sentAt: 100 * ms,
    receivedAt: 400 * ms,
    fate: 'duplicate',
  };
  const disturbances = [
    { kind: 'clock-offset', node: n3, by: -12 * ms },
    { kind: 'duplicated', from: n2, to: n1, type: 'vote-reply', at: 100 * ms, delay: 300 * ms },
  ] as const;
  const story = tell({
    focus: crashFocus({ disturbances }),
    messages: [vote],
    log: [line(400, n1, 'counted the vote of n2'), line(401, n2, 'stored k1 = 1'), line(402, n3, 'stored k1 = 1')],
    roles: [leader(0, n3, 1), leader(400, n1, 2)],
  });
  expect(story.map(({ text }) => text)).toMatchInlineSnapshot(`
    [
      "The clock of n3 was 12 ms behind.",
      "n1 received another copy of n2's vote-reply {term: 1, granted: true} 300 ms after it was sent, then counted the vote of n2, then became leader in term 2.",
      "n2 and n3 stored k1 = 1.",
      "n1 crashed: two leaders in term 2",
    ]
  `);
  expect(story[1]).toMatchObject({ during: { from: 100 * ms, to: 400 * ms }, messages: [7] });
});

test('a story dates a restart by the timeline, and omits restarts after faults that are not its own', () => {
  const cut = [n2, n3].flatMap((other) => [[n1, other] as const, [other, n1] as const]);
  const faults = [
    logged(1, { kind: 'partition', cut }, [n1], 100, 200),
    logged(2, { kind: 'kill', nodes: [n2] }, [n2], 300, 400),
  ];
  const story = tell({
    focus: crashFocus({ faults }),
    log: [n2, n3].flatMap((node) => [line(425, node, `recovered ${node}`), line(425, node, 'ready')]),
    roles: [{ at: 425 * ms, node: n2, role: 'follower', term: 1, leads: false }],
    disruptions: [{ node: n2, state: 'down', from: 300 * ms, to: 425 * ms, fault: 2 }],
  });
  expect(story.map(({ text, faults: ids }) => `${text} ${ids.join()}`.trim())).toMatchInlineSnapshot(`
    [
      "The network cut n1 off from n2 and n3 for 100 ms. 1",
      "n2 was killed, restarted 125 ms later and recovered n2. 2",
      "n1 crashed: two leaders in term 2",
    ]
  `);
});

const lostBytes = (node: string, bytes: number, path: string): DataLoss => ({
  kind: 'lost-data',
  node,
  bytes,
  metadataChanges: 0,
  tornWrites: 0,
  paths: [path],
  fileCount: 1,
});

test('a story says what a server lost with its power', () => {
  const fault = logged(1, { kind: 'kill', nodes: [n1], power: true }, [n1], 100, 2000);
  const [first] = tell({
    focus: crashFocus({ kind: 'store', faults: [{ ...fault, effects: [lostBytes(n1, 600, 'wal')] }] }),
  });
  expect(first?.text).toBe('n1 lost power and, with it, 600 unsynced bytes in wal.');
});

test('a story omits lines like those of the startup, and keeps other lines', () => {
  const log = [
    line(101, n2, 'voted for n1 in term 2'),
    line(104, n2, 'truncated entry 2'),
    line(107, n3, 'disk is full'),
  ];
  expect(marked({ log, startUpLog: [line(1, n2, 'voted for n3 in term 1')] })).toEqual([
    'n2 truncated entry 2.',
    'n3 logged “disk is full”.',
  ]);
});

test('a long story has 8 sentences in time order, and keeps an early rare line', () => {
  const routine = Array.from({ length: 300 }, (_, index) =>
    line(2 + index, `n${1 + (index % 3)}`, `stored k1 = ${index}`),
  );
  const kinds = Array.from({ length: 26 }, (_, index) => String.fromCodePoint(97 + index));
  const others = kinds.flatMap((kind, index) =>
    Array.from({ length: 2 }, (_, count) =>
      line(400 + 10 * index + count, `n${2 + (index % 2)}`, `event ${kind} ${count}`),
    ),
  );
  const story = tell({ log: [line(1, n1, 'compacted the log'), ...routine, ...others] });
  const times = story.map(({ during }) => during.to);
  expect(story).toHaveLength(8);
  expect(times).toEqual(times.toSorted((one, other) => one - other));
  expect(story[0]?.text).toMatch(/^n1 compacted the log/);
});

const write = (id: number, from: number, to: number): Operation => ({
  id,
  process: id,
  f: 'write',
  key: 'k1',
  input: id,
  output: null,
  type: 'ok',
  called: from,
  returned: to,
  invokedAt: from * ms,
  completedAt: to * ms,
});

test('a story says which operations overlap, and dates each by its completion', () => {
  const story = tell({ focus: crashFocus({ evidence: [write(1, 10, 40), write(2, 20, 30), write(3, 40, 50)] }) });
  expect(story.slice(0, -1).map(({ at, text }) => `${at / ms} ${text}`)).toEqual([
    '30 Process 2 wrote 2 to key k1, concurrently with process 1.',
    '40 Process 1 wrote 1 to key k1, concurrently with process 2.',
    '50 Process 3 wrote 3 to key k1.',
  ]);
});

test('a story omits log lines that only repeat a message', () => {
  const log = [
    line(100, n1, 'Received {:src=>"n2", :dest=>"n1", :body=>{:key=>"k1"}}'),
    line(200, n1, 'Received {n2 n1 {"type":"write","key":"k1"}}'),
    line(300, n1, 'dropped k1'),
  ];
  const text = tell({ log, focus: crashFocus({ kind: 'program' }) }).map((sentence) => sentence.text);
  expect(text.slice(0, -1)).toEqual(['n1 dropped k1.']);
});

const marked = (more: Partial<StorySources>): readonly string[] =>
  tell(more)
    .map(({ text, isDecisive }) => `${isDecisive === true ? '* ' : ''}${text}`)
    .slice(0, -1);

const leader = (at: number, node: string, term: number) => ({ at: at * ms, node, role: 'leader', term, leads: true });

const sent = (
  at: number,
  from: string,
  to: string,
  body: { type: string; [field: string]: unknown },
): TracedMessage => ({
  id: at,
  from,
  to,
  type: body.type,
  body: JSON.stringify(body),
  sentAt: at * ms,
  receivedAt: (at + 1) * ms,
  fate: 'delivered',
});

/** n2 acknowledges a write at 310 ms, and n1 misses it at 900 ms. */
function staleRead(more: Partial<Focus> = {}): Focus {
  const operations = [
    { ...write(1, 300, 310), node: n2 },
    { ...write(2, 900, 910), f: 'read', input: null, node: n1 },
  ];
  return withEvidence(operations, more);
}

/** The operation with the id 2 is the offending one. */
function withEvidence(operations: readonly Operation[], more: Partial<Focus> = {}): Focus {
  const evidence = {
    kind: 'cycle',
    operations,
    impossible: 2,
    alsoImpossible: [],
    reasons: [],
    verified: true,
  } as const;
  return crashFocus({ incident: { ...crashFocus().incident, evidence }, evidence: operations, ...more });
}

test('a story keeps only the last elections, and marks a broken rule', () => {
  const roles = Array.from({ length: 20 }, (_, index) => leader(10 * index, `n${1 + (index % 3)}`, index + 1));
  const warning = { kind: 'double-vote', at: 185 * ms, nodes: [n3], term: 20, text: 'n3 voted twice.' } as const;
  const messages = [sent(186, n3, n1, { type: 'vote' })];
  expect(marked({ roles, messages, focus: crashFocus({ incident: { ...crashFocus().incident, warning } }) }))
    .toMatchInlineSnapshot(`
    [
      "n3 became leader in term 18.",
      "n1 became leader in term 19.",
      "* n3 voted twice.",
      "n2 became leader in term 20.",
    ]
  `);
});

test("a story marks the answer of a deposed leader, in the system's own words", () => {
  const roles = nameRoles([leader(0, n1, 1), leader(200, n2, 2)], { leader: 'primary', term: 'view' });
  expect(marked({ focus: staleRead(), roles })).toMatchInlineSnapshot(`
    [
      "n2 became primary in view 2 and acknowledged process 1's write of 1.",
      "* n1 answered process 2's read as primary in view 1, although n2 had already become primary in view 2.",
    ]
  `);
});

test('a story marks an acknowledgment without a majority, but only if the partition covered the write', () => {
  const cut = [n1, n3].map((other) => [n2, other] as const);
  const sources = { focus: staleRead({ kind: 'store' }), roles: [leader(0, n2, 1), leader(500, n1, 2)] };
  const cutAt = (from: number) =>
    marked({ ...sources, faults: [logged(1, { kind: 'partition', cut }, [n2], from, 800)] });
  expect([cutAt(200), cutAt(305)]).toMatchInlineSnapshot(`
    [
      [
        "* n2 acknowledged process 1's write of 1 as leader in term 1 while it could not reach n1 and n3.",
        "n1 reported that it was leader in term 2, after being unreachable when n2 completed the write of 1.",
      ],
      [
        "n2 acknowledged process 1's write of 1 as leader in term 1.",
        "n1 reported that it was leader in term 2, 190 ms after n2 had completed the write of 1.",
      ],
    ]
  `);
});

test('the wording of a line does not make it the key step, and its digest is dropped', () => {
  const log = [line(100, n3, 'aborted k1 = 0'), line(400, n1, 'aborted k1 = 1 in batch 9f86d081884c7d65')];
  expect(marked({ focus: staleRead(), log })).toMatchInlineSnapshot(`
    [
      "n3 aborted k1 = 0.",
      "n2 acknowledged process 1's write of 1.",
      "n1 aborted k1 = 1 in batch ….",
    ]
  `);
});

test('a story marks a write that was rejected after it had been replicated', () => {
  const op = { type: 'write', key: 1, value: 3 };
  const messages = [
    sent(400, 'c3', n2, { ...op, msg_id: 1 }),
    sent(402, n2, n1, { type: 'append', entries: [{ ...op, value: 30 }] }),
    sent(404, n2, n3, { type: 'append', entries: [op] }),
    sent(499, n2, 'c3', { type: 'error', code: 11 }),
  ];
  const operations = [{ ...write(3, 400, 500), type: 'fail', node: n2 } as const];
  const focus = { ...staleRead(), evidence: [...staleRead().evidence, ...operations] };
  expect(marked({ focus, operations, messages, roles: [leader(0, n2, 1)] })).toMatchInlineSnapshot(`
    [
      "n2 acknowledged process 1's write of 1 as leader in term 1.",
      "* n2 rejected process 3's write of 3 with error 11, a definite failure, after n2 had sent it to n3 in append.",
    ]
  `);
});

test('a story marks the message before a crash, with only its plain fields', () => {
  const body = { msg_id: 4, type: 'append', digest: 'ab12', entries: [{ term: 1, text: '}' }], term: 3 };
  expect(marked({ messages: [sent(999, 'c2', n1, body)] })).toMatchInlineSnapshot(`
    [
      "* n1 received process 2's append {term: 3}.",
    ]
  `);
});

const keyStep = (more: Partial<StorySources>): string | undefined =>
  tell(more).find(({ isDecisive }) => isDecisive)?.text;

test('a broken rule is the key step only if it lies in the causal past of the failure', () => {
  const warning = { kind: 'double-vote', at: 200 * ms, nodes: [n3], term: 2, text: 'n3 voted twice.' } as const;
  const focus = crashFocus({ incident: { ...crashFocus().incident, warning } });
  const relayedAt = (at: number, isComplete = true) =>
    keyStep({ focus, isComplete, messages: [sent(at, n2, n1, { type: 'b' }), sent(300, n3, n2, { type: 'a' })] });

  expect([relayedAt(400), relayedAt(250), relayedAt(250, false)]).toEqual([warning.text, undefined, warning.text]);
});

test('the step that broke a rule is told with its message and its log line', () => {
  const text = 'n1 committed entry 2 with 1 of 3 copies.';
  const warning = { kind: 'minority-commit', at: 201 * ms, nodes: [n1], term: 2, text } as const;
  const focus = crashFocus({ incident: { ...crashFocus().incident, warning } });

  expect(keyStep({ focus, messages: [sent(200, n2, n1, { type: 'ack' })], log: [line(201, n1, 'counted n2')] })).toBe(
    "n1 received n2's ack, counted n2 and committed entry 2 with 1 of 3 copies.",
  );
});

test('a story marks the step in which a node went back from the missed write, unless it regained it', () => {
  const holding = (...values: string[]) =>
    keyStep({
      focus: staleRead(),
      changes: values.map((value, index) => ({ at: (100 + 200 * index) * ms, node: n1, key: 'k1', value })),
    });

  expect([holding('null', '1', 'null'), holding('null', '1', 'null', '1'), holding('null')]).toEqual([
    'n1 went back from k1 = 1 to null.',
    undefined,
    undefined,
  ]);
});

test('a story marks a response with a value that no node had applied', () => {
  const focus = withEvidence([{ ...write(2, 900, 910), f: 'read', input: null, output: 3, node: n1 }]);
  const applying = (value: string) => keyStep({ focus, changes: [{ at: 100 * ms, node: n2, key: 'k1', value }] });

  expect([applying('2'), applying('3')]).toEqual([
    "n1 answered process 2's read with 3, which no node had applied.",
    undefined,
  ]);
});

test('a needed kill is no stronger evidence than a partition if the node stays down', () => {
  const faults = [
    logged(0, { kind: 'kill', nodes: [n2] }, [n2], 100, 2000),
    logged(1, { kind: 'pause', nodes: [n3] }, [n3], 100, 200),
  ];
  expect(keyStep({ focus: crashFocus({ faults, neededFaults: [0, 1] }) })).toBeUndefined();
});

test('a fault is the key step only if the failure needs it, and no similar fault is as close to the failure', () => {
  const killing = (nodes: readonly string[], neededFaults: readonly number[]) => {
    const faults = nodes.map((node, id) => logged(id, { kind: 'kill', nodes: [nodeId(node)] }, [node], 100 + id, 500));
    return keyStep({ focus: crashFocus({ faults, neededFaults }) });
  };

  expect([killing([n2], []), killing([n2], [0]), killing([n2, n3], [0, 1]), killing([n2, n1], [0, 1])]).toEqual([
    undefined,
    'n2 was killed.',
    undefined,
    'n1 was killed.',
  ]);
});

test('of several power losses, a story marks that of the node that lacks the write, and names its file', () => {
  const losing = (id: number, nodes: readonly (typeof n1)[]): LoggedFault => ({
    ...logged(id, { kind: 'kill', nodes, power: true }, nodes, 400 + 100 * id, 2000),
    effects: nodes.map((node) => lostBytes(node, 9, `${node}.wal`)),
  });

  expect(keyStep({ focus: staleRead({ kind: 'store', faults: [losing(0, [n3]), losing(1, [n3, n1])] }) })).toBe(
    'n3 and n1 lost power (n1 lost 9 unsynced bytes in n1.wal; n3 also lost data).',
  );
  expect(keyStep({ focus: staleRead({ faults: [losing(0, [n3])] }) })).toMatch(/^n3 lost power/);
  expect(keyStep({ focus: staleRead({ faults: [losing(0, [n3]), losing(1, [n3])] }) })).toBeUndefined();
});

test("a story marks a store's acknowledgment only if it preceded the replication", () => {
  const segment = { connection: 1, port: 1, bytes: 9, isBinary: true, text: '' };
  const sentAt = (at: number) =>
    keyStep({ focus: staleRead({ kind: 'store' }), messages: [{ ...sent(at, n2, n3, { type: 'data' }), segment }] });
  expect([sentAt(310), sentAt(302)]).toMatchInlineSnapshot(`
    [
      "n2 acknowledged process 1's write of 1 before any other node had received it.",
      undefined,
    ]
  `);
});

test('a story marks the second forwarding of the write whose value was read', () => {
  const operations = [
    { ...write(3, 100, 600), node: n3 },
    { ...write(2, 900, 910), f: 'read', input: null, output: 3, node: n1 },
  ];
  const focus = withEvidence(operations);
  const op = { type: 'write', key: 1, value: 3 };
  const messages = [
    sent(100, 'c3', n3, op),
    sent(102, n3, n2, { type: 'proxy', op }),
    sent(500, n3, n1, { type: 'proxy', op }),
  ];
  expect(keyStep({ focus, messages })).toBe(
    "n3 sent process 3's write of 3 more than once: n1 and n2 received it in 2 proxy messages.",
  );
});

test("a story marks the longest outage of the node of a lock's owner", () => {
  const acquires = [
    { ...write(1, 10, 20), f: 'acquire', node: n2 },
    { ...write(2, 900, 910), f: 'acquire', node: n1 },
  ];
  const faults = [n2, n2, n3].map((node, id) =>
    logged(id, { kind: 'pause', nodes: [node] }, [node], 100 + 200 * id, 150 + 300 * id),
  );
  const focus = withEvidence(acquires, { faults, neededFaults: [0, 1, 2] });
  expect(tell({ focus }).find(({ isDecisive }) => isDecisive)).toMatchObject({
    text: 'n2 was paused, while process 1 held the lock that it had acquired through n2.',
    faults: [1],
  });
  expect(keyStep({ focus, operations: [{ ...write(1, 30, 40), f: 'release' }] })).toBeUndefined();
});

test('a story marks the message after which a deadlocked node fell silent', () => {
  const incident = { ...crashFocus().incident, sentence: 'all goroutines are asleep - deadlock!' };
  const messages = [
    sent(100, n1, n2, { type: 'append', term: 1, msg_id: 7 }),
    sent(110, n1, n2, { type: 'append', term: 3, msg_id: 70 }),
    sent(199, n2, n1, { type: 'ping' }),
    sent(199, n2, n1, { type: 'reply', term: 2, in_reply_to: 7 }),
    sent(200, n1, n2, { type: 'pong' }),
    sent(999, n3, n1, { type: 'append' }),
  ];
  expect(keyStep({ focus: crashFocus({ incident }), messages })).toMatchInlineSnapshot(
    `"n1 received n2's reply {term: 2}, in reply to its append {term: 1}, then sent nothing for the remaining 800 ms."`,
  );
});

test('a story marks the request that is never answered during a stall', () => {
  const evidence = { kind: 'progress', text: '' } as const;
  const incident = { ...crashFocus().incident, evidence, window: { from: 0, to: 1000 * ms } };
  const messages = [600, 700, 800].flatMap((at) => [
    sent(at, n1, n2, { type: 'vote', term: 2, msg_id: at }),
    sent(at + 20, n2, n1, { type: 'vote', term: at }),
    sent(at + 22, n1, n2, { type: 'vote-reply', granted: false }),
    sent(at + 30, n3, n2, { type: 'ping', round: at }),
    sent(at + 32, n2, n3, { type: 'pong', round: at }),
  ]);
  expect(marked({ focus: crashFocus({ incident }), messages })).toMatchInlineSnapshot(`
    [
      "* n1 kept sending vote {term: 2} to n2, without a reply.",
      "n2 kept sending vote to n1, last with {term: 800}.",
      "n1 kept sending vote-reply {granted: false} to n2.",
    ]
  `);
});

test('a story quotes a crash only once', () => {
  expect(marked({ log: [line(1000, n1, 'a step threw: k1')] })).toEqual([]);
});

test('a story marks a needed reply from an earlier term, even if the run drifted from its script', () => {
  const late = { ...sent(101, n3, n1, { type: 'reply', Term: 1 }), receivedAt: 901 * ms, fate: 'late' } as const;
  const delayedBy = (delay: number) =>
    keyStep({
      focus: crashFocus({ disturbances: [{ kind: 'delayed', from: n3, to: n1, type: 'reply', at: 100 * ms, delay }] }),
      messages: [late, sent(999, n2, n1, { type: 'reply', Term: 4 })],
      roles: [leader(500, n1, 4)],
    });
  expect([delayedBy(800 * ms), delayedBy(700 * ms)]).toEqual([
    "n1 received n3's reply {Term: 1} 800 ms after it was sent, when n1 was already leader in term 4.",
    "n1 received n2's reply {Term: 4}.",
  ]);
});

const stall = crashFocus({ incident: { ...crashFocus().incident, evidence: { kind: 'progress', text: '' } } });

test('a story marks a running candidate that stopped asking for votes', () => {
  const roles = [n1, n2, n3].map((node) => ({ ...leader(100, node, 2), role: 'candidate', leads: false }));
  const messages = [
    sent(200, n1, n2, { type: 'vote' }),
    sent(800, n2, n1, { type: 'vote' }),
    sent(900, n1, 'c1', { type: 'error' }),
  ];
  expect(marked({ focus: stall, roles, messages })).toEqual([
    '* n1 stayed candidate in term 2 and sent nothing to other nodes for the remaining 800 ms.',
  ]);
});

test("an earlier partition belongs to the story if the write's leader was elected during it", () => {
  const incident = { ...staleRead().incident, faults: [{ id: 1, state: 'ended' } as const] };
  const faults = [logged(1, { kind: 'partition', cut: [[n1, n2]] }, [n1], 10, 30)];
  const electedAt = (at: number) => findFocus(incident, { roles: [leader(at, n2, 2)] }, [], faults).faults;
  expect([5, 20, 200].map(electedAt)).toEqual([[], faults, []]);
});

test('a story follows a forwarded write to the leader that acknowledged it', () => {
  const forward = sent(302, n2, n3, { type: 'write', key: 'k1', value: 1 });
  const messages = [forward, sent(305, n3, n2, { type: 'write_ok' })];
  const tellWith = (more: readonly TracedMessage[]) =>
    marked({ focus: staleRead(), roles: [leader(0, n3, 1)], messages: more }).filter((one) =>
      one.includes('acknowledged'),
    );
  expect([tellWith(messages), tellWith([forward])]).toMatchInlineSnapshot(`
    [
      [
        "n3 acknowledged process 1's write of 1, forwarded by n2, as leader in term 1.",
      ],
      [
        "n2 sent write for k1 to n3 and acknowledged process 1's write of 1.",
      ],
    ]
  `);
});

test('a story has every restart between the write and the read, and the write that failed at one', () => {
  const faults = [320, 500, 700].map((at, id) => logged(id, { kind: 'kill', nodes: [n2] }, [n2], at, at + 50));
  const earlier = logged(9, { kind: 'kill', nodes: [n2] }, [n2], 10, 20);
  const focus = {
    ...findFocus({ ...staleRead().incident, keys: ['k1'] }, { roles: [] }, [], [earlier, ...faults]),
    kind: 'store' as const,
  };
  const operations = [{ ...write(7, 495, 505), type: 'fail' as const }];
  expect(marked({ focus, operations })).toMatchInlineSnapshot(`
    [
      "n2 acknowledged process 1's write of 1 and was killed.",
      "Process 7 had its write of 7 to k1 rejected.",
      "n2 was killed.",
    ]
  `);
});

test('a partition alone is no key step', () => {
  const faults = [logged(0, { kind: 'partition', cut: [[n1, n2]] }, [n1], 100, 200)];
  expect(keyStep({ focus: crashFocus({ faults, neededFaults: [0] }) })).toBeUndefined();
});
