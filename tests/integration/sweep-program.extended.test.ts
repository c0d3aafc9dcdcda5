/** `sweep disk` for a node program that keeps its state in a file. */
import { expect, it } from 'vitest';
import { whyNoSupervisor } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { writeProgram } from './gossip-program.ts';
import { setNode } from './set-program.ts';
import { TempProject } from './temp-project.ts';

it('finds a file that is rewritten in place, and passes one that is renamed', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  writeProgram(project, 'rewrite.py', setNode("write('state')"));
  writeProgram(project, 'rename.py', setNode("write('new'); os.rename('new', 'state')"));
  const flags = '--workload g-set --node-count 1 --seed 1 --no-shrink'.split(' ');
  const failed = await project.harness('sweep', 'disk', '--bin', './rewrite.py', '--site', 'truncate', ...flags);
  expect([failed.code, failed.out]).toEqual([1, expect.stringMatching(/FAIL .* truncate state/)]);
  const replayed = await project.inProcess('replay');
  expect([replayed.code, replayed.out]).toEqual([1, expect.stringMatching(/the same [\d,]+ events/)]);
  const passed = await project.harness('sweep', 'disk', '--bin', './rename.py', '--site', 'rename', ...flags);
  expect([passed.code, passed.out]).toEqual([0, expect.stringContaining('rename new')]);
});
