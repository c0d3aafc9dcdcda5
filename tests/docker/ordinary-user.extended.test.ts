/** A server in an image may access every file, but harness handles those files with the permissions of its user. */
import { expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { simulateAsBoth, whyNoOtherUser } from './ordinary-user.ts';

const lock = 'cd /var/lib/kv; mkdir -p locked; echo secret >>locked/file; echo >>log; chmod 0 locked/file locked log';
const status = `node -p "['locked', 'locked/file'].map((path) => fs.statSync(path).mode).join()"`;
const powerLoss = { fault: { kind: 'kill', nodes: ['n1'], power: true }, begunAt: 1e9, endAt: 2e9 };
const identity = `node -p "JSON.stringify([
  process.getgroups(), process.umask(), os.userInfo(), os.getPriority(),
  ['/', '/dev', '/server.mjs', '/var/lib/kv'].map((path) => fs.statSync(path)).map(({ uid, gid, mode }) => [uid, gid, mode]),
  fs.readFileSync('/proc/self/status', 'utf8').match(/^(?:Uid|Gid|Groups|Cap).*/gm),
])"`;

const devices = 'echo hidden >/dev/null; echo shared >/dev/shm/file; cat /dev/shm/file >/dev/stdout';

it(
  'a server has the same identity, devices and locked files for root and for a user',
  needs(whyNoOtherUser),
  async () => {
    const [asRoot, asUser] = await simulateAsBoth({
      script: `${identity}; ${devices}; cd /var/lib/kv; [ ! -e locked ] || ${status}; ${lock}`,
      flags: '--time-limit 4 --schedule schedule.json',
      schedule: { timesFrom: 'main-phase', prepared: true, faults: [powerLoss] },
    });
    expect(asUser?.report).toMatchObject({ outcome: { exitCode: 0 }, faults: [{ proof: { held: true } }] });
    expect(asUser?.repeatable['nodes/n1/node.log']).toContain('shared');
    expect(asUser?.repeatable).toEqual(asRoot?.repeatable);
  },
);
