import { describe, expect, it } from 'vitest';
import { useProbedDisks } from './testing/probed-disk.ts';

describe.runIf(process.platform === 'linux' && process.arch === 'x64')('the disk of a server', () => {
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
