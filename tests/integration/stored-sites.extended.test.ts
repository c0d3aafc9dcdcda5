/** Follows a script whose site has the id of an earlier release through worker threads, and into a new script. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { StoredProject } from './stored-data.ts';

describe('a script of format 1 with a fault at a message', { timeout: 600_000, ...needs(whyNoServers) }, () => {
  it('still finds its message after it has been shrunk and saved again', async () => {
    using project = new StoredProject('format-1/network-sweep');
    const run = 'runs/shop-invariants-packets/20261231T184014.427Z';
    await project.harness('shrink', run, '--store', 'shrunk');
    mkdirSync(project.path('failures'));
    writeFileSync(project.path('failures/shop.json'), readFileSync(project.path('shrunk/latest/script.json')));

    const { code, out } = await project.harness('replay', 'failures', '--json');

    expect([code, JSON.parse(out).rows]).toMatchObject([1, [{ kind: 'violated' }]]);
  });
});
