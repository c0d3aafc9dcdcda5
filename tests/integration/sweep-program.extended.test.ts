/** `explore --sweep` for a node program that keeps its state in a file. */
import { expect, it } from 'vitest';
import { whyNoSupervisor } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { writeProgram } from './gossip-program.ts';
import { TempProject } from './temp-project.ts';

/** A set on one node, which `save` writes to the file `state` before each reply. */
const setNode = (save: string): string => `#!/usr/bin/env python3
import json, os, sys
def write(path):
    with open(path, 'w') as file:
        file.write(' '.join(map(str, elements)))
elements = [int(word) for word in open('state').read().split()] if os.path.exists('state') else []
for message in map(json.loads, sys.stdin):
    body = message['body']
    reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
    if body['type'] == 'add':
        elements.append(body['element'])
        ${save}
    if body['type'] == 'read':
        reply['value'] = elements
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)
`;

it('finds a file that is rewritten in place, and passes one that is renamed', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  writeProgram(project, 'rewrite.py', setNode("write('state')"));
  writeProgram(project, 'rename.py', setNode("write('new'); os.rename('new', 'state')"));
  const flags = '--sweep --workload g-set --node-count 1 --seed 1 --no-shrink'.split(' ');
  const failed = await project.harness('explore', '--bin', './rewrite.py', '--site', 'truncate', ...flags);
  expect([failed.code, failed.out]).toEqual([1, expect.stringMatching(/FAIL .* truncate state/)]);
  const replayed = await project.inProcess('replay');
  expect([replayed.code, replayed.out]).toEqual([1, expect.stringMatching(/the same [\d,]+ events/)]);
  const passed = await project.harness('explore', '--bin', './rename.py', ...flags);
  expect([passed.code, passed.out]).toEqual([0, expect.stringContaining('rename new')]);
});
