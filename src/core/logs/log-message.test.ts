import { expect, test } from 'vitest';
import { logMessage } from './log-message.ts';

test.each([
  ['2026-01-01 00:00:01.203417 I | etcdserver: published', 'etcdserver: published'],
  ['2026-01-01 00:00:01.203417 W | rafthttp: lost the connection', 'W | rafthttp: lost the connection'],
  ['raft2026/01/01 00:00:01 INFO: 8e9e became leader at term 2', '8e9e became leader at term 2'],
  ['7:X 01 Jan 2026 00:00:01.203 # +sdown master main', '+sdown master main'],
  ['[7] 2026/01/01 00:00:01.203417 [INF] Server is ready', 'Server is ready'],
  ['2026-01-01 00:00:01.203 UTC [7] FATAL:  no space', 'FATAL:  no space'],
  ['\u001b[31mfailed\u001b[0m', 'failed'],
  ['{"level":"info","ts":1.5,"msg":"elected","term":2,"by":"a b"}', 'elected term=2 by="a b"'],
  ['{"level":"warn","msg":"slow sync","took":"2s","stack":"main.go:1\\nmai', 'slow sync level=warn took=2s'],
  ['{"term":2}', '{"term":2}'],
  ['{not JSON', '{not JSON'],
  ['expires at 2026-01-01 00:00:01 I think', 'expires at 2026-01-01 00:00:01 I think'],
])('the message of %j is %j', (line, message) => {
  expect(logMessage(line)).toBe(message);
});
