import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type IncomingHttpHeaders, type RequestOptions, type Server, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createResultsServer } from './serve-http.ts';

const parent = realpathSync(mkdtempSync(join(tmpdir(), 'harness-served-')));
const store = join(parent, 'store');
const run = 'raft-register-kill/20270101T020000.000Z';
let server: Server;

beforeAll(async () => {
  mkdirSync(join(store, run, 'nodes', 'n1'), { recursive: true });
  writeFileSync(join(parent, 'secret.txt'), 'secret');
  mkdirSync(join(parent, 'store-of-others'));
  writeFileSync(join(parent, 'store-of-others', 'secret.txt'), 'secret');
  const files = {
    'index.html': '<p>report',
    'history.jsonl': '{}',
    'rate.png': 'png',
    'results.json': '{}',
    empty: '',
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(store, run, name), content);
  for (const name of ['index.html', 'x.svg']) writeFileSync(join(store, run, 'nodes', 'n1', name), '<script>');
  symlinkSync(run, join(store, 'latest'));
  symlinkSync('../secret.txt', join(store, 'out.txt'));
  symlinkSync(parent, join(store, 'up'));
  server = createResultsServer({ store, page: () => 'the list', running: () => [{ title: 'raft' }] });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
});
afterAll(() => {
  server.close();
  rmSync(parent, { recursive: true });
});

interface Answer {
  readonly code: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly content: string;
}

/** Sends the path verbatim. A browser or `fetch` would normalize it. */
const get = async (path: string, more: RequestOptions = {}): Promise<Answer> =>
  new Promise((resolve, reject) => {
    const { port } = server.address() as AddressInfo;
    request({ host: '127.0.0.1', port, path, agent: false, ...more }, (response) => {
      const { statusCode: code, headers } = response;
      text(response).then((content) => resolve({ code, headers, content }), reject);
    })
      .on('error', reject)
      .end();
  });

describe('the results server', () => {
  test.each([
    [`/${run}/index.html`, '<p>report', 'text/html; charset=utf-8'],
    ['/latest/index.html?theme=dark', '<p>report', 'text/html; charset=utf-8'],
    [`/${run}/history.jsonl`, '{}', 'text/plain; charset=utf-8'],
    [`/${run}/results.json`, '{}', 'application/json; charset=utf-8'],
    [`/${run}/rate.png`, 'png', 'image/png'],
    [`/${run}/empty`, '', 'text/plain; charset=utf-8'],
    // Files that a node wrote are never served as pages.
    [`/${run}/nodes/n1/index.html`, '<script>', 'text/plain; charset=utf-8'],
    [`/${run}/nodes/n1/x.svg`, '<script>', 'text/plain; charset=utf-8'],
  ])('serves %s in a sandbox', async (path, content, type) => {
    const answer = await get(path);
    expect([answer.code, answer.content, answer.headers['content-type']]).toEqual([200, content, type]);
    expect(answer.headers['x-content-type-options']).toBe('nosniff');
    const policy = answer.headers['content-security-policy'] ?? '';
    expect(policy).toMatch(/^sandbox allow-scripts; default-src 'none'; /);
    expect(policy).not.toMatch(/allow-same-origin|connect-src/);
  });

  test('serves the index page and the running tests', async () => {
    expect((await get('/')).content).toBe('the list');
    expect((await get('/running.json')).content).toBe('[{"title":"raft"}]');
  });

  test.each([
    '/../secret.txt',
    '/%2e%2e/secret.txt',
    '/..%2fsecret.txt',
    `/${run}/../../../secret.txt`,
    '/..\\secret.txt',
    '/%5c..%5csecret.txt',
    `//${parent.slice(1)}/secret.txt`,
    `/${encodeURIComponent(join(parent, 'secret.txt'))}`,
    '/out.txt',
    '/up/secret.txt',
    '/up/store-of-others/secret.txt',
    '/../store-of-others/secret.txt',
    '/latest/index.html%00.png',
    '/%',
    `/${run}`,
    `/${run}/`,
    '/nothing',
  ])('returns 404 for %s', async (path) => {
    const { code, content } = await get(path);
    expect([code, content]).toEqual([404, 'There is no such file in the results folder.\n']);
  });

  test.each(['evil.example', 'evil.example:8080', '127.0.0.1.evil.example', 'localhost@evil.example'])(
    'rejects the host name "%s"',
    async (host) => {
      expect((await get('/latest/index.html', { headers: { host } })).code).toBe(421);
    },
  );

  test("does not send a node's private files", async () => {
    const data = join(store, run, 'nodes', 'n1', 'data');
    mkdirSync(data);
    const codeWith = async (mode: number) => {
      writeFileSync(join(data, 'node.conf'), 'password');
      chmodSync(join(data, 'node.conf'), mode);
      return (await get('/latest/nodes/n1/data/node.conf')).code;
    };
    expect([await codeWith(0o644), await codeWith(0o600)]).toEqual([200, 404]);
  });

  test('accepts only GET and HEAD', async () => {
    expect((await get('/', { method: 'POST' })).code).toBe(405);
    expect((await get('/latest/index.html', { method: 'DELETE' })).code).toBe(405);
    expect(await get('/latest/index.html', { method: 'HEAD' })).toMatchObject({ code: 200, content: '' });
  });
});
