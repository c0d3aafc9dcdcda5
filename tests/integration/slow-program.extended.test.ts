import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { TempProject } from './temp-project.ts';

/** n0 leads for good. A node is connected once it has had enough heartbeats, which an isolated n0 prevents. */
const program = (connectedDelay: number): string => `#!/usr/bin/env python3
import json, sys, threading
heartbeats, lock = 0, threading.Lock()
def send(dest, body):
    with lock: print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
def lead():
    send("n1", {"type": "append_entries", "term": 1})
    threading.Timer(0.5, lead).start()
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = message["src"], {**body, "type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        me = body["node_id"]
        send(*reply)
        if me == "n0": lead()
    elif body["type"] == "echo": threading.Timer(${connectedDelay} if heartbeats > 3 else 0.6, send, reply).start()
    else: heartbeats += 1
`;

test.each([
  ['only during partitions', 0, 'Recovery time: at least'],
  ['without faults too', 0.6, 'Stalls are not findings'],
])('the calibration recognizes a program that is slow %s', async (_name, delay, text) => {
  using project = new TempProject();
  writeFileSync(project.path('node.py'), program(delay), { mode: 0o755 });
  const line = 'explore --bin node.py --workload echo --seed 1 --seeds 1 --jobs 1 --nemesis none --time-limit 1';
  expect((await project.harness(...line.split(' '))).out).toContain(text);
});
