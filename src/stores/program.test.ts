import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, type Server, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StoreAddress, StoreClient } from './definition.ts';
import { program } from './program.ts';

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

/** A client whose program answers with what `answer` returns for a request, as text. */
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

it('passes each call to the program as a line, and returns the value of its answer', async () => {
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

it('passes the parts of a transaction on, and returns those of the answer', async () => {
  const client = await clientOf(
    '({ id, key = "none", value }) => JSON.stringify({ id, type: "ok", value: [...value, key] })',
    '{"functions": ["txn"]}',
  );
  expect(await client.txn?.([['read', 'k', null]])).toEqual([['read', 'k', null], 'none']);
  client.close?.();
});

it('takes fail for an operation that did not happen, and info for one that may have', async () => {
  const client = await clientOf(
    '({ id, f }) => JSON.stringify({ id, type: f === "read" ? "fail" : "info", error: "because" })',
  );
  expect(await failure(client.read?.('k'))).toBe('Refused: because');
  expect(await failure(client.write?.('k', 1))).toBe('Error: because');
  client.close?.();
});

describe('one sentence says what to do about a program that', () => {
  it('does not exist, or is not executable', () => {
    expect(() => program('./no-client.py')).toThrow(/^There is no client program \/.*no-client\.py\. To name it from/);
    const path = join(folder, 'client.py');
    writeFileSync(path, '');
    chmodSync(path, 0o644);
    expect(() => program(path)).toThrow(
      `The client program ${path} is not executable. Run chmod +x ${path}, or name its interpreter: program('python3', '${path}').`,
    );
  });

  it('is not installed', async () => {
    expect(await failure(program('no-such-python')(address))).toMatchInlineSnapshot(
      `"UsageError: The client program no-such-python could not be started: spawn no-such-python ENOENT. Is it installed?"`,
    );
  });

  it('ends early, with its last words, which are also in the log', async () => {
    const client = await clientOf('() => { console.error("oh no"); process.exit(3); }');
    expect(await failure(client.read?.('k'))).toMatchInlineSnapshot(
      `"UsageError: The client program node client.mjs ended with exit code 3 ("oh no") before it answered a read. It must catch errors, and run until its input ends."`,
    );
    expect(readFileSync(join(folder, 'client.log'), 'utf8')).toBe('oh no\n');
  });

  it.each([
    ['', 'hello', 'wrote hello. Its first line must name its functions, for example {"functions": ["read", "write"]}.'],
    [
      '',
      '{"functions": []}',
      'wrote {"functions":[]}. Its first line must name its functions, for example {"functions": ["read", "write"]}.',
    ],
    [
      '() => "debug"',
      undefined,
      'wrote debug. Its standard output must have one JSON object for each request, with the same id; write everything else to standard error.',
    ],
    [
      '({ id }) => JSON.stringify({ id, type: "OK" })',
      undefined,
      'wrote {"id":1,"type":"OK"}. The "type" of an answer must be "ok", "fail" or "info".',
    ],
    [
      '({ id }) => JSON.stringify({ id, type: "ok" })',
      undefined,
      'wrote {"id":1,"type":"ok"}. An "ok" of read needs a "value"; write null if there is none.',
    ],
  ])('answers nonsense: %s %s', async (answer, first, message) => {
    const asked = clientOf(answer || '() => ""', first).then((client) => client.read?.('k'));
    expect(await failure(asked)).toBe(`UsageError: The client program node client.mjs ${message}`);
  });

  it('names a function that harness does not know', async () => {
    expect(await failure(clientOf('() => ""', '{"functions": ["wriet"]}'))).toMatch(
      /^UsageError: Unknown function of a client program "wriet"\. Did you mean write\?/,
    );
  });
});

it('starts no program for a node that takes no connections', async () => {
  const free = createServer();
  await new Promise<void>((resolve) => free.listen(0, '127.0.0.1', resolve));
  const { port } = free.address() as AddressInfo;
  await new Promise((resolve) => free.close(resolve));
  expect(await failure(program('no-such-python')({ ...address, port }))).toBe(
    `Error: connect ECONNREFUSED 127.0.0.1:${port}`,
  );
});

it('tells the program where to reach nodes whose own addresses it cannot reach', async () => {
  const addresses = { '10.0.0.1:80': { host: '127.0.0.1', port: 9 }, '10.0.0.2:80': { host: '10.0.0.2', port: 80 } };
  await clientOf('({ id, addresses }) => JSON.stringify({ id, type: "ok", value: addresses })');
  const client = await program(process.execPath, join(folder, 'client.mjs'))({ ...address, addresses });
  expect(await client.read?.('k')).toEqual({ '10.0.0.1:80': '127.0.0.1:9' });
});
