import { expect, test } from 'vitest';
import { html } from './markup.ts';
import { shellCommand } from './shell-command.ts';

const render = (command: string): string =>
  String(html`${shellCommand(command, new Map([['a/1', 'here']]))}`)
    .replaceAll(/<span(?: class="flag")?>(.*?)<\/span>/g, '$1')
    .replaceAll(/<span data-run-path="(.*?)">.*?<\/span>/g, '[$1]')
    .replaceAll('&#39;', "'");

test.each([
  ['harness test --seed 1 --store /ci/store', 'harness test --seed 1'],
  [String.raw`harness keep '/it'\''s x/a/1' --store '/it'\''s x' --failures f`, 'harness keep [here] --failures f'],
  ['harness replay results/a/1 --store results', 'harness replay results/a/1 --store results'],
  ["harness test --set 'note=a --store /x'", "harness test --set 'note=a --store /x'"],
  ['harness test --system /ci/<b>.mjs', 'harness test --system /ci/&lt;b&gt;.mjs'],
])('%s names no results folder of another machine', (command, shown) => {
  expect(render(command)).toBe(shown);
});
