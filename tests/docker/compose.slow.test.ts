import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { copyExample, testCompose } from './compose-example.ts';

test('builds a store from its Compose file, finds its stale reads, and saves its volume', async () => {
  using project = await copyExample('kv');
  writeFileSync(project.path('.env'), 'CACHE=on\n');
  const { code, out } = await testCompose(project, '--nemesis partition --nemesis-interval 2 --stop-early');
  expect(out).toContain('Nodes: n1 is primary:8080, n2 is proxy-1:8080, n3 is proxy-2:8080.');
  expect(out).toContain('violated linearizability');
  expect(out).toContain(
    'test --compose compose.yaml --client ./client.mjs --services primary:8080,proxy-1:8080,proxy-2:8080 --nemesis',
  );
  expect(code).toBe(1);
  expect(readFileSync(project.path('store/latest/nodes/n1/data/var/lib/kv/log'), 'utf8')).toMatch(/^\/\S+ \d+ ;$/m);
  expect(readFileSync(project.path('store/latest/index.html'), 'utf8')).toContain('n2: proxy-1');
  expect((await project.harness('check', 'store/latest')).code).toBe(1);
});

test('quotes the step of a failed build', async () => {
  using project = await copyExample('kv');
  appendFileSync(project.path('Dockerfile'), 'RUN echo no compiler; exit 3\n');
  const { code, err } = await testCompose(project, '--time-limit 1');
  expect(err).toMatch(/The image of primary could not be built:\n.*no compiler.*code: 3/s);
  expect(code).toBe(254);
});
