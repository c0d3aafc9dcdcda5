import { expect, test } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import { instant } from '../../../core/time.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { readStacks } from './run-stacks.ts';
import { summarizeStacks } from './summarize-stacks.ts';

/** Each frame is `function file:line`. */
const goroutine = (state: string, ...frames: readonly string[]): string =>
  `goroutine 7 [${state}]:\n${frames.map((frame) => frame.replace(/^(\S+?)(\(0x\w+\))? (.*)/, (_, name: string, args = '(...)', at: string) => `${name}${args as string}\n\t${at} +0x1\n`)).join('')}\n`;
const waiter = (lock: string, ...frames: readonly string[]): string =>
  goroutine(
    'semacquire',
    `sync.(*Mutex).lockSlow(${lock}) /go/src/sync/mutex.go:171`,
    'sync.(*Mutex).Lock /go/src/sync/mutex.go:90',
    ...frames,
  );
const at = (name: string, line: number): string => `6.5840/raft.(*Raft).${name} /src/raft/raft.go:${line}`;
const pile = waiter('0xa', at('Start', 84)).repeat(85);
const idle = goroutine('sleep', 'time.Sleep /go/src/runtime/time.go:195', at('tick', 150));

const summarize = (text: string): readonly string[] | undefined =>
  summarizeStacks([{ node: 'n0', path: '', text }])[0]?.summary;

test('a blocked send is named, and an idle loop is not', () => {
  expect(summarize(pile + idle + goroutine('chan send, 2 minutes', at('apply', 215)))).toEqual([
    '85 goroutines wait for a lock at raft.go:84 (Raft.Start).',
    'One is blocked in a channel send at raft.go:215 (Raft.apply).',
  ]);
});

test.each([
  [
    'locks twice',
    waiter('0xa', at('GetState', 30), at('apply', 210)),
    'One is blocked on a lock at raft.go:30 (Raft.GetState), called from raft.go:210 (Raft.apply).',
  ],
  ['takes a second lock', waiter('0xb', at('save', 40)), 'One is blocked on another lock at raft.go:40 (Raft.save).'],
  [
    'has passed the line at which the others wait',
    goroutine('chan receive', 'course/labrpc.(*ClientEnd).Call /src/labrpc/labrpc.go:9', at('Start', 90)),
    'One is blocked in labrpc.ClientEnd.Call at raft.go:90 (Raft.Start).',
  ],
])('a goroutine that %s comes first', (_, owner, line) => {
  expect(summarize(pile + idle + waiter('0xa', at('vote', 60)) + owner)?.[1]).toBe(line);
});

test('a lock without an owner gets a hint', () => {
  const reader = waiter('0xa', at('handle', 20), 'main.main /src/main.go:9');
  const applier = goroutine('sync.Cond.Wait', 'sync.(*Cond).Wait /go/src/sync/cond.go:70', at('apply', 200));
  expect(summarize(pile + reader + applier)).toEqual([
    '86 goroutines wait for a lock: 85 at raft.go:84 (Raft.Start), 1 at raft.go:20 (Raft.handle).',
    'If no other goroutine holds the lock, look for a caller that already holds it, or a return that does not unlock it.',
  ]);
});

test('a goroutine that locks again, after the line at which the others wait, needs no hint', () => {
  expect(summarize(pile + waiter('0xa', at('GetState', 30), at('Start', 90)))?.slice(1)).toEqual([
    'One is blocked on a lock at raft.go:30 (Raft.GetState), called from raft.go:90 (Raft.Start).',
  ]);
});

test('the summary of an idle node blames no goroutine', () => {
  expect(summarize(idle)).toEqual([]);
});

test('a blocked node comes before an idle one, and a node without user code is left out', () => {
  const dumps = [idle.repeat(100), pile, goroutine('idle', 'runtime.gopark /go/src/runtime/proc.go:1')];
  const stacks = summarizeStacks(dumps.map((text, index) => ({ node: `n${index}`, path: '', text })));
  expect(stacks.map(({ node, isBlocked }) => [node, isBlocked])).toEqual([
    ['n1', true],
    ['n0', false],
  ]);
});

test('the JVM names the owner of a monitor', () => {
  const thread = (...lines: readonly string[]): string =>
    `"Thread-0" #12 prio=5\n   java.lang.Thread.State: BLOCKED\n${lines.map((line) => `\t${line}\n`).join('')}\n`;
  const blocked = thread('at kv.Store.get(Store.java:7)', '- waiting to lock <0x1> (a java.lang.Object)');
  const owner = thread(
    'at java.lang.Thread.sleep(java.base@17.0.15/Native Method)',
    'at kv.Store.put(Store.java:3)',
    '- locked <0x1> (a java.lang.Object)',
  );
  expect(summarize(blocked + blocked + owner)).toEqual([
    '2 threads wait for a lock at Store.java:7 (Store.get).',
    'One holds a lock and is blocked in Thread.sleep at Store.java:3 (Store.put).',
  ]);
});

test("the stacks of Go's deadlock detector are read from the log", async () => {
  const crash = 'fatal error: all goroutines are asleep - deadlock!';
  const exit = `n0 exited with code 2: ${crash}`;
  const run = { plan: { nodes: ['n0'] }, findings: [{ text: exit }] } as unknown as RunReport;
  const { stacks } = await readStacks('/nonexistent', run, async (onLine) => {
    for (const text of [crash, ...pile.split('\n'), exit])
      onLine({ at: instant(0), node: nodeId('n0'), text: text.trim() });
  });
  expect(stacks).toMatchObject([{ path: 'nodes/n0/node.log', groups: [{ count: 85 }] }]);
});
