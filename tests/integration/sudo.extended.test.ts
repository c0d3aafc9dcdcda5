import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { projectWith, simulate } from './simulated-stores.ts';
import { SudoProject, whyNoSudo } from './sudo-project.ts';

/** Runs its arguments as root of a user namespace that has only some ids, in several ranges, as a container does. */
const withFewIds = `
(until [ "$(readlink /proc/$$/ns/user)" != "$(readlink /proc/self/ns/user)" ]; do sleep 0.01; done
  for map in gid_map uid_map; do printf '0 0 1\\n1 900 200\\n5000 70000 10\\n' | cat >/proc/$$/$map; done) &
exec unshare --user sh -c 'until grep -q . /proc/self/uid_map; do sleep 0.01; done; exec "$@"' sh "$@"`;

describe("root in another user's private home folder", needs(whyNoSudo ?? whyNoServers), () => {
  it('gets the same run of a store as in a public folder, also with a partial id map', async () => {
    const flags = '--node-count 1 --concurrency 2 --rate 25 --time-limit 0.5 --nemesis none --seed 1';
    using plain = await projectWith('Python');
    const expected = await simulate(plain, flags);
    expect(expected.report.outcome).toMatchObject({ exitCode: 0 });
    for (const prefix of [[], ['sh', '-c', withFewIds, 'sh']]) {
      using project = await projectWith('Python', new SudoProject(prefix));
      expect((await simulate(project, flags, 'harness')).repeatable).toEqual(expected.repeatable);
    }
  });

  it('simulates a node program without CAP_SYS_ADMIN, as in a container', async () => {
    using project = new SudoProject(['setpriv', '--bounding-set=-sys_admin']);
    copyFileSync(join(import.meta.dirname, '../../examples/programs/echo.mjs'), project.path('echo.mjs'));
    const flags = '--bin ./echo.mjs --workload echo --node-count 1 --time-limit 0.5 --seed 1';
    expect((await simulate(project, flags, 'harness')).report.outcome).toMatchObject({ exitCode: 0 });
  });
});
