/** `shrink` for a node program on virtual time. */
import { expect, it } from 'vitest';
import { whyNoSupervisor } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { broadcastNode, flags, writeProgram } from './gossip-program.ts';
import { TempProject } from './temp-project.ts';

it('reduces a lost message to one fault and one operation', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  writeProgram(project, 'node.py', broadcastNode('sorted(fresh)'));
  writeProgram(project, 'fixed.py', broadcastNode('sorted(seen)'));
  await project.harness('explore', '--bin', './node.py', '--no-shrink', ...flags);
  const { code, out } = await project.harness('shrink');
  expect([code, out]).toEqual([1, expect.stringMatching(/to 1 fault and 1 operation$/m)]);
  const fixed = await project.inProcess('replay', '--bin', './fixed.py');
  expect([fixed.code, fixed.out]).toEqual([0, expect.stringContaining('as expected if the program has changed')]);
});
