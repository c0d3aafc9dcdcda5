/** A workload that deletes data reaches nothing outside its run. `tests/local/` has more ways to try. */
import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { createOutside, defineReaching, testRaces, untouched } from '../fixtures/outside.ts';

describe('a run of races', needs(whyNoServers), () => {
  it("names the server that a node needs, instead of the node's crash", async () => {
    const outside = await createOutside();
    using project = defineReaching(outside, 'node', `await send(port, '127.0.0.1')`);
    expect(await testRaces(project, 'test --env local')).toMatchObject({
      code: 254,
      err: expect.stringContaining(`blocked a connection to 127.0.0.1:${outside.port}`),
    });
    expect(outside.state()).toEqual(untouched);
    expect(await project.harness('check')).toMatchObject({
      code: 254,
      err: expect.stringContaining('harness blocked'),
    });
  });

  it('names the file that a simulated node tries to delete', async () => {
    const outside = await createOutside();
    using project = defineReaching(outside, 'node', 'fs.unlinkSync(file)');
    expect(await testRaces(project, 'test --env sim')).toMatchObject({
      code: 254,
      err: expect.stringContaining(`blocked a write to ${outside.file} by n1`),
    });
    expect(outside.state()).toEqual(untouched);
  });

  it('lets the client reach only the addresses that its definition lists', async () => {
    const outside = await createOutside();
    const code = `await send(port, 'localhost'); await send(socket).catch(() => {})`;
    using project = defineReaching(outside, 'client', `if (!globalThis.sent) { globalThis.sent = true; ${code} }`, {
      clientMayReach: [`localhost:${outside.port}`],
    });
    const { code: exitCode, out, err } = await testRaces(project, 'test --env local');
    expect([exitCode, outside.state().connections]).toEqual([0, 1]);
    expect(out + err).toContain(`blocked a connection to ${outside.socket}`);
  });
});
