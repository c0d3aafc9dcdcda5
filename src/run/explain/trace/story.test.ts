import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import type { Fault } from '../../../environments/faults.ts';
import type { LogLine } from '../../../report/incident.ts';
import type { StorySentence, TracedMessage } from '../../../report/message-trace.ts';
import type { LoggedFault } from '../../judge/fault-log.ts';
import { type StorySources, tellStory } from './story.ts';
import { crashFocus } from './testing/focus.ts';

const ms = 1e6;
const [n1, n2, n3] = [nodeId('n1'), nodeId('n2'), nodeId('n3')];

const tell = (more: Partial<StorySources>): readonly StorySentence[] =>
  tellStory({
    focus: crashFocus(),
    nodes: [n1, n2, n3],
    operations: [],
    messages: [],
    log: [],
    roles: [],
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
    roles: [{ at: 400 * ms, node: n1, role: 'leader', term: 2, leads: true }],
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

test('a story dates a restart by the log, and omits restarts after faults that are not its own', () => {
  const cut = [n2, n3].flatMap((other) => [[n1, other] as const, [other, n1] as const]);
  const faults = [
    logged(1, { kind: 'partition', cut }, [n1], 100, 200),
    logged(2, { kind: 'kill', nodes: [n2] }, [n2], 300, 400),
  ];
  const story = tell({
    focus: crashFocus({ faults }),
    log: [n2, n3].flatMap((node) => [line(425, node, `recovered ${node}`), line(425, node, 'ready')]),
    roles: [{ at: 425 * ms, node: n2, role: 'follower', term: 1, leads: false }],
  });
  expect(story.map(({ text, faults: ids }) => `${text} ${ids.join()}`.trim())).toMatchInlineSnapshot(`
    [
      "The network cut n1 off from n2 and n3, then healed about 100 ms later. 1",
      "n2 was killed, restarted 125 ms later and recovered n2. 2",
      "n1 crashed: two leaders in term 2",
    ]
  `);
});

test('a story says what a server lost with its power', () => {
  const fault = logged(1, { kind: 'kill', nodes: [n1], power: true }, [n1], 100, 2000);
  const proof = { held: true, text: 'n1: lost power; n1 lost 600 unsynced bytes in wal' };
  const [first] = tell({ focus: crashFocus({ isStore: true, faults: [{ ...fault, proof }] }) });
  expect(first?.text).toBe('n1 lost power (n1 lost 600 unsynced bytes in wal).');
});

test('a story omits an ordinary election and the copies of a write, and keeps an old vote', () => {
  const story = tell({
    log: [
      line(100, n1, 'no leader for 700 ms, starting pre-vote for term 2'),
      line(101, n2, 'voted for n1 in term 2 (log ends with entry 9)'),
      line(102, n1, 'counted the vote that n3 granted in term 1'),
      line(102, n1, 'became leader in term 2 with votes from n1 n3'),
      line(103, n1, 'committed entry 1: no-op'),
      line(104, n2, 'truncated entry 2'),
      line(105, n1, 'committed entry 2: write 7 to k1; copies on n1 n2'),
      line(106, n2, 'applied entry 2: write 7 to k1'),
      line(107, n3, 'disk is full'),
    ],
    roles: [
      { at: 0, node: n1, role: 'follower', term: 1, leads: false },
      { at: 0, node: n2, role: 'follower', term: 1, leads: false },
      { at: 102 * ms, node: n1, role: 'leader', term: 2, leads: true },
    ],
  });
  expect(story.map(({ text }) => text)).toMatchInlineSnapshot(`
    [
      "n1 counted the vote that n3 granted in term 1 and became leader in term 2 with votes from n1 and n3.",
      "n2 truncated entry 2.",
      "n1 committed entry 2: write 7 to k1 (copies on n1 and n2).",
      "n3 logged “disk is full”.",
      "n1 crashed: two leaders in term 2",
    ]
  `);
});

test('a long story has 15 sentences in time order, and keeps an early rare line', () => {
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
  expect(story).toHaveLength(15);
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
  const story = tell({ operations: [write(1, 10, 40), write(2, 20, 30), write(3, 40, 50)] });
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
  const text = tell({ log }).map((sentence) => sentence.text);
  expect(text.slice(0, -1)).toEqual(['n1 dropped k1.']);
});
