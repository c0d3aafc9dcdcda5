import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { needs } from '../testing/needs.ts';
import { IoGroup, whyNoIoLimits } from './io-group.ts';
import { Namespace } from './namespace-network.ts';
import { NodeDisk, whyNoDiskFaults } from './node-disk.ts';

it('a power failure keeps only flushed writes, and a full disk rejects writes', needs(whyNoDiskFaults()), async () => {
  const folder = mkdtempSync(join(tmpdir(), 'disk-'));
  const namespace = new Namespace('10.0.0.1', true);
  try {
    await namespace.open();
    const directory = join(folder, 'data');
    const disk = new NodeDisk(namespace, join(folder, 'image'), directory);
    await disk.attach();
    writeFileSync(join(disk.content, 'flushed'), 'one', { flush: true });
    writeFileSync(join(disk.content, 'written'), 'two');
    expect(readdirSync(disk.content)).toEqual(expect.arrayContaining(['flushed', 'written']));
    await disk.losePower();
    // Without the mount, the folder is on the host's disk.
    await expect(disk.fill()).rejects.toThrow('the disk is not attached: it has no power');
    expect(await disk.regainPower()).toBe(true);
    expect(readdirSync(disk.content).filter((name) => name !== 'lost+found')).toEqual(['flushed']);
    // Only the node sees its disk.
    expect(readdirSync(directory)).toEqual([]);

    await disk.fill();
    expect(await disk.requireFull()).toBe('No space left on device');
    expect(() => writeFileSync(join(disk.content, 'more'), 'x'.repeat(5000))).toThrow('ENOSPC');
    expect(disk.isFilled()).toBe(true);
    await disk.freeSpace();
    writeFileSync(join(disk.content, 'more'), 'x'.repeat(5000));
    await expect(disk.requireFull()).rejects.toThrow('the disk is not full: a write succeeded');

    await disk.fill();
    disk.save();
    expect(readdirSync(directory).toSorted()).toEqual(['flushed', 'more']);
  } finally {
    await namespace.close();
    rmSync(folder, { recursive: true, force: true });
  }
});

it(
  'a slow disk delays every sync until the limit is removed',
  needs(whyNoDiskFaults() ?? whyNoIoLimits()),
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'disk-'));
    const namespace = new Namespace('10.0.0.1', true);
    const group = new IoGroup(`harness-test-${process.pid}`);
    try {
      await namespace.open();
      const disk = new NodeDisk(namespace, join(folder, 'image'), join(folder, 'data'), group);
      await disk.attach();
      disk.slowDown(5);
      expect(await disk.timeSyncs(5)).toBeGreaterThan(700);
      disk.slowDown(null);
      expect(await disk.timeSyncs(5)).toBeLessThan(700);
    } finally {
      await namespace.close();
      group.remove();
      rmSync(folder, { recursive: true, force: true });
    }
  },
);
