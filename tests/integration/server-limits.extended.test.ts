/** A simulated server that runs away is stopped at a stated limit, and the store is not blamed. */
import { expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { projectWith, replaceText } from './simulated-stores.ts';

it.each([
  ['spins', 'while True: pass', '5 s of CPU time'],
  // The loop is bounded, so that a defect in the limit cannot harm the machine.
  ['keeps forking', 'for _ in range(300): os.fork() or (time.sleep(9), os._exit(0))', '128 processes'],
])('a server that %s during the workload is stopped', needs(whyNoServers), async (_name, loop, reason) => {
  using project = await projectWith('Python');
  const script = `\nimport threading, time\ndef run_away():\n    ${loop}\nthreading.Timer(1, run_away).start()\nrecover()`;
  replaceText(project, 'store.py', '\nrecover()', script);

  const { code, out, err } = await project.harness(...'test --env sim --node-count 1 --rate 25 --seed 1'.split(' '));

  expect(out + err).toContain(reason);
  expect(code).toBe(2);
});
