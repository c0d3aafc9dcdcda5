import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, type Server, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StoreAddress, StoreClient } from './definition.ts';
import { program, ProgramPool } from './program.ts';

let folder: string;
let server: Server;
let address: StoreAddress;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'harness-program-'));
  server = createServer((socket) => socket.on('error', () => null));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  address = { host: '127.0.0.1', port, url: '', node: 'n1', options: {}, log: join(folder, 'client.log') };
});
afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Creates a client whose program prints `first`, then replies using the function whose source code is `answer`. */
async function clientOf(answer: string, first = '{"functions": ["read", "write", "cas"]}'): Promise<StoreClient> {
  const path = join(folder, 'client.mjs');
  writeFileSync(
    path,
    `import { createInterface } from 'node:readline';
console.log(${JSON.stringify(first)});
const answer = ${answer};
for await (const line of createInterface({ input: process.stdin })) console.log(answer(JSON.parse(line), line));`,
  );
  return await program(process.execPath, path)(address);
}

const failure = async (action: Promise<unknown> | undefined): Promise<string> => {
  const error = await action?.then(
    () => new Error('nothing was thrown'),
    (thrown: unknown) => thrown as Error,
  );
  return `${error?.name}: ${error?.message.replaceAll(process.execPath, 'node').replaceAll(`${folder}/`, '')}`;
};

it('sends each call to the program as one line, and returns the value of the response', async () => {
  const client = await clientOf('({ id }, line) => JSON.stringify({ id, type: "ok", value: line })');
  const node = `127.0.0.1:${address.port}`;
  expect(Object.keys(client)).toEqual(['read', 'write', 'cas', 'close']);
  expect(JSON.parse((await client.read?.('k')) as string)).toEqual({ id: 1, node, f: 'read', key: 'k' });
  expect(JSON.parse((await client.write?.('k', 5)) as string)).toEqual({ id: 2, node, f: 'write', key: 'k', value: 5 });
  expect(JSON.parse(String(await client.cas?.('k', 5, 6)))).toEqual({
    id: 3,
    node,
    f: 'cas',
    key: 'k',
    from: 5,
    to: 6,
  });
  client.close?.();
});

it('passes the parts of a transaction to the program and back', async () => {
  const client = await clientOf(
    '({ id, key = "none", value }) => JSON.stringify({ id, type: "ok", value: [...value, key] })',
    '{"functions": ["txn"]}',
  );
  expect(await client.txn?.([['read', 'k', null]])).toEqual([['read', 'k', null], 'none']);
  client.close?.();
});

it('maps fail to Refused, and info to an ordinary error', async () => {
  const client = await clientOf(
    '({ id, f }) => JSON.stringify({ id, type: f === "read" ? "fail" : "info", error: "because" })',
  );
  expect(await failure(client.read?.('k'))).toBe('Refused: because');
  expect(await failure(client.write?.('k', 1))).toBe('Error: because');
  client.close?.();
});

it('maps fail with a redirect to Redirect', async () => {
  const client = await clientOf('({ id, f }) => JSON.stringify({ id, type: "fail", redirect: f === "read" || "n2" })');
  await expect(client.read?.('k')).rejects.toMatchObject({ redirectTo: null });
  await expect(client.write?.('k', 1)).rejects.toMatchObject({ redirectTo: 'n2' });
  client.close?.();
});

describe('the error explains what to do about a program that', () => {
  it('does not exist, or is not executable', () => {
    expect(() => program('./no-client.py')).toThrow(
      /^The client program \/.*no-client\.py does not exist\. For a path/,
    );
    const path = join(folder, 'client.py');
    writeFileSync(path, '');
    chmodSync(path, 0o644);
    expect(() => program(path)).toThrow(
      `The client program ${path} is not executable. Run chmod +x ${path}, or specify its interpreter: program('python3', '${path}').`,
    );
  });

  it('is not installed', async () => {
    expect(await failure(program('no-such-python')(address))).toMatchInlineSnapshot(
      `"UsageError: The client program no-such-python could not be started: spawn no-such-python ENOENT. Is it installed?"`,
    );
  });

  it('exits early, quoting its last line of stderr, which is also logged', async () => {
    const client = await clientOf('() => { console.error("oh no"); process.exit(3); }');
    expect(await failure(client.read?.('k'))).toMatchInlineSnapshot(
      `"UsageError: The client program node client.mjs exited with code 3 ("oh no") before it responded to read. It must catch errors and run until its input ends."`,
    );
    expect(readFileSync(join(folder, 'client.log'), 'utf8')).toBe('oh no\n');
  });

  it.each([
    ['', 'hello', 'wrote hello. Its first line must list its functions, for example {"functions": ["read", "write"]}.'],
    [
      '',
      '{"functions": []}',
      'wrote {"functions":[]}. Its first line must list its functions, for example {"functions": ["read", "write"]}.',
    ],
    [
      '() => "debug"',
      undefined,
      'wrote debug. Its standard output must have one JSON object for each request, with the same id; write everything else to standard error.',
    ],
    [
      '({ id }) => JSON.stringify({ id, type: "OK" })',
      undefined,
      'wrote {"id":1,"type":"OK"}. The "type" of a response must be "ok", "fail" or "info".',
    ],
    [
      '({ id }) => JSON.stringify({ id, type: "ok" })',
      undefined,
      'wrote {"id":1,"type":"ok"}. An "ok" response to read needs a "value"; write null if there is none.',
    ],
  ])('writes invalid output: %s %s', async (answer, first, message) => {
    const asked = clientOf(answer || '() => ""', first).then((client) => client.read?.('k'));
    expect(await failure(asked)).toBe(`UsageError: The client program node client.mjs ${message}`);
  });

  it('lists an unknown function', async () => {
    expect(await failure(clientOf('() => ""', '{"functions": ["wriet"]}'))).toMatch(
      /^UsageError: Unknown function of a client program "wriet"\. Did you mean write\?/,
    );
  });
});

it('starts no program for a node that refuses connections', async () => {
  const free = createServer();
  await new Promise<void>((resolve) => free.listen(0, '127.0.0.1', resolve));
  const { port } = free.address() as AddressInfo;
  await new Promise((resolve) => free.close(resolve));
  expect(await failure(program('no-such-python')({ ...address, port }))).toBe(
    `Error: connect ECONNREFUSED 127.0.0.1:${port}`,
  );
});

it('passes translated node addresses to the program', async () => {
  const addresses = { '10.0.0.1:80': { host: '127.0.0.1', port: 9 }, '10.0.0.2:80': { host: '10.0.0.2', port: 80 } };
  await clientOf('({ id, addresses }) => JSON.stringify({ id, type: "ok", value: addresses })');
  const client = await program(process.execPath, join(folder, 'client.mjs'))({ ...address, addresses });
  expect(await client.read?.('k')).toEqual({ '10.0.0.1:80': '127.0.0.1:9' });
});

class Fake {
  isFresh = true;
  ended = false;
  end(): void {
    this.ended = true;
  }
}

it('starts a single process at first, and passes an unused process to the next client', async () => {
  const started: ((process: Fake) => void)[] = [];
  const pool = new ProgramPool<Fake>(() => new Promise((resolve) => started.push(resolve)));
  const first = pool.take();
  const second = pool.take();
  const third = pool.take();
  expect(started).toHaveLength(1);
  const process = new Fake();
  started[0]?.(process);
  expect(await first).toBe(process);
  expect(started).toHaveLength(3);
  // The first client has timed out in the meantime.
  pool.release(process);
  expect(await second).toBe(process);
  process.isFresh = false;
  pool.release(process);
  expect(process.ended).toBe(true);
  const other = new Fake();
  started[1]?.(other);
  expect(await third).toBe(other);
});

it('reports a start failure to all waiting clients', async () => {
  const pool = new ProgramPool<Fake>(() => Promise.reject(new Error('no python')));
  expect(await Promise.allSettled([pool.take(), pool.take()])).toMatchObject([
    { reason: { message: 'no python' } },
    { reason: { message: 'no python' } },
  ]);
});
