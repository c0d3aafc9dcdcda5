import { mkdtempSync, rmSync } from 'node:fs';
import { type IncomingMessage, createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import Docker from 'dockerode';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type ContainerStreams, attach } from './container-streams.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'attached-'))));
afterEach(() => rmSync(folder, { recursive: true }));

describe('attach', () => {
  it("sends no request body, which could end up on the container's standard input", async () => {
    const engine = createServer();
    const asked = new Promise<IncomingMessage>((resolve) =>
      engine.on('upgrade', (request, socket) => {
        resolve(request);
        socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
        // Echo the input in one of the engine's stdout frames.
        socket.once('data', (output: Buffer) =>
          socket.end(Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0, output.length]), output])),
        );
      }),
    );
    const streams = await attachTo(engine);
    streams.stdin.write('first words\n');
    expect(await text(streams.stdout)).toBe('first words\n');
    const { method, url, headers } = await asked;
    expect({ method, url }).toEqual({
      method: 'POST',
      url: '/containers/n1/attach?stream=true&stdin=true&stdout=true&stderr=true',
    });
    expect(headers).toMatchObject({ 'content-length': '0', connection: 'Upgrade', upgrade: 'tcp' });
    expect(headers).not.toHaveProperty('transfer-encoding');
    engine.close();
  });

  it('rejects with advice if a proxy strips the upgrade headers', async () => {
    const engine = createServer((_, response) => response.writeHead(200).write('raw'));
    await expect(attachTo(engine)).rejects.toThrow(/^The engine did not open .* headers Connection and Upgrade/);
    engine.closeAllConnections();
    engine.close();
  });
});

async function attachTo(engine: ReturnType<typeof createServer>): Promise<ContainerStreams> {
  const socketPath = join(folder, 'engine.sock');
  await new Promise<void>((resolve) => engine.listen(socketPath, resolve));
  const docker = new Docker({ socketPath });
  return await attach(docker, docker.getContainer('n1'));
}
