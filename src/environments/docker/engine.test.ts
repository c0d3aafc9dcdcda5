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
import type { EnginePlace } from './engine-place.ts';
import { architectureOf, probeEngine, requireEngine } from './engine.ts';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'harness-engine-'));
});

afterEach(() => rm(folder, { recursive: true, force: true }));

/** Something that speaks HTTP on a socket, as an engine does, and what the probe makes of it. */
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

const usual: EnginePlace = { endpoint: 'unix:///var/run/docker.sock', tls: null, because: 'it is usual', advice: '' };

describe('the way to an engine', () => {
  it('reports the facts about the engine, with the architecture names of Node', async () => {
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

  it('refuses an engine that is too old', async () => {
    const probe = await probing(engine({ Version: '18.09.1', ApiVersion: '1.39' }, info), (host) =>
      probeEngine({ variables: { DOCKER_HOST: host } }),
    );
    expect(probe).toEqual({
      available: false,
      reason: `the engine at unix://${folder}/engine.sock is 18.09.1 with API 1.39, and 1.41 is the oldest we use`,
      advice: 'Install Docker Engine 20.10 or newer.',
    });
  });

  it('gives up on an engine that hangs', async () => {
    const probe = await probing(
      () => {},
      (host) => probeEngine({ variables: { DOCKER_HOST: host }, timeout: 100 }),
    );
    expect(probe).toMatchObject({ available: false, reason: `unix://${folder}/engine.sock did not answer in time` });
  });

  it('is patient with a living engine that takes long to say what it is', async () => {
    const alive = new AbortController();
    using timeouts = vi.spyOn(AbortSignal, 'timeout');
    timeouts.mockImplementationOnce(() => alive.signal);
    const slow: RequestListener = (request, response) => {
      // By now the time for a sign of life is over.
      if (request.url !== '/_ping') alive.abort();
      engine({ Version: '4.3.1', ApiVersion: '1.41' }, info)(request, response);
    };
    const probe = await probing(slow, (host) => probeEngine({ variables: { DOCKER_HOST: host } }));
    expect({ available: probe.available, isOver: alive.signal.aborted }).toEqual({ available: true, isOver: true });
  });

  it('limits every later question to an engine that hangs, but not what lasts until its asker has enough', async () => {
    const hangs: RequestListener = (request, response) => {
      if (/^\/(?:_ping|version|info)/.test(request.url ?? ''))
        engine({ Version: '27.3.1', ApiVersion: '1.47' }, info)(request, response);
    };
    const [question, waiting] = await probing(hangs, async (host) => {
      const { docker } = await requireEngine({ variables: { DOCKER_HOST: host }, answerLimit: 100 });
      const enough = new AbortController();
      const lasting = docker.getContainer('n1').wait({ abortSignal: enough.signal });
      const asked = await docker.getContainer('n1').remove({ force: true }).catch(messageOf);
      const first = await Promise.race([lasting, Promise.resolve('waits still')]);
      enough.abort();
      return [asked, [first, await lasting.catch(({ name }: Error) => name)]];
    });
    expect(question).toBe(
      `The engine at unix://${folder}/engine.sock did not answer within 0.1 s (DELETE /containers/n1)`,
    );
    expect(waiting).toEqual(['waits still', 'AbortError']);
  });

  it('says that there is no socket, and what to do', async () => {
    const host = `unix://${folder}/none.sock`;
    expect(await probeEngine({ variables: { DOCKER_HOST: host } })).toEqual({
      available: false,
      reason: `there is no socket at ${host}`,
      advice: 'Check DOCKER_HOST, or unset it to use the engine of this machine.',
    });
    await expect(requireEngine({ variables: { DOCKER_HOST: host } })).rejects.toThrow(
      `No Docker engine: there is no socket at ${host}. Check DOCKER_HOST`,
    );
  });

  it('says which group one has to be in where the socket is forbidden', () => {
    const error = Object.assign(new Error('connect EACCES /var/run/docker.sock'), { code: 'EACCES' });
    expect(explainFailure(error, usual)).toMatchInlineSnapshot(`
      {
        "advice": "Add yourself to its group and log in again (sudo usermod -aG docker $USER), or run a rootless engine.",
        "reason": "you may not use the socket unix:///var/run/docker.sock",
      }
    `);
  });

  it('says that a left-over socket has no engine', () => {
    const error = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
    expect(explainFailure(error, usual)).toMatchInlineSnapshot(`
      {
        "advice": "The socket is a left-over: start the engine (sudo systemctl start docker).",
        "reason": "nothing answers at unix:///var/run/docker.sock",
      }
    `);
  });

  it('goes on to the next socket where the first has no engine, and says so', async () => {
    const dead: EnginePlace = { ...usual, endpoint: `unix://${folder}/dead.sock` };
    const probe = await probing(engine({ Version: '27.3.1', ApiVersion: '1.47' }, info), (endpoint) =>
      probeEngine({ places: [dead, { ...usual, endpoint }] }),
    );
    expect(probe).toMatchObject({
      available: true,
      place: {
        endpoint: `unix://${folder}/engine.sock`,
        because: `it is usual (there is no socket at unix://${folder}/dead.sock)`,
      },
    });
    const neither = { ...dead, endpoint: `unix://${folder}/neither.sock` };
    expect(await probeEngine({ places: [dead, neither] })).toMatchObject({
      available: false,
      reason: `there is no socket at ${dead.endpoint}; there is no socket at ${neither.endpoint}`,
    });
  });

  it('refuses an address that no engine can have', async () => {
    expect(await probeEngine({ variables: { DOCKER_HOST: 'ftp://x' } })).toMatchObject({
      available: false,
      reason: 'DOCKER_HOST is ftp://x, which is no unix://, tcp:// or ssh:// address',
    });
  });
});

describe('an engine that speaks TLS', () => {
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

  it('is reached by any value of DOCKER_TLS_VERIFY, with the certificates of DOCKER_CERT_PATH', async () => {
    for (const value of ['1', '0', 'yes'])
      expect(await probingTls({ DOCKER_TLS_VERIFY: value, DOCKER_CERT_PATH: certificates })).toEqual({
        available: true,
      });
  });

  it('is refused when nobody vouches for it, unless DOCKER_TLS allows that', async () => {
    for (const name of ['cert.pem', 'key.pem']) await writeFile(join(folder, name), file(name));
    const advice = `Its ca.pem, cert.pem and key.pem are looked for in ${folder}; DOCKER_CERT_PATH names another folder.`;
    const own = { DOCKER_CERT_PATH: folder };
    expect(await probingTls({ ...own, DOCKER_TLS_VERIFY: '1' })).toEqual({
      available: false,
      reason: 'no TLS connection to tcp://127.0.0.1:PORT could be made: self-signed certificate',
      advice,
    });
    expect(await probingTls({ ...own, DOCKER_TLS: '1' })).toEqual({ available: true });
    await rm(join(folder, 'cert.pem'));
    expect(await probingTls({ ...own, DOCKER_TLS: '1' })).toEqual({
      available: false,
      reason: 'no TLS connection to tcp://127.0.0.1:PORT could be made: tlsv13 alert certificate required',
      advice,
    });
  });

  it('is never asked without TLS while DOCKER_TLS_VERIFY is set', async () => {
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
      reason: expect.stringMatching(/^no TLS connection to tcp:/),
    });
    // The record of a handshake, RFC 8446, 5.1.
    expect(first).toBe(22);
    server.close();
  });
});

describe('words of an engine', () => {
  it('come without those of the library', () => {
    expect(engineMessage(new Error('(HTTP code 500) server error - dial tcp: no such host '))).toBe(
      'dial tcp: no such host',
    );
    expect(engineMessage(new Error('(HTTP code 404) unexpected - '))).toBe('(HTTP code 404) unexpected -');
  });

  it('name architectures as Node does, and leave those it does not know', () => {
    expect(['x86_64', 'amd64', 'aarch64', 'arm64', 'riscv64'].map(architectureOf)).toEqual([
      'x64',
      'x64',
      'arm64',
      'arm64',
      'riscv64',
    ]);
  });
});
