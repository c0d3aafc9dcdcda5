/** Tests examples/faults/drop-packets.sh against a real TCP connection in a separate network namespace. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { whyNoNamespaces } from '../../src/environments/local/namespace-network.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { TempProject } from '../integration/temp-project.ts';
import { root } from '../layers/program.ts';

/** Connects from the peer 127.0.0.2, and runs a shell command with the peer's end as file descriptor 3. */
const withConnection = `
  const net = require('node:net');
  const server = net.createServer().listen(2380, '127.0.0.1', () => {
    const peer = net.connect({ host: '127.0.0.1', port: 2380, localAddress: '127.0.0.2', localPort: 5000 }, () =>
      require('node:child_process')
        .spawn('sh', ['-ec', process.argv[1]], { stdio: ['ignore', 1, 2, peer] })
        .on('exit', (code) => process.exit(code)));
  });`;

/**
 * Runs a shell command with `$cut` set to the path of drop-packets.sh. A fake `ping` makes the peer send data while the script is watching.
 */
async function run(command: string, tools: { readonly [name: string]: string } = {}) {
  using place = new TempProject();
  for (const [name, body] of Object.entries({ ping: 'echo data >&3', ...tools }))
    writeFileSync(place.path(name), `#!/bin/sh\nPATH=\${PATH#*:}\n${body}\n`, { mode: 0o755 });
  const env = { PATH: `${place.folder}:${process.env['PATH']}`, cut: join(root, 'examples/faults/drop-packets.sh') };
  const inside = ['sh', '-c', 'ip link set lo up && exec "$@"', 'sh', process.execPath, '-e', withConnection, command];
  const { exitCode, all } = await execa('unshare', ['--net', ...inside], { env, all: true, reject: false });
  return { exitCode, output: all };
}

describe.concurrent('drop-packets.sh', needs(whyNoNamespaces()), () => {
  it('cuts an open connection despite an earlier ACCEPT rule, and heals it', async () => {
    const command = '"$cut" 127.0.0.9 2>/dev/null || iptables -I INPUT -j ACCEPT; "$cut" 127.0.0.2; "$cut"';
    const { exitCode, output } = await run(`${command}; iptables -S harness`);
    expect([exitCode, output.replace(/packets: \d+/, 'packets: N')]).toEqual([
      0,
      'no packets arrive from 127.0.0.2 (sockets: 1, dropped packets: N)\n-N harness',
    ]);
  });

  it('fails if the rules stop only new connections', async () => {
    const tools = { 'iptables-restore': `sed 's/-j DROP/-p tcp --syn &/' | iptables-restore "$@"` };
    expect(await run('"$cut" 127.0.0.2', tools)).toEqual({
      exitCode: 1,
      output: 'packets still arrive on the connection from 127.0.0.2:5000 to 127.0.0.1:2380',
    });
  });

  it('fails if the traffic comes from another address', async () => {
    expect(await run('"$cut" 127.0.0.3')).toEqual({
      exitCode: 1,
      output: expect.stringMatching(/^no connection or packet from 127\.0\.0\.3 was seen\./),
    });
  });
});
