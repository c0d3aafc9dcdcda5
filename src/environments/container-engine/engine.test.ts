import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type RequestListener, createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { messageOf } from '../../core/errors.ts';
import { engineMessage, explainFailure } from './engine-failure.ts';
import type { EngineLocation } from './engine-location.ts';
import { toNodeArchitecture, probeEngine, requireEngine, awaitEngine } from './engine.ts';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'harness-engine-'));
});

afterEach(() => rm(folder, { recursive: true, force: true }));

/** Runs `probe` against a mock engine that serves HTTP on a Unix socket. */
async function probing<T>(answer: RequestListener, probe: (host: string) => Promise<T>): Promise<T> {
  const socket = join(folder, 'engine.sock');
  const server = createServer(answer);
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  try {
    return await probe(`unix://${socket}`);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

const engine =
  (version: object, info: object): RequestListener =>
  ({ url }, response) => {
    response.setHeader('Content-Type', 'application/json');
    response.end(JSON.stringify(url?.startsWith('/version') === true ? version : info));
  };

const info = {
  OperatingSystem: 'Docker Desktop',
  OSType: 'linux',
  Architecture: 'aarch64',
  KernelVersion: '6.10.14-linuxkit',
  CgroupVersion: '2',
  SecurityOptions: ['name=seccomp,profile=default', 'name=rootless'],
  NCPU: 8,
  MemTotal: 8_000_000_000,
};

const usual: EngineLocation = {
  endpoint: 'unix:///var/run/docker.sock',
  tls: null,
  because: 'it is usual',
  advice: '',
};

describe('probeEngine', () => {
  it("reports the engine's facts, with the architecture in Node's notation", async () => {
    const probe = await probing(engine({ Version: '27.3.1', ApiVersion: '1.47' }, info), (host) =>
      probeEngine({ variables: { DOCKER_HOST: host } }),
    );
    expect(probe.available && probe.facts).toEqual({
      endpoint: `unix://${folder}/engine.sock`,
      product: 'Docker',
      version: '27.3.1',
      apiVersion: '1.47',
      system: 'Docker Desktop',
      os: 'linux',
      architecture: 'arm64',
      kernel: '6.10.14-linuxkit',
      cgroup: 2,
      rootless: true,
      desktop: true,
      remote: false,
      cpus: 8,
      memory: 8_000_000_000,
    });
  });

  it.each([
    ['colima', true],
    ['colima-work', true],
    ['build-server', false],
  ])('tells from the host name %s whether Ubuntu is the virtual machine of Colima', async (Name, desktop) => {
    const ubuntu = { ...info, Name, OperatingSystem: 'Ubuntu 24.04.1 LTS' };
    const probe = await probing(engine({ Version: '27.3.1', ApiVersion: '1.47' }, ubuntu), (host) =>
      probeEngine({ variables: { DOCKER_HOST: host } }),
    );
    expect(probe).toMatchObject({ facts: { desktop } });
  });

  it('refuses an engine that is too old', async () => {
    const probe = await probing(engine({ Version: '18.09.1', ApiVersion: '1.39' }, info), (host) =>
      probeEngine({ variables: { DOCKER_HOST: host } }),
    );
    expect(probe).toEqual({
      available: false,
      reason: `the engine at unix://${folder}/engine.sock is too old: version 18.09.1 has API 1.39, but harness needs 1.41`,
      advice: 'Install Docker Engine 20.10 or newer.',
    });
  });

  it('gives up on an engine that hangs', async () => {
    const probe = await probing(
      () => {},
      (host) => probeEngine({ variables: { DOCKER_HOST: host }, timeout: 100 }),
    );
    expect(probe).toMatchObject({ available: false, reason: `unix://${folder}/engine.sock did not respond in time` });
  });

  it('waits for a responsive engine that is slow to report its version', async () => {
    const alive = new AbortController();
    using timeouts = vi.spyOn(AbortSignal, 'timeout');
    timeouts.mockImplementationOnce(() => alive.signal);
    const slow: RequestListener = (request, response) => {
      // Let the ping timeout expire.
      if (request.url !== '/_ping') alive.abort();
      engine({ Version: '4.3.1', ApiVersion: '1.41' }, info)(request, response);
    };
    const probe = await probing(slow, (host) => probeEngine({ variables: { DOCKER_HOST: host } }));
    expect({ available: probe.available, isOver: alive.signal.aborted }).toEqual({ available: true, isOver: true });
  });

  it('times out later requests to a hung engine, except those with their own abort signal', async () => {
    const hangs: RequestListener = (request, response) => {
      if (/^\/(?:_ping|version|info)/.test(request.url ?? ''))
        engine({ Version: '27.3.1', ApiVersion: '1.47' }, info)(request, response);
    };
    const [question, waiting] = await probing(hangs, async (host) => {
      const { docker } = await requireEngine({ variables: { DOCKER_HOST: host }, requestTimeout: 100 });
      const enough = new AbortController();
      const lasting = docker.getContainer('n1').wait({ abortSignal: enough.signal });
      const asked = await docker.getContainer('n1').remove({ force: true }).catch(messageOf);
      const first = await Promise.race([lasting, Promise.resolve('waits still')]);
      enough.abort();
      return [asked, [first, await lasting.catch(({ name }: Error) => name)]];
    });
    expect(question).toBe(
      `The engine at unix://${folder}/engine.sock did not respond within 0.1 s (DELETE /containers/n1)`,
    );
    expect(waiting).toEqual(['waits still', 'AbortError']);
  });

  it('reports a missing socket with advice', async () => {
    const host = `unix://${folder}/none.sock`;
    expect(await probeEngine({ variables: { DOCKER_HOST: host } })).toEqual({
      available: false,
      reason: `there is no socket at ${host}`,
      advice: 'Check DOCKER_HOST, or unset it to use the local engine.',
    });
    await expect(requireEngine({ variables: { DOCKER_HOST: host } })).rejects.toThrow(
      `No Docker engine: there is no socket at ${host}. Check DOCKER_HOST`,
    );
  });

  it('suggests joining the docker group if access to the socket is denied', () => {
    const error = Object.assign(new Error('connect EACCES /var/run/docker.sock'), { code: 'EACCES' });
    expect(explainFailure(error, usual)).toMatchInlineSnapshot(`
      {
        "advice": "Add yourself to the docker group (sudo usermod -aG docker $USER) and log in again, or run a rootless engine.",
        "reason": "access to the socket unix:///var/run/docker.sock was denied",
      }
    `);
  });

  it('reports a stale socket', () => {
    const error = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
    expect(explainFailure(error, usual)).toMatchInlineSnapshot(`
      {
        "advice": "The socket is stale. Start the engine (sudo systemctl start docker).",
        "reason": "nothing is listening at unix:///var/run/docker.sock",
      }
    `);
  });

  it('falls back to the next socket, and reports why the first one failed', async () => {
    const dead: EngineLocation = { ...usual, endpoint: `unix://${folder}/dead.sock` };
    const probe = await probing(engine({ Version: '27.3.1', ApiVersion: '1.47' }, info), (endpoint) =>
      probeEngine({ locations: [dead, { ...usual, endpoint }] }),
    );
    expect(probe).toMatchObject({
      available: true,
      location: {
        endpoint: `unix://${folder}/engine.sock`,
        because: `it is usual (there is no socket at unix://${folder}/dead.sock)`,
      },
    });
    const neither = { ...dead, endpoint: `unix://${folder}/neither.sock` };
    expect(await probeEngine({ locations: [dead, neither] })).toMatchObject({
      available: false,
      reason: `there is no socket at ${dead.endpoint}; there is no socket at ${neither.endpoint}`,
    });
  });

  it('rejects an unsupported address', async () => {
    expect(await probeEngine({ variables: { DOCKER_HOST: 'ftp://x' } })).toMatchObject({
      available: false,
      reason: 'DOCKER_HOST is ftp://x, which is not a unix://, tcp:// or ssh:// address',
    });
  });
});

describe('an engine with TLS', () => {
  const certificates = fileURLToPath(new URL('../../../tests/fixtures/tls', import.meta.url));
  const file = (name: string): Buffer => readFileSync(join(certificates, name));

  /** Probes an engine that requires client certificates, with these variables in addition to DOCKER_HOST. */
  async function probingTls(variables: { readonly [name: string]: string }): Promise<object> {
    const server = createTlsServer(
      { key: file('key.pem'), cert: file('cert.pem'), ca: file('ca.pem'), requestCert: true },
      engine({ Version: '27.3.1', ApiVersion: '1.47' }, info),
    );
    await new Promise<void>((resolve) => server.listen({ host: '127.0.0.1', port: 0 }, resolve));
    const { port } = server.address() as AddressInfo;
    try {
      const probe = await probeEngine({
        variables: { HOME: folder, DOCKER_HOST: `tcp://127.0.0.1:${port}`, ...variables },
      });
      return probe.available ? { available: true } : { ...probe, reason: probe.reason.replace(String(port), 'PORT') };
    } finally {
      server.closeAllConnections();
      server.close();
    }
  }

  it('accepts a connection with any value of DOCKER_TLS_VERIFY and the certificates in DOCKER_CERT_PATH', async () => {
    for (const value of ['1', '0', 'yes'])
      expect(await probingTls({ DOCKER_TLS_VERIFY: value, DOCKER_CERT_PATH: certificates })).toEqual({
        available: true,
      });
  });

  it('is rejected if its certificate is untrusted, unless only DOCKER_TLS is set', async () => {
    for (const name of ['cert.pem', 'key.pem']) await writeFile(join(folder, name), file(name));
    const advice = `Check ca.pem, cert.pem and key.pem in ${folder}, or set DOCKER_CERT_PATH to another folder.`;
    const own = { DOCKER_CERT_PATH: folder };
    expect(await probingTls({ ...own, DOCKER_TLS_VERIFY: '1' })).toEqual({
      available: false,
      // Newer versions of Node append advice.
      reason: expect.stringContaining('the TLS connection to tcp://127.0.0.1:PORT failed: self-signed certificate'),
      advice,
    });
    expect(await probingTls({ ...own, DOCKER_TLS: '1' })).toEqual({ available: true });
    await rm(join(folder, 'cert.pem'));
    expect(await probingTls({ ...own, DOCKER_TLS: '1' })).toEqual({
      available: false,
      reason: 'the TLS connection to tcp://127.0.0.1:PORT failed: tlsv13 alert certificate required',
      advice,
    });
  });

  it('is never contacted in plain text while DOCKER_TLS_VERIFY is set', async () => {
    let first: number | undefined;
    const server = createTcpServer((socket) => {
      socket
        .on('error', () => {})
        .once('data', (bytes: Buffer) => {
          first = bytes[0];
          socket.end('HTTP/1.1 400 Bad Request\r\n\r\n');
        });
    });
    await new Promise<void>((resolve) => server.listen({ host: '127.0.0.1', port: 0 }, resolve));
    const { port } = server.address() as AddressInfo;
    const variables = { HOME: folder, DOCKER_HOST: `tcp://127.0.0.1:${port}`, DOCKER_TLS_VERIFY: '0' };
    expect(await probeEngine({ variables })).toMatchObject({
      available: false,
      reason: expect.stringMatching(/^the TLS connection to tcp:\S+ failed/),
    });
    // 22 is the record type of a TLS handshake (RFC 8446, section 5.1).
    expect(first).toBe(22);
    server.close();
  });
});

describe('engine responses', () => {
  it("are stripped of dockerode's error prefix", () => {
    expect(engineMessage(new Error('(HTTP code 500) server error - dial tcp: no such host '))).toBe(
      'dial tcp: no such host',
    );
    expect(engineMessage(new Error('(HTTP code 404) unexpected - '))).toBe('(HTTP code 404) unexpected -');
  });

  it("have known architectures converted to Node's notation, and others unchanged", () => {
    expect(['x86_64', 'amd64', 'aarch64', 'arm64', 'riscv64'].map(toNodeArchitecture)).toEqual([
      'x64',
      'x64',
      'arm64',
      'arm64',
      'riscv64',
    ]);
  });
});

describe('awaitEngine', () => {
  const location = { endpoint: 'unix:///run/engine.sock', tls: null, because: 'it is usual', advice: 'Start it.' };
  const { signal } = new AbortController();

  /** Returns a mock engine that responds after `failures` failed pings. */
  function restartingEngine(failures: number) {
    let pings = 0;
    const ping = async (): Promise<string> => {
      if (++pings > failures) return 'OK';
      throw Object.assign(new Error('connect ENOENT /run/engine.sock'), { code: 'ENOENT' });
    };
    return { docker: { ping }, location, pings: () => pings };
  }

  it('returns as soon as the engine responds again', async () => {
    const restarted = restartingEngine(3);
    await awaitEngine(restarted, signal, 0);
    expect(restarted.pings()).toBe(4);
  });

  it('gives up with advice if the engine does not come back', async () => {
    const gone = restartingEngine(Infinity);
    await expect(awaitEngine(gone, signal, 0)).rejects.toThrow(
      'The engine has stopped: there is no socket at unix:///run/engine.sock. Start it.',
    );
    expect(gone.pings()).toBe(30);
  });

  it('does not retry after an abort', async () => {
    const gone = restartingEngine(Infinity);
    await expect(awaitEngine(gone, AbortSignal.abort(), 0)).rejects.toThrow('The engine has stopped');
    expect(gone.pings()).toBe(1);
  });
});
