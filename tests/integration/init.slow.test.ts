/** Tests `harness init` in a folder with a Compose file or a Dockerfile. Needs Compose, but no engine. */
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { TempProject } from './temp-project.ts';

type Texts = { readonly [name: string]: string };

function createProject(files: Texts, variables: Texts = {}): TempProject {
  const project = new TempProject(variables);
  for (const [name, text] of Object.entries(files)) writeFileSync(project.path(name), text);
  return project;
}

const readConfiguration = (project: TempProject): string => readFileSync(project.path('harness.config.mjs'), 'utf8');

const compose = 'services: { kv: { image: kv, deploy: { replicas: 2 } }, grafana: { image: grafana } }';
const Dockerfile = 'FROM x\nEXPOSE 7000\nVOLUME ["/it\'s data"]';
const override = 'services: { kv: { expose: ["7000"] } }';

test.for<[string, string, Texts]>([
  [
    'a Compose file and its override',
    'claim',
    { 'docker-compose.yml': compose, 'compose.override.yaml': override, Dockerfile },
  ],
  ['a Compose file without ports', 'claim', { 'compose.yaml': compose, 'compose.yml': 'unused' }],
  ['a Dockerfile', 'environment', { Dockerfile }],
  ['a Dockerfile that leaves ports and data open', 'ports', { Dockerfile: 'FROM x\nEXPOSE 1 2\nVOLUME /a $B' }],
])('the configuration for %s asks for %s, and loads with its examples', async ([, field, files]) => {
  using project = createProject(files);
  const { code, out } = await project.inProcess('init');
  const text = readConfiguration(project);
  const definition = /const store.*?^\}\);/ms.exec(text)?.[0].replaceAll(/^(?: *\/\/.*)?\n/gm, '');
  const name = basename(project.folder);
  expect(code).toBe(0);
  expect(
    `${out.replace(/run: .*harness/, 'run: harness')}\n\n${definition?.replace(name, 'FOLDER')}`,
  ).toMatchSnapshot();
  expect(await project.inProcess('test')).toEqual({
    code: 254,
    out: '',
    err: `harness.config.mjs could not be loaded: ${field} is not filled in. Replace todo('${field}'); the comment above it has an example.`,
  });

  const completed = text.replaceAll(/^ {2}(?:\/\/ Fill in .*|\w+: todo.*|\/\/)/gm, '');
  writeFileSync(project.path('harness.config.mjs'), completed);
  expect(await project.inProcess('list', name)).toMatchObject({
    code: 0,
    out: expect.stringContaining('linearizable'),
  });
});

test.for<[string, string, Texts]>([
  ['Compose cannot read compose.yaml', 'services: [', {}],
  ['Docker Compose is not installed', compose, { PATH: '/nonexistent' }],
])('writes a configuration although %s', async ([problem, text, variables]) => {
  using project = createProject({ 'compose.yaml': text }, variables);
  const out = expect.stringContaining(`Fix this before the first test. ${problem}`);
  expect(await project.harness('init')).toEqual({ code: 0, out, err: '' });
  expect(readConfiguration(project)).toContain("compose: 'compose.yaml',");
});

test.for(['harness.config.mjs', 'harness.config.ts'])('writes nothing if %s exists', async (name) => {
  using project = createProject({ Dockerfile, [name]: 'mine' });
  const err = `${name} already exists and was not changed. Run harness init in another folder.`;
  expect(await project.inProcess('init')).toEqual({ code: 254, out: '', err });
  expect(readdirSync(project.folder)).toEqual(['Dockerfile', name]);
  expect(readFileSync(project.path(name), 'utf8')).toBe('mine');
});
