import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../supervisor/testing/facilities.ts';
import { needs } from '../../testing/needs.ts';
import { useProbedDisks } from './testing/probed-disk.ts';

describe('the disk of a server', needs(whyNoServers), () => {
  const create = useProbedDisks();

  it('stops a server that fills it', () => {
    const probed = create(1);
    probed.run(`open 0 f${', write 0 a 16000000'.repeat(80)}`);
    expect(probed.end).toEqual({
      kind: 'unsupported',
      reason: 'it filled its disk, which is limited to 1 GiB and 100000 files',
    });
  });
});
