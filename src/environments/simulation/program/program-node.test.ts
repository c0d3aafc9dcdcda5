import { expect, test } from 'vitest';
import { RaftRules } from '../../../protocol/maelstrom/raft-rules.ts';
import { messageOf } from '../../../core/errors.ts';
import { nodeId, nodeNames } from '../../../core/ids.ts';
import { seeded } from '../../../core/random.ts';
import { instant, seconds } from '../../../core/time.ts';
import { OpenRequests } from '../../../protocol/maelstrom/open-requests.ts';
import { clientId } from '../../../protocol/wire.ts';
import { ProgramLog } from './program-log.ts';
import { ProgramNode } from './program-node.ts';
import type { ProgramOutput } from '../../program-process.ts';

const now = { wall: instant(0), monotonic: instant(0) };
const line = (dest: string, body: object, src = 'n0') => `${JSON.stringify({ src, dest, body })}\n`;
const setupReply = (type: string, id: number) => line('c1000000000', { type, in_reply_to: id });

/** Starts a node whose program writes only what the test tells it to. */
function start(hasTopology = false, maxInitDelay = seconds(0)) {
  const read: string[] = [];
  const sent: unknown[] = [];
  let output: Partial<ProgramOutput> = {};
  const effects = { send: (...args: unknown[]) => sent.push(args), setTimer() {}, clearTimer() {} } as never;
  const checkReply = (_request: object, reply: object) => ('value' in reply ? null : 'the field "value" is missing');
  const values = { topology: 'line', 'leader-message': '', 'term-field': 'term' };
  const nodes = nodeNames(2, 0);
  const context = {
    self: nodeId('n0'),
    nodes,
    members: nodes,
    life: 1,
    random: seeded(1),
    options: { bug: null, values },
  };
  const step = (_now: unknown, input: string): ProgramOutput => {
    read.push(...input.split('\n').slice(0, -1));
    const given = output;
    output = {};
    return { stdout: '', stderr: '', next: null, end: null, ...given };
  };
  const requests = new OpenRequests({ checkReply } as never);
  const node = new ProgramNode(now, context, effects, {
    process: { step, stop() {} },
    rules: new RaftRules(() => 0),
    stderr: new ProgramLog(),
    requests,
    counters: { serverMessages: 0, clientMessages: 0 },
    hasTopology,
    maxInitDelay,
    onReady() {},
  });
  const fire = (timer: string) => node.step(now, { kind: 'timer', timer }, effects);
  const write = (stdout: string, more: Partial<ProgramOutput> = {}) => {
    output = { stdout, ...more };
    fire('wake');
  };
  const request = () =>
    node.step(now, { kind: 'request', id: 1, client: clientId(4), body: { type: 'read', msg_id: 9 } }, effects);
  const receive = () => node.step(now, { kind: 'message', from: nodeId('n1'), message: { type: 'gossip' } }, effects);
  return { read, sent, write, fire, request, receive };
}

function failure(act: (node: ReturnType<typeof start>) => void): string {
  try {
    act(start());
    return 'no error';
  } catch (error) {
    return messageOf(error);
  }
}

test('requests wait until the program has answered init and topology', () => {
  const { read, write, request } = start(true);
  request();
  write(setupReply('init_ok', 1));
  expect(read.map((text) => JSON.parse(text).body)).toEqual([
    { type: 'init', msg_id: 1, node_id: 'n0', node_ids: ['n0', 'n1'] },
    { type: 'topology', msg_id: 2, topology: { n0: ['n1'], n1: ['n0'] } },
  ]);
  write(setupReply('topology_ok', 2));
  expect(read.slice(2)).toEqual(['{"id":1,"src":"c4","dest":"n0","body":{"type":"read","msg_id":9}}']);
});

test.each(['its first output', 'a timeout'])("a peer's message reaches a starting program only after %s", (event) => {
  const { read, write, fire, receive } = start();
  receive();
  expect(read).toHaveLength(1);
  if (event === 'a timeout') fire('early');
  else write(setupReply('init_ok', 1));
  expect(read.slice(1)).toEqual(['{"id":1,"src":"n1","dest":"n0","body":{"type":"gossip"}}']);
});

test('lines are reassembled, and a client gets only the first reply to its request', () => {
  const { sent, write, request } = start();
  write(setupReply('init_ok', 1));
  request();
  const reply = { type: 'read_ok', in_reply_to: 9, value: 1 };
  const text = `${line('lin-kv', { type: 'read' })}\n${line('c4', { type: 'gossip' })}${line('c4', reply).repeat(2)}`;
  write(text.slice(0, 20));
  write(text.slice(20));
  expect(sent).toEqual([
    ['lin-kv', { type: 'read' }],
    ['c4', reply],
  ]);
});

test('a mistake during the setup names the node and the remedy', () => {
  expect([
    failure(({ fire }) => fire('setup')),
    failure(({ write, fire }) => (write('{"src":"n0"}'), fire('setup'))),
    failure(({ write }) => write(setupReply('init', 1))),
    failure(({ write }) => write(setupReply('init_ok', 0))),
    failure(({ write }) => write('', { end: { kind: 'exit', code: 0, signal: null } })),
    failure(({ write }) =>
      write('', { stderr: 'hi\npanic: nil map\n\ngoroutine 1\n', end: { kind: 'exit', code: 2, signal: null } }),
    ),
  ]).toMatchInlineSnapshot(`
    [
      "n0 did not answer init within 10 s; reply to its "src" with init_ok, and flush standard output after each message (in Python, print with flush=True).",
      "n0 did not answer init within 10 s; end each message with a newline.
    The line was: {"src":"n0"}",
      "n0 answered init with the type "init" instead of "init_ok".
    The line was: {"src":"n0","dest":"c1000000000","body":{"type":"init","in_reply_to":1}}",
      "n0 answered init with an "in_reply_to" that is not the request's "msg_id".
    The line was: {"src":"n0","dest":"c1000000000","body":{"type":"init_ok","in_reply_to":0}}",
      "n0 exited with code 0; a node must keep reading standard input until it is stopped.",
      "n0 exited with code 2: panic: nil map
    Its standard error ends with:
      panic: nil map
      goroutine 1",
    ]
  `);
});

test('a mistake in a message names the node and quotes the line', () => {
  const messages = [
    line('n2', { type: 'gossip' }),
    line('n1', { type: 'gossip' }, ''),
    line('c5', { type: 'read_ok', in_reply_to: 9, value: 1 }),
    line('c4', { type: 'read_ok', in_reply_to: 10, value: 1 }),
    line('c4', { type: 'read', in_reply_to: 9 }),
    line('c4', { type: 'read_ok', value: 1 }),
    line('c4', { type: 'read_ok', in_reply_to: 9 }),
    '\u001B[31mdebug\n',
    '\n'.repeat(100_001),
  ].map((text) => failure(({ write, request }) => (write(setupReply('init_ok', 1)), request(), write(text))));
  expect(messages).toMatchInlineSnapshot(`
    [
      "n0 sent a message to "n2", which does not exist; the nodes are n0, n1 and the services are lin-kv, seq-kv, lww-kv, lin-tso.
    The line was: {"src":"n0","dest":"n2","body":{"type":"gossip"}}",
      "n0 sent a message with the "src" ""; use the "node_id" from the init message.
    The line was: {"src":"","dest":"n1","body":{"type":"gossip"}}",
      "n0 sent a message to the client c5, which does not exist; reply to the "src" of the request.
    The line was: {"src":"n0","dest":"c5","body":{"type":"read_ok","in_reply_to":9,"value":1}}",
      "n0 answered read with an "in_reply_to" that is not the request's "msg_id".
    The line was: {"src":"n0","dest":"c4","body":{"type":"read_ok","in_reply_to":10,"value":1}}",
      "n0 answered read with the type "read" instead of "read_ok".
    The line was: {"src":"n0","dest":"c4","body":{"type":"read","in_reply_to":9}}",
      "n0 sent read_ok without a number in "in_reply_to"; copy the request's "msg_id" into the body of the reply.
    The line was: {"src":"n0","dest":"c4","body":{"type":"read_ok","value":1}}",
      "n0 answered read with a reply in which the field "value" is missing.
    The line was: {"src":"n0","dest":"c4","body":{"type":"read_ok","in_reply_to":9}}",
      "n0 wrote a line to standard output that is not JSON; print debugging output to standard error instead.
    The line was:  [31mdebug",
      "n0 wrote more than 100,000 lines within a second and was stopped; look for a loop that sends without waiting.
    The line was: ",
    ]
  `);
});

test('a line without an end is stopped at the limit', () => {
  expect(failure(({ write }) => write('x'.repeat(2 ** 24 + 1)))).toMatch(
    /^n0 wrote a line of more than 16 MiB and was stopped\./,
  );
});

test('a late init is still the first line that the program reads', () => {
  const { read, fire, receive } = start(false, seconds(1));
  receive();
  expect(read).toEqual([]);
  fire('init');
  expect(read.map((text) => JSON.parse(text).body.type)).toEqual(['init']);
});
