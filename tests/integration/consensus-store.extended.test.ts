/** Follows docs/guides/consensus-libraries.md as a reader would. Needs Go and Debian's packages of hashicorp/raft. */
import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { ApiProject } from './api-project.ts';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const page = read('docs/guides/consensus-libraries.md');

const whyNoLibrary = existsSync('/usr/share/gocode/src/github.com/hashicorp/raft-boltdb')
  ? null
  : 'golang-github-hashicorp-raft-boltdb-dev is not installed';

it('the guide finds the follower that installs a snapshot for ever', needs(whyNoServers ?? whyNoLibrary), async () => {
  const commands = Array.from(page.matchAll(/^ {4}(\S.*)$/gm), ([, command = '']) => command);
  using project = new ApiProject();

  const { code, out } = await project.shell(commands.join(' && ').replaceAll('npx ', 'node_modules/.bin/'));

  expect({ code, out }).toEqual({ code: 1, out: expect.stringMatching(/! Raftkv stalled\./) });
  expect(out).toMatch(/The log of n\d repeats [\d,]+ times: .*(?:snapshot|previous log)/i);
});

it("the guide quotes the example's options", () => {
  const [, options = 'missing'] = /^```js\n(.*?)^```$/ms.exec(page) ?? [];
  expect(read('examples/consensus/raftkv.mjs').replaceAll(/^ +/gm, '')).toContain(options.replaceAll(/^ +/gm, ''));
});
