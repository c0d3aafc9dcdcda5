import { describe, expect, it } from 'vitest';
import { judgeExit } from '../../../core/observed/exits.ts';
import { nodeId } from '../../../core/ids.ts';
import { milliseconds, nanoseconds } from '../../../core/time.ts';
import type { StallSite } from '../../../core/observed/thread-stalls.ts';
import type { Result, StallCandidate, ThreadStall } from '../../faults.ts';
import { Timeline } from '../runtime/timeline.ts';
import { readExit } from '../../read-exit.ts';
import { ThreadStalls } from './thread-stalls.ts';

const elected: StallSite = { call: 'log', text: 'elected in term', functions: [] };
const stallAt = (thread: StallSite, ...nodes: string[]): ThreadStall => ({
  kind: 'pause',
  nodes: nodes.map(nodeId),
  thread,
});
const stack = 'b\t10\tserver\tflush\nb\t20\tserver\tappend';

/** The threads of some servers. All times are in milliseconds. */
class Servers {
  readonly timeline = new Timeline();
  readonly stalls = new ThreadStalls(this.timeline, ['disk stall detected']);
  /** The releases of threads and the results of faults, each with its time. */
  readonly events: string[] = [];
  readonly results: Result<string>[] = [];
  readonly candidates: StallCandidate[] = [];
  readonly accepted: ThreadStall[] = [];

  /** Runs the events up to this time. */
  at(time: number): this {
    this.timeline.after(nanoseconds(milliseconds(time) - this.timeline.now()), () => {}, false);
    while (this.timeline.advance(milliseconds(time)));
    return this;
  }

  /** Lets thread 7 of the node reach a call. Returns whether it stalls. */
  reach(node: string, text = 'elected in term 3', call = 'log', frames = ''): boolean {
    const question = Buffer.from(['7', 'raft', call, text, frames].join('\0'));
    return this.stalls.answer(nodeId(node), question, (thread) => this.#log(`thread ${thread} of ${node} continues`));
  }

  watch(accepts: boolean, onAccepted: (fault: ThreadStall) => void = () => {}): this {
    this.stalls.watch({
      accepts: (candidate) => (this.candidates.push(candidate), accepts),
      done: (fault) => (this.accepted.push(fault), onAccepted(fault)),
    });
    return this;
  }

  inject(fault: ThreadStall = stallAt(elected, 'n1'), id = 1): this {
    this.stalls.inject(id, fault, (result) => {
      this.results.push(result);
      this.#log(result.ok ? 'confirmed' : 'failed');
    });
    return this;
  }

  heal(id = 1): this {
    this.stalls.heal(id, stallAt(elected, 'n1'), (result) => this.#log(`healed: ${result.ok ? result.value : 'no'}`));
    return this;
  }

  exit(node: string, code: number | null = 1, signal: string | null = null): boolean {
    return this.judge(node, signal ?? code, '') === 'excused';
  }

  judge(node: string, status: number | string | null, output: string): string {
    const exit = readExit(status, output);
    return judgeExit({ ...exit, circumstances: this.stalls.exited(nodeId(node), exit) });
  }

  #log(text: string): void {
    this.events.push(`${this.timeline.now() / 1e6} ${text}`);
  }
}

/** Returns servers in which a thread of n1 has stalled at 10 ms. */
function withStalledThread(): Servers {
  const servers = new Servers().inject();
  servers.at(10).reach('n1');
  servers.at(10).events.length = 0;
  return servers;
}

describe('a watch for threads', () => {
  it('is offered each visit, with the visits of all nodes and the time since the last one of its own node', () => {
    const servers = new Servers();
    const unwatched = servers.at(10).reach('n1');
    servers.watch(false);
    const stalled = [
      servers.at(30).reach('n1', 'elected in term 4'),
      servers.at(40).reach('n2'),
      servers.at(50).reach('n1', 'stepped down'),
      servers.at(60).reach('n1'),
    ];
    expect([unwatched, stalled]).toEqual([false, [false, false, false, false]]);
    expect(servers.candidates).toEqual([
      { node: 'n1', thread: elected, idle: milliseconds(20) },
      { node: 'n2', thread: elected, idle: Infinity },
      { node: 'n1', thread: { ...elected, text: 'stepped down' }, idle: Infinity },
      { node: 'n1', thread: elected, idle: milliseconds(30) },
    ]);
  });

  it('identifies a sync by its general path and its stack, and a log line by its words alone', () => {
    const servers = new Servers().watch(false).at(10);
    servers.reach('n1', './wal/0042.log', 'sync', stack);
    servers.reach('n1', 'elected in term 3', 'log', stack);
    expect(servers.candidates.map(({ thread }) => thread)).toEqual([
      { call: 'sync', text: 'wal/*.log', functions: ['flush', 'append'] },
      elected,
    ]);
  });

  it('is not offered a visit at the instant of its start or of the previous visit, which no script could repeat', () => {
    const servers = new Servers().at(10).watch(false);
    servers.reach('n1');
    servers.at(20).reach('n1');
    servers.reach('n1');
    expect(servers.candidates.map(({ idle }) => idle)).toEqual([milliseconds(10)]);
  });

  it('is offered nothing after it has been canceled', () => {
    const servers = new Servers().watch(true);
    servers.stalls.watch(null);
    expect([servers.at(10).reach('n1'), servers.candidates]).toEqual([false, []]);
  });

  it('ends with the first thread that it accepts, and learns of it only after the step', () => {
    const servers = new Servers().watch(true).at(10);
    expect([servers.reach('n1'), servers.reach('n2'), servers.accepted]).toEqual([true, false, []]);
    expect(servers.at(10).accepted).toEqual([stallAt(elected, 'n1')]);
  });

  it('holds the accepted thread from the injection of its fault until the healing', () => {
    const servers: Servers = new Servers().watch(true, (fault) => servers.inject(fault));
    servers.at(10).reach('n1');
    expect(servers.at(6000).heal().at(7000).events).toEqual([
      '10 confirmed',
      '6000 thread 7 of n1 continues',
      '6100 healed: the thread was released',
    ]);
  });

  it('releases the accepted thread if no fault takes it over, and a later fault must wait for another visit', () => {
    const servers = new Servers().watch(true);
    servers.at(10).reach('n1');
    expect(servers.at(20).inject().at(30).events).toEqual(['10 thread 7 of n1 continues']);
  });

  it.each([
    ['node', stallAt(elected, 'n2')],
    ['site', stallAt({ ...elected, text: 'stepped down' }, 'n1')],
  ])('releases the accepted thread if the fault is for another %s', (_, fault) => {
    const servers: Servers = new Servers().watch(true, () => servers.inject(fault));
    servers.at(10).reach('n1');
    expect(servers.at(20).events).toEqual(['10 thread 7 of n1 continues']);
  });

  it.each([
    ['just after the start of the watch', { visit: 100, watch: 200, stall: 300 }, milliseconds(200) + 1],
    ['just after the previous visit', { visit: 250, watch: 200, stall: 300 }, milliseconds(250) + 1],
    ['at most 2 s early', { visit: 100, watch: 200, stall: 5000 }, milliseconds(3000)],
  ])('lets a script inject the stall %s', (_, { visit, watch, stall }, awaitedFrom) => {
    const servers = new Servers();
    let accepts = false;
    servers.timeline.after(milliseconds(visit), () => servers.reach('n1'));
    servers.at(watch).stalls.watch({ accepts: () => accepts, done: (fault) => servers.inject(fault) });
    servers.at(stall);
    accepts = true;
    servers.reach('n1');
    expect(servers.at(stall).results).toMatchObject([{ effects: [{ awaitedFrom }] }]);
  });
});

describe('a fault that is injected in advance', () => {
  it('stalls only the first thread that reaches its site on one of its nodes, and is confirmed after that step', () => {
    const servers = new Servers().inject(stallAt(elected, 'n1', 'n2')).at(10);
    const stalled = [
      servers.reach('n3'),
      servers.reach('n2', 'stepped down'),
      servers.reach('n2'),
      servers.reach('n1'),
    ];
    expect([stalled, servers.events]).toEqual([[false, false, true, false], []]);
    expect(servers.at(6000).heal().at(7000).events).toEqual([
      '10 confirmed',
      '6000 thread 7 of n2 continues',
      '6100 healed: the thread was released',
    ]);
  });

  it('takes precedence over a watch', () => {
    const servers = new Servers().watch(true).inject();
    expect([servers.at(10).reach('n1'), servers.candidates]).toEqual([true, []]);
  });

  it('is confirmed with the first line of the output, and with the time of its injection', () => {
    const servers = new Servers().at(5).inject();
    servers.at(10).reach('n1', '\n elected in term 3\nwith 2 votes\n', 'log', stack);
    expect(servers.at(10).results).toMatchInlineSnapshot(`
      [
        {
          "effects": [
            {
              "awaitedFrom": 5000000,
              "kind": "stalled-thread",
              "name": "raft",
              "node": "n1",
              "visit": {
                "call": "log",
                "functions": [
                  "flush",
                  "append",
                ],
                "text": "elected in term 3",
              },
            },
          ],
          "ok": true,
          "value": "the thread “raft” of n1 was paused before it logged “elected in term 3”, in \`flush\` < \`append\`",
        },
      ]
    `);
  });

  it('is confirmed with the exact path of a sync', () => {
    const functions = ['flush', 'append'];
    const servers = new Servers().inject(stallAt({ call: 'sync', text: 'wal/*.log', functions }, 'n1'));
    servers.reach('n1', './wal/0042.log', 'sync', stack);
    const visit = { call: 'sync', text: 'wal/0042.log', functions };
    expect(servers.at(0).results).toMatchObject([{ effects: [{ visit }] }]);
  });

  it('quotes at most 200 characters of a line', () => {
    const line = `elected in term ${'9'.repeat(300)}`;
    const servers = new Servers().inject();
    servers.reach('n1', line);
    expect(servers.at(0).results).toMatchObject([{ effects: [{ visit: { text: line.slice(0, 200) } }] }]);
  });

  it('fails if no thread reaches its site within 5 s, and stalls none afterward', () => {
    const servers = new Servers().inject(stallAt(elected, 'n1', 'n2'));
    expect(servers.at(6000).reach('n1')).toBe(false);
    expect(servers.heal().at(7000).events).toEqual(['5000 failed', '6100 healed: no thread was paused']);
    expect(servers.results).toMatchInlineSnapshot(`
      [
        {
          "error": "no thread of n1, n2 reached the site within 5 s",
          "ok": false,
        },
      ]
    `);
  });
});

it('adds no event to the order of the cluster, so that a script and a watch give the same trace', () => {
  const servers: Servers = new Servers().watch(true, (fault) => servers.inject(fault));
  servers.at(10).reach('n1');
  const afterStall = servers.at(10).timeline.order;
  const afterHealing = servers.heal().at(110).timeline.order;
  const afterTimeout = servers.inject().at(5110).timeline.order;
  expect([afterStall, afterHealing, afterTimeout]).toEqual([0, 0, 0]);
});

describe('the exit of a node', () => {
  it('is excused with a warning while its thread is stalled, and the healing reports the first exit', () => {
    const servers = withStalledThread();
    expect([servers.at(20).exit('n1'), servers.at(30).exit('n1', 2)]).toEqual([true, true]);
    expect(servers.heal().at(200).events.at(-1)).toBe('130 healed: n1 exited with code 1');
    expect([...servers.stalls.warnings]).toMatchInlineSnapshot(`
      [
        [
          "n1",
          {
            "at": 20000000,
            "kind": "exit-after-stall",
            "nodes": [
              "n1",
            ],
            "term": 0,
            "text": "n1 exited with code 1 after one of its threads was paused. Check its log: unless a watchdog caused the exit, it is a bug.",
          },
        ],
      ]
    `);
  });

  it('counts toward the fault if it follows the release within 100 ms', () => {
    const servers = withStalledThread().heal();
    servers.at(109).exit('n1');
    expect(servers.at(200).events.at(-1)).toBe('110 healed: n1 exited with code 1');
  });

  it.each([
    [2999, true],
    [3000, false],
  ])('is excused for 3 s after the release: after %d ms, the answer is %s', (delay, isExcused) => {
    const servers = withStalledThread().at(1000).heal();
    expect([servers.at(1000 + delay).exit('n1'), servers.stalls.warnings.size]).toEqual([isExcused, Number(isExcused)]);
  });

  it('is excused only once after the release', () => {
    const servers = withStalledThread().heal();
    expect([servers.at(500).exit('n1'), servers.at(600).exit('n1')]).toEqual([true, false]);
  });

  it('is not excused after the release if the node has already exited during the stall', () => {
    const servers = withStalledThread();
    servers.exit('n1');
    expect(servers.heal().at(500).exit('n1')).toBe(false);
  });

  it('is not excused if it is a crash, or if another node has stalled', () => {
    const servers = withStalledThread();
    expect([servers.exit('n1', null, 'SIGSEGV'), servers.exit('n2')]).toEqual([false, false]);
    expect([servers.heal().at(500).exit('n2'), servers.stalls.warnings.size]).toEqual([false, 0]);
  });

  it.each([
    [
      'C',
      "server: raft.c:88: apply: Assertion `index <= commit' failed.",
      "apply: Assertion `index <= commit' failed.",
    ],
    [
      'Go',
      'panic: tocommit(12) is out of range [lastIndex(9)]\n\ngoroutine 7 [running]:\nmain.commitTo()\n\t/src/log.go:204 +0x1a',
      'panic: tocommit(12) is out of range [lastIndex(9)]',
    ],
    [
      'Rust',
      "thread 'raft' panicked at src/log.rs:31:9:\nthe log has a hole\nnote: run with `RUST_BACKTRACE=1` environment variable to display a backtrace",
      'the log has a hole',
    ],
    [
      "Rust with the thread's id",
      "thread 'tokio-runtime-worker' (4242) panicked at src/log.rs:31:9:\nthe log has a hole",
      'the log has a hole',
    ],
    [
      'Java',
      'Exception in thread "sync" java.lang.AssertionError: the log has a hole\n\tat kv.Log.append(Log.java:40)',
      'Exception in thread "sync" java.lang.AssertionError: the log has a hole',
    ],
    [
      'Rust that quotes an error',
      "thread 'raft' panicked at src/log.rs:31:9:\nunwrap of PoisonError { .. }",
      'unwrap of PoisonError { .. }',
    ],
    [
      'Java with a cause',
      'Exception in thread "sync" java.lang.AssertionError: a hole\n\tat A.b(A.java:1)\nCaused by: java.io.IOException: y',
      'Exception in thread "sync" java.lang.AssertionError: a hole',
    ],
  ])('is a bug if it is an assertion or a panic of %s, and the definition may declare its line', (_, report, line) => {
    const servers = withStalledThread();
    expect(servers.judge('n1', 2, `12:00:01 elected\n${report}\n`)).toBe('fails');
    expect(servers.stalls.observations).toEqual([{ kind: 'assertion-after-stall', node: 'n1', line }]);
    expect(servers.stalls.warnings.size).toBe(0);
  });

  it.each([
    ['a panic that the definition declares', 'panic: disk stall detected after 20s\n'],
    ['a fatal log line', '{"level":"fatal","msg":"lost the lease"}\n'],
    [
      'an old panic that the node has survived',
      `thread 'x' panicked at a.rs:1:1:\n${'12:00:01 serving\n'.repeat(200)}`,
    ],
  ])('is excused after %s', (_, output) => {
    expect(withStalledThread().judge('n1', 2, output)).toBe('excused');
  });

  it('is not excused while the fault still waits for its site', () => {
    expect(new Servers().inject().exit('n1')).toBe(false);
  });
});
