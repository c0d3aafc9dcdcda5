/** A small node program for the tests of `explore`. */
import { writeFileSync } from 'node:fs';
import type { TempProject } from './temp-project.ts';

/** A broadcast node that gossips every 400 ms. `gossip` is the expression for the messages that it sends. */
export const broadcastNode = (gossip: string): string => `#!/usr/bin/env -S python3 -S
import json, os, select, time
seen, fresh, peers, buffer, due = set(), set(), [], b'', time.monotonic() + 0.4
def send(dest, body): print(json.dumps({'src': me, 'dest': dest, 'body': body}), flush=True)
while True:
    if not select.select([0], [], [], max(0, due - time.monotonic()))[0]:
        for peer in peers: send(peer, {'type': 'gossip', 'messages': ${gossip}})
        fresh, due = set(), due + 0.4
        continue
    *lines, buffer = (buffer + os.read(0, 65536)).split(b'\\n')
    for message in map(json.loads, lines):
        body = message['body']
        if body['type'] == 'init': me = body['node_id']; peers = [n for n in body['node_ids'] if n != me]
        if body['type'] == 'broadcast': seen.add(body['message']); fresh.add(body['message'])
        if body['type'] == 'gossip': seen.update(body['messages']); continue
        result = {'messages': sorted(seen)} if body['type'] == 'read' else {}
        send(message['src'], {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id'], **result})
`;

export const flags: readonly string[] =
  '--workload broadcast --nemesis partition --node-count 2 --seed 1 --reporter console'.split(' ');

export function writeProgram(project: TempProject, name: string, source: string): void {
  writeFileSync(project.path(name), source, { mode: 0o755 });
}
