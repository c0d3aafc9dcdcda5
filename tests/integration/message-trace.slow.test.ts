/** The message trace of a simulated failure, from the command to the files in its folder. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { MessageTrace } from '../../src/report/message-trace.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

it('a simulated failure saves its messages and its story, and check keeps them', async () => {
  using project = new TempProject();
  const read = (file: string): unknown => JSON.parse(readFileSync(project.path(`store/latest/${file}`), 'utf8'));
  const readTrace = (): MessageTrace | undefined => (read('results.json') as RunReport).messageTrace;
  const flags = '--env sim --system raft --bug stale-read --nemesis partition --seed 7302 --time-limit 4';
  const { code, out } = await project.inProcess('test', ...flags.split(' '));
  expect([code, out]).toEqual([1, expect.stringMatching(/extent +.* at n5, .* during “partition n5 \(leader\) \|/)]);
  expect((read('results.json') as RunReport).faults[0]).toMatchObject({
    targets: 'n5 (primary) | n1 n2 n3 n4',
    label: 'n5 (leader) | n1 n2 n3 n4',
  });

  const trace = readTrace();
  const { messages } = read('messages.json') as MessageTrace;
  const story = trace?.story ?? [];
  const linked = new Set(story.flatMap((sentence) => sentence.messages));
  expect(story.map(({ text }) => text)).toMatchInlineSnapshot(`
    [
      "n5 committed entry 16 of term 1: write 3 to k1, session 11, sequence 4 (counted copies on n5, n1 and n3).",
      "Process 6 wrote 3 to key k1 at node n5.",
      "n5 committed entry 17 of term 1: cas k1 from 3 to 4, session 11, sequence 5 (counted copies on n5, n3 and n4).",
      "Process 6 swapped 3 for 4 on key k1 at node n5.",
      "The network cut n5 (leader) off from n1, n2, n3 and n4.",
      "n4 became leader in term 2 with votes from n4, n2 and n1, then sent append for k1 to n5 (dropped by the partition).",
      "n4 committed entry 24 of term 2: write 6 to k1, session 5, sequence 7 (counted copies on n4, n1 and n2), then acknowledged process 7's write of 6.",
      "n5 read k1 = 4 as leader in term 1, applied up to entry 20, then answered process 4's read, although n4 had already become leader in term 2.",
      "Process 4 read 4 from key k1 at node n5, 96.1 ms after process 7's write of 6 was acknowledged.",
    ]
  `);
  expect(trace?.messages).toEqual(messages.filter(({ id }) => linked.has(id)));
  expect(new Set(messages.map(({ fate }) => fate))).toContain('cut');
  expect(messages.filter(({ type }) => type.startsWith('harness/'))).toEqual([]);

  expect((await project.inProcess('check', 'store/latest')).code).toBe(1);
  expect(readTrace()).toEqual(trace);

  writeFileSync(project.path('store/latest/messages.json'), '{"messages":[1]}');
  expect((await project.inProcess('check', 'store/latest')).code).toBe(1);
  expect(readTrace()).toBeUndefined();
});

it('the key step of a forgotten vote is the restart, and correct Raft breaks no rule under that seed', async () => {
  using project = new TempProject();
  const explore = 'explore --system raft --bug forget-vote --seed 777004 --seeds 1 --jobs 1 --no-shrink';
  const { out } = await project.inProcess(...explore.split(' '));
  expect(out).toMatch(/key step +n\d restarted in term \d+ after voting in term \d+\./);

  const read = () => JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;
  const { code } = await project.inProcess(...read().command.replace(' --bug forget-vote', '').split(' ').slice(1));
  expect([code, read().plan.bug, read().warnings]).toEqual([0, null, undefined]);
});
