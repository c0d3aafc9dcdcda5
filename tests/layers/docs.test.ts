/** The guides show whole files. They must compile against the sources, and keep the rules that they teach. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openOver, root, type Canary } from './program.ts';
import { impuritiesIn } from './purity.ts';
import { referencesOf } from './references.ts';
import { refusal } from './rules.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** All files of the project. compat/ belongs to version 0.1.0 and never changes. */
const tree = readdirSync(root, { withFileTypes: true })
  .filter(({ name }) => !['node_modules', 'dist', 'store', 'compat'].includes(name) && !name.startsWith('.'))
  .flatMap((entry) =>
    entry.isDirectory()
      ? readdirSync(join(root, entry.name), { recursive: true, encoding: 'utf8' }).map(
          (path) => `${entry.name}/${path}`,
        )
      : [entry.name],
  )
  .filter((path) => !/(^|\/)(node_modules|dist)\//.test(path));
const pages = tree.filter((path) => path.endsWith('.md'));
const guides = pages.filter((page) => page.startsWith('docs/adding-a-'));

/** The blocks of code that open with a line such as `// nemeses/followers.ts`: whole files. */
const filesIn = (markdown: string): readonly Canary[] =>
  [...markdown.matchAll(/^```ts\n\/\/ (\S+\.ts)\n(.*?)^```$/gms)].map(([, path = '', text = '']) => ({ path, text }));

describe('the guides', () => {
  it.each(guides)('%s shows files that compile and keep the rules', (page) => {
    const files = filesIn(read(page));
    expect(files.length).toBeGreaterThan(1);
    using program = openOver(files);
    const errors = files.flatMap(({ path }) => program.errorsIn(path));
    const refused = program.sources.flatMap(referencesOf).flatMap((reference) => refusal(reference) ?? []);
    expect({ errors, refused, impure: impuritiesIn(program) }).toEqual({ errors: [], refused: [], impure: [] });
  });

  it('would be refused with a file that does not compile', () => {
    const page =
      '```ts\n// nemeses/wrong.ts\nimport { a } from "../src/core/ids.ts";\nexport const b: number = a;\n```\n';
    using program = openOver(filesIn(page));
    expect(program.errorsIn('nemeses/wrong.ts')).toHaveLength(1);
  });
});

describe('every page', () => {
  it('is found, in all folders', () => {
    expect(pages).toEqual(
      expect.arrayContaining([
        'README.md',
        'docs/generated/reference.md',
        'systems/raft/README.md',
        'knossos-ts/docs/formats.md',
      ]),
    );
  });

  it('links to pages and headings that exist', () => {
    expect(pages.flatMap((page) => brokenLinks(page, read(page)))).toEqual([]);
    expect(brokenLinks('docs/tutorial.md', '[a](no.md) [b](#nowhere) [c](exploring.md#determinism)')).toEqual([
      'docs/tutorial.md: no.md',
      'docs/tutorial.md: #nowhere',
    ]);
  });

  it('names files that exist', () => {
    expect(pages.flatMap((page) => missingFiles(page, read(page)))).toEqual([]);
    expect(missingFiles('systems/raft/README.md', '`node.ts` `no.ts` `src/core/` `src/gone/`')).toEqual([
      'systems/raft/README.md: no.ts',
      'systems/raft/README.md: src/gone/',
    ]);
  });

  it('names scripts of npm that exist', () => {
    const { scripts } = JSON.parse(read('package.json')) as { readonly scripts: { readonly [name: string]: string } };
    const named = pages.flatMap((page) => [...read(page).matchAll(/npm run ([\w:]+)/g)].map((match) => match[1] ?? ''));
    expect(named.filter((name) => !Object.hasOwn(scripts, name))).toEqual([]);
  });
});

function brokenLinks(page: string, text: string): readonly string[] {
  const links = [...text.matchAll(/\]\((?!https?:)([^)]+)\)/g)].map((match) => match[1] ?? '');
  return links
    .filter((link) => {
      const [path = '', heading] = link.split('#');
      const target = path === '' ? page : normalize(join(dirname(page), path));
      if (!existsSync(join(root, target))) return true;
      return heading !== undefined && !anchorsOf(path === '' ? text : read(target)).includes(heading);
    })
    .map((link) => `${page}: ${link}`);
}

/** As GitHub makes them of headings. */
const anchorsOf = (text: string): readonly string[] =>
  [...text.matchAll(/^#+ (.+)$/gm)].map((match) =>
    (match[1] ?? '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );

/** What a run writes, and names that stand for any file. */
const examples = /^(store\/|nodes\/|x\.)/;

/**
 * A path counts from the root. A page about a system or the library may also name a file inside it by the end of its path,
 * and the pages about everything any file.
 */
function missingFiles(page: string, text: string): readonly string[] {
  const shown = filesIn(text).flatMap(({ path }) => [path, `${dirname(path)}/`]);
  const home = /^(systems\/[^/]+|knossos-ts)\//.exec(page)?.[0] ?? '';
  const near = tree.filter((path) => path.startsWith(home)).map((path) => `/${path}`);
  return [...text.matchAll(/`([\w-]+(?:\/[\w.-]+)*(?:\.\w+)*(?:\.ts|\/))`/g)]
    .map((match) => match[1] ?? '')
    .filter((path) => !examples.test(path) && !shown.includes(path) && !existsSync(join(root, path)))
    .filter((path) => !near.some((file) => file.endsWith(`/${path.replace(/\/$/, '')}`)))
    .map((path) => `${page}: ${path}`);
}
