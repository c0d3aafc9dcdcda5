/** `explore`, `shrink` and `replay` for a node program on virtual time. */
import { readFileSync, rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { whyNoSupervisor } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { broadcastNode, flags, writeProgram } from './gossip-program.ts';
import { TempProject } from './temp-project.ts';

it('finds and shrinks a lost message, and the fixed program passes the script', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  writeProgram(project, 'node.py', broadcastNode('sorted(fresh)'));
  writeProgram(project, 'fixed.py', broadcastNode('sorted(seen)'));
  const { code, out } = await project.harness(
    'explore',
    '--bin',
    './node.py',
    '--no-shrink',
    ...flags,
    ...'--rate 5 --time-limit 4 --recovery-time 3'.split(' '),
  );
  expect(out).toContain('Measured timeout: 400 ms.');
  expect([code, out]).toEqual([1, expect.stringContaining('missing message')]);

  const recorded = await project.inProcess('replay', '--record', 'regression.json');
  expect([recorded.code, recorded.out]).toEqual([1, expect.stringMatching(/the same [\d,]+ events/)]);
  expect(readFileSync(project.path('regression.json'), 'utf8')).toContain('"path": "./node.py"');
  const shrunk = await project.harness('shrink');
  expect([shrunk.code, shrunk.out]).toEqual([1, expect.stringMatching(/to 1 fault and 1 operation$/m)]);
  expect(await project.inProcess('replay', '--bin', './fixed.py')).toMatchObject({
    code: 0,
    out: expect.stringContaining('program has changed'),
  });
  const fixed = await project.inProcess('replay', 'regression.json', '--bin', './fixed.py');
  expect([fixed.code, fixed.out]).toEqual([0, expect.stringContaining('fixed.py passed the script')]);

  rmSync(project.path('node.py'));
  const missing = await project.inProcess('replay', 'regression.json');
  expect([missing.code, missing.err]).toEqual([254, expect.stringContaining('give its path with --bin')]);
});

it('does not blame a program whose runs differ', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  // The file grows from run to run, and the simulation does not control it.
  const file = JSON.stringify(project.path('count'));
  writeProgram(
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

/** A worker thread answers the requests, and dies after `limit` of them. */
const echoNode = (limit: number): string => `#!/usr/bin/env python3
import json, sys, threading
def work():
    for count, message in enumerate(map(json.loads, sys.stdin)):
        assert count < ${limit}, 'too many'
        body = message['body']
        reply = {**body, 'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
        print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)
threading.Thread(target=work).start()
threading.Event().wait()
`;

it('reports a stall with its dead thread, and the script passes after a fix', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  writeProgram(project, 'node.py', echoNode(3));
  writeProgram(project, 'fixed.py', echoNode(1e6));
  const args = 'explore --bin ./node.py --workload echo --nemesis pause --node-count 1 --seed 1 --seeds 1 --no-shrink';
  const { code, out } = await project.harness(...args.split(' '));
  expect([code, out]).toEqual([1, expect.stringContaining('Seed 1: node.py stalled.')]);
  expect(out).toMatch(/key step .*too many \(node\.py:5\)/);

  const recorded = await project.inProcess('replay', '--record', 'stall.json');
  expect(recorded.out).not.toMatch(/longer/);
  expect((await project.inProcess('replay', 'stall.json')).code).toBe(1);
  expect((await project.inProcess('replay', 'stall.json', '--bin', './fixed.py')).code).toBe(0);
});

it('reports a program that fails only when init is late as a finding', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  const impatient = "\nimport select; assert select.select([0], [], [], 0.05)[0], 'no node id'\n";
  writeProgram(project, 'node.py', echoNode(1e6).replace('\n', impatient));
  const run = '--bin ./node.py --workload echo --network late-init=900 --seed 1 --seeds 1 --jobs 1 --no-shrink';
  const { code, out } = await project.harness('explore', ...run.split(' '));
  expect([code, out]).toEqual([1, expect.stringMatching(/incident .*no node id.*900 ms late/)]);
});

it('runs no seed of a program that never worked', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  writeProgram(
    project,
    'node.py',
    broadcastNode('[]').replace(
      '        result =',
      "        if body['type'] in ('read', 'broadcast'): continue\n        result =",
    ),
  );
  const { code, out } = await project.harness('explore', '--bin', './node.py', ...flags, '--shard', '1/1');
  expect(out).toMatch(/never worked.*\n.*no seed/);
  expect(code).toBe(1);
  const merged = await project.harness('merge', 'store', '--store', 'merged');
  expect(merged).toMatchObject({ code: 1, out: expect.stringContaining('never worked') });
});

it('gives a program that starts slowly the whole --time-limit', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  const warmUp = 'if count == 0: start = time.time()\n        elif time.time() < start + 300: continue';
  writeProgram(
    project,
    'node.py',
    echoNode(1e6)
      .replace('sys,', 'sys, time,')
      .replace(/assert .*/, warmUp),
  );
  const run = '--bin ./node.py --workload echo --nemesis none --node-count 1 --time-limit 400 --rate 1';
  const { code, out } = await project.harness('explore', ...`${run} --seed 1 --seeds 1 --jobs 1`.split(' '));
  expect([code, out]).toEqual([2, expect.stringContaining('Ran 1 seed')]);
});
