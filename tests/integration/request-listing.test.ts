/** How the request of a large application is shortened. `request-report.extended.test.ts` has real runs. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HistoryEvent } from 'knossos-ts';
import { expect, it, onTestFinished } from 'vitest';
import { requestSection } from '../../reports/html/request.ts';
import { formatRequest } from '../../reports/request-lines.ts';
import { nodeId } from '../../src/core/ids.ts';
import type { MessageRole, SeenSite } from '../../src/core/observed/messages.ts';
import { instant } from '../../src/core/time.ts';
import type { Fault, MessageFault } from '../../src/environments/faults.ts';
import { isIdleBetweenCalls, traceRequest } from '../../src/run/explain/request/request-trace.ts';
import {
  type RecordedMessage,
  formatSentMessages,
  readSentMessages,
  sentMessagesFile,
} from '../../src/run/explain/request/sent-messages.ts';
import { type Mark, markEvent } from '../../src/run/history/marks.ts';

const ms = 1e6;
const replySite = (request: string, role: MessageRole): SeenSite => ({
  id: `reply ${request}`,
  from: 'db',
  to: 'wiki',
  request,
  role,
  reply: 'plain',
});

/** A request at `time` in milliseconds, and its reply half a millisecond later. */
const exchange = (time: number, request: string, role: MessageRole): readonly RecordedMessage[] => [
  {
    at: time * ms,
    from: 'n1',
    to: 'n2',
    sites: [{ id: request, from: 'wiki', to: 'db', request, role }],
  },
  { at: (time + 0.5) * ms, from: 'n2', to: 'n1', sites: [replySite(request, role)] },
];

const reads = (from: number, count: number): readonly RecordedMessage[] =>
  Array.from({ length: count }, (_, index) => exchange(from + index, `SELECT ${from + index}`, 'read')).flat();

const messages = [
  ...exchange(1, 'login', 'handshake'),
  ...reads(2, 50),
  ...exchange(52, 'UPDATE <page>', 'in-transaction'),
  ...exchange(53, 'COMMIT', 'durable'),
  ...reads(54, 20),
];

/** The fault names its site by a former id, as an old script does. */
const lostCommit: MessageFault = {
  kind: 'packets',
  links: [],
  weather: { type: 'message', effect: 'reset', site: { id: 'old COMMIT', from: 'db', to: 'wiki', request: 'COMMIT' } },
};

const mark = (time: number, one: Mark) => markEvent(instant(time * ms), one);

type Event = Omit<HistoryEvent, 'index'>;

function history(fault: Fault, faultAt = 53.5, more: readonly Event[] = []): readonly HistoryEvent[] {
  const call = { process: 0, f: 'write', key: 'k', value: 1 };
  const events: readonly Event[] = [
    ...more,
    mark(0, { mark: 'begin', id: 1, nemesis: '', variant: '', targets: '', nodes: [], fault }),
    { ...call, time: 0, type: 'invoke' },
    mark(faultAt, { mark: 'begun', id: 1, kind: fault.kind, held: true, text: '' }),
    { ...call, time: 80 * ms, type: 'info', error: { code: null, text: 'DBError\n  password=hunter2' } },
    mark(100, { mark: 'phase', phase: 'final' }),
  ];
  return events.toSorted((one, other) => one.time - other.time).map((event, index) => ({ ...event, index }));
}

const requestTrace = traceRequest(undefined, history(lostCommit), messages) ?? [];

it('folds handshakes and reads on the console, and hides credentials', () => {
  expect(formatRequest(requestTrace, 2).join('\n')).toMatchInlineSnapshot(`
    "0.0000 s  process 0            calls write("k", 1)
              …                    1 handshake, 50 reads
    0.0520 s  n1 (wiki) → n2 (db)  UPDATE <page>  ← reply
    0.0530 s  n1 (wiki) → n2 (db)  COMMIT
    0.0535 s  n2 (db) → n1 (wiki)  reply to \`COMMIT\`  <-- FAULT: lost in a connection reset
    0.0540 s  n1 (wiki) → n2 (db)  SELECT 54  ← reply
              …                    19 reads
    0.0800 s  process 0            write("k", 1) fails: DBError password=[redacted]"
  `);
});

it('keeps every statement on the page, and escapes it', () => {
  const page = String(requestSection({ requestTrace }));
  expect(page.match(/SELECT \d+/g)).toHaveLength(70);
  expect(page).toContain('UPDATE &lt;page&gt;');
});

/** A write of process 1 to a key of its own, with one statement. */
const otherCall = { process: 1, f: 'write', key: 'other', value: 2 };
const other = {
  events: [
    { ...otherCall, time: 60 * ms, type: 'invoke' },
    { ...otherCall, time: 62 * ms, type: 'ok' },
  ],
  messages: [...exchange(53, 'COMMIT', 'durable'), ...exchange(61, 'INSERT other', 'durable')],
} as const;

const listWithOther = (fault: Fault, marks: readonly Mark[], times: readonly number[]): string => {
  const more = [...other.events, ...marks.map((one, index) => mark(times[index] ?? 0, one))];
  const sent = [...other.messages, ...exchange(54, 'ROLLBACK', 'read')];
  return formatRequest(traceRequest(undefined, history(fault, 53.5, more), sent) ?? [], 2).join('\n');
};

it('folds the messages of another call that runs between two attempts', () => {
  const node = nodeId('n1');
  const attempts: readonly Mark[] = [
    {
      mark: 'observation',
      observation: { kind: 'ended-attempt', process: 0, attempt: 1, node, result: null, error: 'reset' },
    },
    {
      mark: 'observation',
      observation: { kind: 'repeated-call', process: 0, f: 'write', key: 'k', node, when: 'after an error' },
    },
  ];
  expect(listWithOther(lostCommit, attempts, [55, 70])).toMatch(
    /attempt 1 fails: reset\n.* 1 other call, 1 message\n.* repeats /,
  );
});

it('shows a write during a hold even if it has another key, as the operations of `defineService` do', () => {
  const hold: Fault = { ...lostCommit, weather: { ...lostCommit.weather, effect: 'hold' } };
  expect(listWithOther(hold, [{ mark: 'end', id: 1, kind: 'packets' }], [75])).toMatch(
    /calls write\("other", 2\)\n.*INSERT other/,
  );
});

it('lists no request if the run has another kind of fault', () => {
  expect(traceRequest(undefined, history({ kind: 'kill', nodes: [nodeId('n1')] }), messages)).toBeNull();
});

it.each([
  ['is silent', true, 53.5, []],
  ['only sends pings', true, 53.5, exchange(200, 'PING', 'handshake')],
  ['polls a table', false, 53.5, exchange(200, 'SELECT jobs', 'read')],
  ['had the fault after its reply', false, 90, []],
])('a service that %s counts as idle: %s', (_title, isIdle, faultAt, later) => {
  expect(isIdleBetweenCalls(history(lostCommit, faultAt), [...messages, ...later])).toBe(isIdle);
});

it('reads the stored messages back, and ignores a missing or damaged file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'harness-requests-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const store = (text: string) => (writeFileSync(join(folder, sentMessagesFile), text), readSentMessages(folder));
  expect(readSentMessages(folder)).toBeNull();
  expect(store(formatSentMessages(messages))).toEqual(messages);
  expect(store('[{"at":1,"from":"n1","to":"n2","sites":[]}]')).toBeNull();
});
