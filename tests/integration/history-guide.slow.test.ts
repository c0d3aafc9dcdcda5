/** Follows docs/guides/checking-histories.md as a reader would. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ApiProject } from './api-project.ts';

const guide = readFileSync(new URL('../../docs/guides/checking-histories.md', import.meta.url), 'utf8');

it('each command of the guide prints the lines that follow it', async () => {
  const files = guide.matchAll(/Save (?:this|these lines) as `(.+?)`.*?^```\w+\n(.*?)^```$/gms);
  using project = new ApiProject(Object.fromEntries(Array.from(files, ([, name, text]) => [name, text])));
  const steps = [...guide.matchAll(/^((?: {4}\w[^\n]*\n)+)\n```text\n(.*?)^```$/gms)];
  expect(steps).toHaveLength(6);
  for (const [, commands = '', shown = ''] of steps) {
    const { out } = await project.shell(commands.replaceAll('npx ', 'node_modules/.bin/'));
    expect(out).toContain(shown);
  }
});
