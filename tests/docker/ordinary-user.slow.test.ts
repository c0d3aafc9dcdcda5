import { expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { simulateAsBoth, whyNoOtherUser } from './ordinary-user.ts';

it(
  'an image that writes to /dev/null runs for an ordinary user as it does for root',
  needs(whyNoOtherUser),
  async () => {
    const script = 'echo hidden >/dev/null; echo shared >/dev/shm/file; cat /dev/shm/file >/dev/stdout';
    const [asRoot, asUser] = await simulateAsBoth({ script, flags: '--nemesis none --time-limit 1' });
    expect(asUser?.report.outcome).toMatchObject({ exitCode: 0 });
    expect(asUser?.repeatable['nodes/n1/node.log']).toContain('shared');
    expect(asUser?.repeatable).toEqual(asRoot?.repeatable);
  },
);
