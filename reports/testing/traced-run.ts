/** A shrunk run with a message trace: a partitioned Raft leader serves a stale read. */
import type { Operation } from 'knossos-ts';
import type { Incident, RoleChange } from '../../src/report/incident.ts';
import type { MessageFate, StorySentence, TracedMessage } from '../../src/report/message-trace.ts';
import type { Shrinkage } from '../../src/report/shrinkage.ts';
import { partition } from './faults.ts';
import { type Fixture, violated } from './runs.ts';
import { writtenHistory } from './written-history.ts';

/**
 * A message of the fixture. Its send time and latency are in milliseconds. A message that never arrived has a fate,
 * such as `lost`, in place of the latency.
 */
type Sent = readonly [
  at: number,
  from: string,
  to: string,
  body: { readonly type: string; readonly [field: string]: unknown },
  outcome?: number | MessageFate,
  fate?: MessageFate,
];

const nanoseconds = (milliseconds: number): number => Math.round(milliseconds * 1e6);

const append = (term: number, commit: number, round: number, ...values: readonly number[]): Sent[3] => ({
  type: 'append',
  term,
  entries: values.map((value) => ({ key: 'k3', value })),
  commit,
  round,
});

const reply = (term: number, match: number, round: number): Sent[3] => ({ type: 'append-reply', term, round, match });

/** The messages of the story. Their ids are their indexes. */
const storyMessages: readonly Sent[] = [
  [100, 'c0', 'n1', { type: 'write', key: 'k3', value: 5 }],
  [101, 'n1', 'n2', append(1, 0, 0, 5)],
  [101, 'n1', 'n3', append(1, 0, 0, 5), 350, 'late'],
  [102, 'n2', 'n1', reply(1, 1, 0)],
  [103, 'n1', 'c0', { type: 'write_ok' }],
  [700, 'n2', 'n1', { type: 'vote', term: 2 }, 'cut'],
  [700, 'n2', 'n3', { type: 'vote', term: 2 }],
  [701, 'n3', 'n2', { type: 'vote-reply', term: 2, granted: true }],
  [900, 'c1', 'n2', { type: 'write', key: 'k3', value: 7 }],
  [901, 'n2', 'n3', append(2, 1, 0, 7)],
  [902, 'n3', 'n2', reply(2, 2, 0)],
  [903, 'n2', 'c1', { type: 'write_ok' }],
  [1100, 'c0', 'n1', { type: 'read', key: 'k3' }],
  [1101, 'n1', 'c0', { type: 'read_ok', value: 5 }],
];

const otherMessages: readonly Sent[] = [
  [701, 'n3', 'n2', { type: 'vote-reply', term: 2, granted: true }, 9, 'duplicate'],
  [703, 'n2', 'n3', append(2, 1, 0), 'lost'],
];

function heartbeats(interval: number): readonly Sent[] {
  return Array.from({ length: Math.floor(980 / interval) }, (_, round): readonly Sent[] => {
    const at = 110 + round * interval;
    return ['n2', 'n3'].flatMap((node): readonly Sent[] =>
      at >= 495
        ? [[at, 'n1', node, append(1, 1, round), 'cut']]
        : [
            [at, 'n1', node, append(1, 1, round)],
            [at + 1, node, 'n1', reply(1, 1, round)],
          ],
    );
  }).flat();
}

const toMessage = ([at, from, to, body, outcome = 1, fate = 'delivered']: Sent, id: number): TracedMessage => ({
  id,
  from,
  to,
  type: body.type,
  body: JSON.stringify(body),
  sentAt: nanoseconds(at),
  receivedAt: typeof outcome === 'number' ? nanoseconds(at + outcome) : null,
  fate: typeof outcome === 'number' ? fate : outcome,
});

const sentence = (text: string, from: number, to: number, refers: Partial<StorySentence>): StorySentence => ({
  text,
  at: nanoseconds(from),
  during: { from: nanoseconds(from), to: nanoseconds(to) },
  actors: [],
  messages: [],
  operations: [],
  faults: [],
  ...refers,
});

const role = (at: number, node: string, name: string, term: number): RoleChange => ({
  at: nanoseconds(at),
  node,
  role: name,
  term,
  leads: name === 'leader',
});

const roles = [
  role(10, 'n1', 'leader', 1),
  role(11, 'n2', 'follower', 1),
  role(11, 'n3', 'follower', 1),
  role(700, 'n2', 'candidate', 2),
  role(701, 'n3', 'follower', 2),
  role(702, 'n2', 'leader', 2),
];

const shrunk: Shrinkage = {
  from: 'raft-register-partition/20261120T134501.000Z',
  before: { faults: 70, disturbances: 31, operations: 270, clients: 10, nodes: 5, seconds: 20 },
  after: { faults: 1, disturbances: 2, operations: 3, clients: 2, nodes: 3, seconds: 1.2 },
  isComplete: true,
  neededFaults: [partition.id],
  neededDisturbances: [
    { kind: 'clock-offset', node: 'n3', by: nanoseconds(-40) },
    { kind: 'lost', from: 'n2', to: 'n3', type: 'append', at: nanoseconds(703) },
  ],
};

/** Returns the run, with a heartbeat from n1 every `interval` milliseconds. */
export function traced(interval = 50): Fixture {
  const { run } = violated();
  const { events, operations } = writtenHistory([
    { process: 0, f: 'write', key: 'k3', input: 5, from: 0.1, to: 0.104, node: 'n1' },
    { process: 1, f: 'write', key: 'k3', input: 7, from: 0.9, to: 0.904, node: 'n2' },
    { process: 0, f: 'read', key: 'k3', output: 5, from: 1.1, to: 1.102, node: 'n1' },
  ]);
  const [first, second, read] = operations as readonly [Operation, Operation, Operation];
  const incident: Incident = {
    ...(run.incidents[0] as Incident),
    sentence: 'Process 0 read 5 from key k3 at node n1, after the write of 7 was acknowledged.',
    window: { from: second.invokedAt, to: read.completedAt },
    quiet: [],
    nodes: ['n1'],
    log: [{ at: nanoseconds(1101), node: 'n1', text: 'read k3 = 5 as leader in term 1' }],
    evidence: { kind: 'cycle', operations, impossible: read.id, alsoImpossible: [], reasons: [], verified: true },
  };
  const story = [
    sentence('n1 leads term 1 and commits k3 = 5.', 100, 104, { messages: [0, 1, 2, 3, 4], operations: [first.id] }),
    sentence('The network cuts n1 off.', 500, 500, { faults: [partition.id] }),
    sentence('n2 is elected in term 2.', 700, 702, { actors: ['n2'], messages: [5, 6, 7] }),
    sentence('n2 commits k3 = 7.', 900, 904, { messages: [8, 9, 10, 11], operations: [second.id] }),
    sentence('A client reads k3 from n1 and gets 5.', 1100, 1102, { messages: [12, 13], operations: [read.id] }),
  ];
  const messages = [...storyMessages, ...otherMessages, ...heartbeats(interval)]
    .map(toMessage)
    .toSorted((one, other) => one.sentAt - other.sentAt);
  const nodes = ['n1', 'n2', 'n3'];
  const sides = [['n1'], ['n2', 'n3']];
  return {
    run: {
      ...run,
      plan: { ...run.plan, nodes },
      incidents: [incident],
      roles,
      faults: [{ ...partition, targets: 'n1 | n2 n3', nodes, sides, begunAt: nanoseconds(500), endedAt: null }],
      messageTrace: { window: { from: 0, to: nanoseconds(1200) }, messages, leftOut: 0, story },
      shrunk,
    },
    history: events,
  };
}
