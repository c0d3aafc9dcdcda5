/** Runs the complete definition in docs/reference/store-reference.md as a reader would. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ApiProject } from '../integration/api-project.ts';

const page = readFileSync(new URL('../../docs/reference/store-reference.md', import.meta.url), 'utf8');

it('the first definition of the store reference passes, and prints the lines that the page explains', async () => {
  const example = /Save this as `(.+?)`.*?^```js\n(.*?)^```$.*?^((?: {4}\w[^\n]*\n)+)\n```text\n(.*?)^```$/ms;
  const [, name = '', definition = '', commands = '', shown = ''] = example.exec(page) ?? [];
  using project = new ApiProject({ [name]: definition });

  const { code, out, err } = await project.shell(commands.replaceAll('npx ', 'node_modules/.bin/'));

  // The other lines have counts and times, which differ between runs on real time.
  const fixed = shown.split('\n').filter((line) => /^(?:Environment|Left out|✓)/.test(line));
  expect(fixed).toHaveLength(3);
  expect({ code, lines: `${err}\n${out}`.split('\n') }).toEqual({ code: 0, lines: expect.arrayContaining(fixed) });
});
