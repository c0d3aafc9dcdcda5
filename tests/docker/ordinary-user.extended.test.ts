/** A server in an image may access every file, but harness handles those files with the permissions of its user. */
import { expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { type SimulatedProject, simulateAsBoth, whyNoOtherUser } from './ordinary-user.ts';

const lock = 'cd /var/lib/kv; mkdir -p locked; echo secret >>locked/file; echo >>log; chmod 0 locked/file locked log';
const status = `node -p "['locked', 'locked/file'].map((path) => fs.statSync(path).mode).join()"`;
const faults = '--time-limit 4 --nemesis-interval 1 --nemesis';
const powerLoss = { fault: { kind: 'kill', nodes: ['n1'], power: true }, begunAt: 1e9, endAt: 2e9 };
const identity = `node -p "JSON.stringify([
  process.getgroups(), process.umask(), os.userInfo(), os.getPriority(),
  ['/', '/dev', '/server.mjs', '/var/lib/kv'].map((path) => fs.statSync(path)).map(({ uid, gid, mode }) => [uid, gid, mode]),
  fs.readFileSync('/proc/self/status', 'utf8').match(/^(?:Uid|Gid|Groups|Cap).*/gm),
])"`;

it.each<[string, SimulatedProject]>([
  ['its own identity', { script: identity, flags: '--nemesis none --time-limit 1' }],
  ['locked files after a power loss', { script: `${lock}; ${status}`, flags: `${faults} power,disk` }],
  ['the corruption of locked files', { script: lock, replicas: 3, flags: `${faults} disk:corrupt` }],
  [
    'the locked files of a job',
    { job: lock, script: `cd /var/lib/kv; cat locked/file; ${status}`, flags: `${faults} none` },
  ],
  [
    'locked files in a prepared folder',
    {
      script: `cd /var/lib/kv; [ ! -e locked ] || ${status}; ${lock}`,
      flags: '--time-limit 4 --schedule schedule.json',
      schedule: { timesFrom: 'main-phase', prepared: true, faults: [powerLoss] },
    },
  ],
])(
  'a server sees %s alike, whether root or an ordinary user runs harness',
  needs(whyNoOtherUser),
  async (_title, project) => {
    const [asRoot, asUser] = await simulateAsBoth(project);
    expect(asRoot?.report.counts.ok).toBeGreaterThan(5);
    expect(asRoot?.report.faults.filter(({ proof }) => !proof.held)).toEqual([]);
    expect(asUser?.repeatable).toEqual(asRoot?.repeatable);
  },
);
