/** `explore`, `replay` and `shrink` for a node program on virtual time. */
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

/** A broadcast node that gossips every 400 ms. `gossip` is the expression for the messages that it sends. */
const broadcastNode = (gossip: string): string => `#!/usr/bin/env -S python3 -S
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

const flags = '--workload broadcast --nemesis partition --node-count 2 --seed 1 --reporter console'.split(' ');
const isSupported = process.platform === 'linux' && process.arch === 'x64';

function write(project: TempProject, name: string, source: string): void {
  writeFileSync(project.path(name), source, { mode: 0o755 });
}

it.runIf(isSupported)('finds and shrinks a lost message, and the script passes once the program is fixed', async () => {
  using project = new TempProject();
  write(project, 'node.py', broadcastNode('sorted(fresh)'));
  write(project, 'fixed.py', broadcastNode('sorted(seen)'));
  const { code, out } = await project.harness('explore', '--bin', './node.py', ...flags);
  expect(out).toContain('Timeout of the program: 400 ms, the period of its retries or gossip');
  expect([code, out]).toEqual([1, expect.stringMatching(/to +1 fault, .*1 operation,/)]);

  copyFileSync(project.path('store/latest/script.json'), project.path('regression.json'));
  expect(readFileSync(project.path('regression.json'), 'utf8')).toContain('"path": "./node.py"');
  const replayed = await project.inProcess('replay', 'regression.json');
  expect([replayed.code, replayed.out]).toEqual([1, expect.stringMatching(/the same [\d,]+ events/)]);
  const fixed = await project.inProcess('replay', 'regression.json', '--bin', './fixed.py');
  expect([fixed.code, fixed.out]).toEqual([0, expect.stringContaining('as expected if the program has changed')]);

  rmSync(project.path('node.py'));
  const missing = await project.inProcess('replay', 'regression.json');
  expect([missing.code, missing.err]).toEqual([254, expect.stringContaining('give its path with --bin')]);
});

it.runIf(isSupported)('does not blame a program whose runs differ', async () => {
  using project = new TempProject();
  // The file grows from run to run, and the simulation does not control it.
  const file = JSON.stringify(project.path('count'));
  write(
    project,
    'node.py',
    broadcastNode(`sorted(seen), 'size': open(${file}, 'a').write('x') + os.stat(${file}).st_size`),
  );
  const { code, out } = await project.harness('explore', '--bin', './node.py', '--seeds', '1', ...flags);
  expect(out).toMatch(
    /a limit of harness .* test --bin \.\/node\.py --workload broadcast .* --env local\n.*first differ at step/,
  );
  expect(code).toBe(2);
});
