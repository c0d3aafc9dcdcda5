import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { type RequestListener, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isRefused } from '../../../src/store-api/failures.ts';
import { s3 } from './s3.ts';

const buckets = '<ListAllMyBucketsResult><Owner><ID>1</ID></Owner><Buckets></Buckets></ListAllMyBucketsResult>';

async function connect(run: string, listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const host = '127.0.0.1';
  const { port } = server.address() as AddressInfo;
  const environment = { MINIO_ROOT_USER: 'root', MINIO_ROOT_PASSWORD: 'from-the-service' };
  const address = { host, port, url: `http://${host}:${port}`, node: 'n1', run, options: {}, environment };
  return { address, own: await s3.client(address) };
}

test.each([
  ['honors', true],
  ['ignores', false],
])('the client has cas only if the store honors If-Match (it %s it)', async (run, honors) => {
  let version = 0;
  const { own, address } = await connect(run, ({ method, headers: { 'if-match': wanted } }, response) => {
    if (method === 'GET') response.end(buckets);
    else if (honors && wanted !== undefined && wanted !== `"${version}"`) response.writeHead(412).end();
    else response.setHeader('etag', `"${++version}"`).end();
  });
  expect(own.cas).toBeUndefined();
  await s3.setup?.(own, address);
  expect(own.cas !== undefined).toBe(honors);
});

test("a failed write is sent once and is indeterminate, whatever the user's AWS variables say", async () => {
  const variables = { MAX_ATTEMPTS: '3', ACCESS_KEY_ID: 'mine', SECRET_ACCESS_KEY: 'mine', USE_FIPS_ENDPOINT: 'true' };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(`AWS_${name}`, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const writes: string[] = [];
  const { own } = await connect('r1', ({ method, url = '', headers }, response) => {
    if (method === 'GET') {
      response.end(buckets);
      return;
    }
    writes.push(`${url.replace(/\?.*/, '')} as ${/Credential=(\w+)/.exec(headers.authorization ?? '')?.[1]}`);
    response.writeHead(503).end('<Error><Code>SlowDown</Code></Error>');
  });
  const error = await own.write('k1', 1).catch((thrown: unknown) => thrown);

  expect([String(error), isRefused(error), writes]).toEqual([
    'Error: SlowDown (HTTP 503)',
    false,
    ['/harness-r1/k1 as root'],
  ]);
});

test.each(['<html><body>Console</body></html>', ''])('a web server that answers %j is not a store', async (page) => {
  await expect(connect('r2', (_, response) => void response.end(page))).rejects.toThrow(/./);
});

test('a scan reads every page, and identifies values by their MD5 digests', async () => {
  const tags = {
    first: createHash('md5').update('7').digest('hex'),
    second: createHash('md5').update('8').digest('hex'),
  };
  const { own } = await connect('r3', ({ method, url = '' }, response) => {
    const isFirst = !url.includes('continuation-token');
    const entry = `<Contents><Key>${isFirst ? 'k1' : 'k2'}</Key><ETag>"${isFirst ? tags.first : tags.second}"</ETag></Contents>`;
    const page = `<ListBucketResult>${entry}${isFirst ? '<NextContinuationToken>t</NextContinuationToken>' : ''}</ListBucketResult>`;
    response.end(method === 'PUT' ? '' : url.includes('list-type') ? page : buckets);
  });
  await Promise.all([own.write('k1', 7), own.write('k2', 8)]);

  expect(Object.fromEntries(await own.scan('k'))).toEqual({ k1: 7, k2: 8 });
  tags.second = 'mtime-1';
  await expect(own.scan('k')).rejects.toThrow('not the MD5 digest');
});

test.each([403, 501])('a store that answers a list of buckets with %i is ready', async (status) => {
  const { own, address } = await connect(`r${status}`, ({ url = '' }, response) => {
    const [code, name] = url.startsWith('/harness-') ? [404, 'NoSuchBucket'] : [status, 'AccessDenied'];
    response.writeHead(code).end(`<Error><Code>${name}</Code></Error>`);
  });
  expect(await s3.ready?.(own, address)).toBe(true);
});
