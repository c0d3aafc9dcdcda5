/** A node program that spins is stopped, and the loop is named. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { whyNoSupervisor } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { writeProgram } from './gossip-program.ts';
import { TempProject } from './temp-project.ts';

/** An echo node. Its second thread spins once `condition` holds for a message. */
const python = (condition: string): string => `#!/usr/bin/env python3
import json, sys, threading, time
def is_due(): return time.time() < 0
def timer():
    while not is_due(): pass
for message in map(json.loads, sys.stdin):
    body = message['body']
    if ${condition}: threading.Thread(target=timer, daemon=True).start()
    reply = {**body, 'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)
`;

const go = `package main
import ("fmt"; "time")
func idle() { time.Sleep(time.Hour) }
func timer() { for !time.Now().IsZero() {} }
func main() {
  go idle()
  go timer()
  fmt.Println()
  time.Sleep(time.Hour)
}
`;

const explore = (project: TempProject, name: string, flags: string) =>
  project.harness(...`explore --bin ./${name} --workload echo --seed 1 ${flags}`.split(' '));

it('explore names the loop of a Python thread, and runs no seed', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  writeProgram(project, 'node.py', python("body['type'] == 'init'"));
  const { code, err } = await explore(project, 'node.py', '--seeds 1');
  const message = /spins at (node.py:3, called from )?node.py:5\. /;
  expect([code, err]).toEqual([254, expect.stringMatching(message)]);
});

it('explore names the first seed that spins at once, and does not pass', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  writeProgram(project, 'node.py', python("body.get('node_id') == 'n3'"));
  const { code, out, err } = await explore(project, 'node.py', '--seeds 2 --node-count 4');
  expect([code, out]).toEqual([2, expect.stringMatching(/Seed 1 and 1 other: .* on n3, .* It spins at node\.py/)]);
  expect(err.match(/^Seed \d+\b.* It spins at node\.py/gm)).toHaveLength(1);
});

it('explore names the loop of a goroutine', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  writeProgram(project, 'node.go', go);
  execFileSync('go', ['build', '-o', 'node', 'node.go'], { cwd: project.folder });
  const { err } = await explore(project, 'node', '--seeds 1');
  expect(err).toContain('It spins at node.go:4, called from node.go:7. ');
});
