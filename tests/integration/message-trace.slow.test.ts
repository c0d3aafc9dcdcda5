/** The message trace of a simulated failure, from the command to the files in its folder. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { MessageTrace } from '../../src/report/message-trace.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

it('a simulated failure saves its messages and its story, and analyze keeps them', async () => {
  using project = new TempProject();
  const read = (file: string): unknown => JSON.parse(readFileSync(project.path(`store/latest/${file}`), 'utf8'));
  const readTrace = (): MessageTrace | undefined => (read('results.json') as RunReport).messageTrace;
  const flags = '--env sim --system raft --bug stale-read --nemesis partition --seed 7302 --time-limit 4';
  expect((await project.inProcess('test', ...flags.split(' '))).code).toBe(1);

  const trace = readTrace();
  const { messages } = read('messages.json') as MessageTrace;
  const story = trace?.story ?? [];
  const linked = new Set(story.flatMap((sentence) => sentence.messages));
  expect(story.map(({ text }) => text)).toMatchInlineSnapshot(`
    [
      "n5 is leader in term 1 and logs “follower n2 rejected the append after entry 16; next index is 16, with 0 appends in flight”.",
      "n5 logs “committed entry 16 of term 1: write 3 to k1, session 11, sequence 4; counted copies on n5 n1 n3”.",
      "Process 6 completes a write of k1 = 3 at n5.",
      "n5 logs “committed entry 17 of term 1: cas k1 from 3 to 4, session 11, sequence 5; counted copies on n5 n3 n4”.",
      "Process 6 completes a cas of k1 from 3 to 4 at n5.",
      "n5 logs “committed entry 18 of term 1: open-session; counted copies on n5 n1 n3”.",
      "The network cuts the links between n5 and {n1, n2, n3, n4}.",
      "n4 logs “no leader for 624 ms, starting pre-vote for term 2”, then “became candidate in term 2”.",
      "n1, n2 and n3 log “voted for n4 in term 2 (candidate's log ends with entry 20 of term 1)”.",
      "n4 becomes leader in term 2 and logs “counted the vote that n1 granted in term 2”, then “became leader in term 2 with votes from n4 n2 n1; members are n1 n2 n3 n4 n5”.",
      "n1, n2 and n3 log “following n4 in term 2”.",
      "n4 sends append for k1 to n5 (the partition drops it) and logs “committed entry 24 of term 2: write 6 to k1, session 5, sequence 7; counted copies on n4 n1 n2”.",
      "Process 7 completes a write of k1 = 6 at n4.",
      "n5 logs “read k1 = 4 as leader in term 1, applied up to entry 20”.",
      "Process 4 read 4 from key k1 at node n5, 96.1 ms after process 7's write of 6 was acknowledged.",
    ]
  `);
  expect(trace?.messages).toEqual(messages.filter(({ id }) => linked.has(id)));
  expect(new Set(messages.map(({ fate }) => fate))).toContain('cut');
  expect(messages.filter(({ type }) => type.startsWith('harness/'))).toEqual([]);

  expect((await project.inProcess('analyze', 'store/latest')).code).toBe(1);
  expect(readTrace()).toEqual(trace);

  writeFileSync(project.path('store/latest/messages.json'), '{"messages":[1]}');
  expect((await project.inProcess('analyze', 'store/latest')).code).toBe(1);
  expect(readTrace()).toBeUndefined();
});
