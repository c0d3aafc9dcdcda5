/** Checks the docs: the files in the guides must compile and follow the layer rules, and references must resolve. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, matchesGlob, normalize } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openOverlay, root, type Canary } from './program.ts';
import { findImpurities } from './purity.ts';
import { findReferences } from './references.ts';
import { checkReference } from './rules.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** All files of the project. */
const tree = readdirSync(root, { withFileTypes: true })
  .filter(({ name }) => !['node_modules', 'dist', 'store'].includes(name) && !name.startsWith('.'))
  .flatMap((entry) =>
    entry.isDirectory()
      ? readdirSync(join(root, entry.name), { recursive: true, encoding: 'utf8' }).map(
          (path) => `${entry.name}/${path}`,
        )
      : [entry.name],
  )
  .filter((path) => !/(^|\/)(node_modules|dist)\//.test(path));
const pages = tree.filter((path) => path.endsWith('.md'));
const guides = pages.filter((page) => page.includes('/adding-a-'));

/** Returns the code blocks that are whole files. They start with a line such as `// nemeses/followers.ts`. */
const extractFiles = (markdown: string): readonly Canary[] =>
  [...markdown.matchAll(/^```ts\n\/\/ (\S+\.ts)\n(.*?)^```$/gms)].map(([, path = '', text = '']) => ({ path, text }));

describe('the guides', () => {
  it.each(guides)('%s contains files that compile and follow the layer rules', (page) => {
    const files = extractFiles(read(page));
    expect(files.length).toBeGreaterThan(1);
    using program = openOverlay(files);
    const errors = files.flatMap(({ path }) => program.errorsIn(path));
    const refused = program.sources.flatMap(findReferences).flatMap((reference) => checkReference(reference) ?? []);
    expect({ errors, refused, impure: findImpurities(program) }).toEqual({ errors: [], refused: [], impure: [] });
  });

  it('fail this check if a file does not compile', () => {
    const page =
      '```ts\n// nemeses/wrong.ts\nimport { a } from "../src/core/ids.ts";\nexport const b: number = a;\n```\n';
    using program = openOverlay(extractFiles(page));
    expect(program.errorsIn('nemeses/wrong.ts')).toHaveLength(1);
  });
});

describe('every page', () => {
  it('is discovered, in any folder', () => {
    expect(pages).toEqual(
      expect.arrayContaining([
        'README.md',
        'docs/reference/commands.md',
        'systems/raft/README.md',
        'knossos-ts/docs/formats.md',
      ]),
    );
  });

  it('links to pages and headings that exist', () => {
    expect(pages.flatMap((page) => brokenLinks(page, read(page)))).toEqual([]);
    expect(brokenLinks('docs/guides/tutorial.md', '[a](no.md) [b](#nowhere) [c](searching.md#shrinking)')).toEqual([
      'docs/guides/tutorial.md: no.md',
      'docs/guides/tutorial.md: #nowhere',
    ]);
  });

  it('mentions only files that exist', () => {
    expect(pages.flatMap((page) => missingFiles(page, read(page)))).toEqual([]);
    expect(missingFiles('systems/raft/README.md', '`node.ts` `no.ts` `src/core/` `src/gone/`')).toEqual([
      'systems/raft/README.md: no.ts',
      'systems/raft/README.md: src/gone/',
    ]);
  });

  it('mentions only npm scripts that exist', () => {
    const { scripts } = JSON.parse(read('package.json')) as { readonly scripts: { readonly [name: string]: string } };
    const named = pages.flatMap((page) =>
      [...read(page).matchAll(/npm run ([\w:-]+)/g)].map((match) => match[1] ?? ''),
    );
    expect(named.filter((name) => !Object.hasOwn(scripts, name))).toEqual([]);
  });
});

describe('the manual', () => {
  const manual = pages.filter((page) => page.startsWith('docs/') && page !== 'docs/README.md');

  it('has three folders, and its index links to every page', () => {
    const linked = relativeLinks(read('docs/README.md')).map((link) => join('docs', link.replace(/#.*/, '')));
    expect(manual.filter((page) => !linked.includes(page))).toEqual([]);
    expect([...new Set(manual.map(dirname))].toSorted()).toEqual(
      ['explanation', 'guides', 'reference'].map((folder) => `docs/${folder}`),
    );
  });

  it('stays short: at most 35 pages and 45,000 words', () => {
    const texts = ['docs/README.md', ...manual].map(read);
    expect(texts.length).toBeLessThanOrEqual(35);
    expect(countWords(texts.join('\n'))).toBeLessThanOrEqual(45_000);
    expect(countWords(read('README.md'))).toBeLessThanOrEqual(900);
  });

  it('has every page that a message, a comment or an example names', () => {
    const workflows = readdirSync(join(root, '.github/workflows')).map((name) => `.github/workflows/${name}`);
    const files = [...tree, ...workflows].filter(
      (path) => /\.(?:[cm]?[jt]s|c|go|py|sh|ya?ml)$/.test(path) && !/^knossos-ts\/src\/|\.test\.ts$/.test(path),
    );
    const named = files.flatMap(
      (path) => read(path).match(/(?<![\w/])(?:docs|bench|systems|workloads)\/[\w/-]+\.md/g) ?? [],
    );
    expect(named).toContain('docs/guides/tutorial.md');
    expect(named.filter((page) => !pages.includes(page))).toEqual([]);
  });
});

describe('the README of a system', () => {
  it('maps rules only to functions that exist', () => {
    const readmes = pages.filter((page) => page.startsWith('systems/'));
    expect(readmes.flatMap((page) => missingFunctions(page, read(page)))).toEqual([]);
  });

  it('fails this check if a function is unknown, only called, or in another file', () => {
    const table = [
      '| rule | code |',
      '| --- | --- |',
      '| `notify` | `#rectify`, `Ring.join`, `isInArc`, `gone`, `presumeDead` |',
      '| | `checkRing` in `ideal-ring.ts`, `onLookup` in `ring.ts` |',
    ];
    expect(missingFunctions('systems/chord/README.md', table.join('\n'))).toEqual([
      'systems/chord/README.md: gone',
      'systems/chord/README.md: presumeDead',
      'systems/chord/README.md: onLookup',
    ]);
  });
});

describe('the installed package', () => {
  it('contains the target of every link in its pages', () => {
    const packed = pages.filter(isPacked);
    expect(packed).toEqual(expect.arrayContaining(['README.md', 'docs/reference/commands.md', 'bench/README.md']));
    expect(packed.flatMap((page) => unpackedLinks(page, read(page)))).toEqual([]);
  });

  it('lacks the sources, the excluded builds and the docs of the library', () => {
    const text =
      '[a](../../src/index.ts) [b](../../dist/bench/main.js) [c](../../knossos-ts/README.md) [d](../../examples/ci) [e](#e)';
    expect(unpackedLinks('docs/guides/ci.md', text)).toEqual([
      'docs/guides/ci.md: ../../src/index.ts',
      'docs/guides/ci.md: ../../dist/bench/main.js',
      'docs/guides/ci.md: ../../knossos-ts/README.md',
    ]);
  });
});

/** Whether `npm pack` includes the path, according to `files` in package.json. npm always adds three more files. */
function isPacked(path: string): boolean {
  const { files } = JSON.parse(read('package.json')) as { readonly files: readonly string[] };
  const matches = (glob: string): boolean => matchesGlob(path, glob) || matchesGlob(path, `${glob}/**`);
  const isExcluded = files.some((glob) => glob.startsWith('!') && matches(glob.slice(1)));
  return !isExcluded && ['README.md', 'LICENSE', 'package.json', ...files].some(matches);
}

/** The punctuation of tables and lists does not count. */
const countWords = (text: string): number => text.split(/\s+/).filter((word) => /\w/.test(word)).length;

const relativeLinks = (text: string): readonly string[] =>
  [...text.matchAll(/\]\((?!https?:)([^)]+)\)/g)].map((match) => match[1] ?? '');

const unpackedLinks = (page: string, text: string): readonly string[] =>
  relativeLinks(text)
    .filter((link) => !link.startsWith('#') && !isPacked(join(dirname(page), link.replace(/#.*/, ''))))
    .map((link) => `${page}: ${link}`);

function brokenLinks(page: string, text: string): readonly string[] {
  return relativeLinks(text)
    .filter((link) => {
      const [path = '', heading] = link.split('#');
      const target = path === '' ? page : normalize(join(dirname(page), path));
      if (!existsSync(join(root, target))) return true;
      return heading !== undefined && !listAnchors(path === '' ? text : read(target)).includes(heading);
    })
    .map((link) => `${page}: ${link}`);
}

/** Returns the anchors that GitHub generates for the headings. */
const listAnchors = (text: string): readonly string[] =>
  [...text.matchAll(/^#+ (.+)$/gm)].map((match) =>
    (match[1] ?? '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );

/** Paths that need not exist: the output of a run, and placeholders. */
const examples = /^(store\/|nodes\/|x\.)/;

/**
 * Returns the mentioned paths that do not exist. A path is either relative to the root or a suffix of an existing path.
 * On a page about a system or the library, a suffix must match a file in that folder.
 */
function missingFiles(page: string, text: string): readonly string[] {
  const shown = extractFiles(text).flatMap(({ path }) => [path, `${dirname(path)}/`]);
  const home = /^(systems\/[^/]+|knossos-ts)\//.exec(page)?.[0] ?? '';
  const near = tree.filter((path) => path.startsWith(home)).map((path) => `/${path}`);
  return [...text.matchAll(/`([\w-]+(?:\/[\w.-]+)*(?:\.\w+)*(?:\.ts|\/))`/g)]
    .map((match) => match[1] ?? '')
    .filter((path) => !examples.test(path) && !shown.includes(path) && !existsSync(join(root, path)))
    .filter((path) => !near.some((file) => file.endsWith(`/${path.replace(/\/$/, '')}`)))
    .map((path) => `${page}: ${path}`);
}

/** Returns the cells of all table columns with the heading "code", "function" or "functions". */
const listCodeCells = (text: string): readonly string[] =>
  (text.match(/(^\|.*\n?)+/gm) ?? []).flatMap((table) => {
    const [headings = [], ...rows] = table.split('\n').map((row) => row.split('|'));
    return rows.flatMap((row) => row.filter((_, column) => /^ *(code|functions?) *$/.test(headings[column] ?? '')));
  });

/**
 * Returns the names in those cells that neither the system nor systems/shared declares. If a file follows a name in its
 * cell, that file must declare it.
 */
function missingFunctions(page: string, text: string): readonly string[] {
  const sources = tree.filter(
    (path) => [dirname(page), 'systems/shared'].includes(dirname(path)) && /(?<!\.test)\.ts$/.test(path),
  );
  return listCodeCells(text).flatMap((cell) =>
    [...cell.matchAll(/`(?:[A-Z]\w*\.)?#?(\w+)`/g)].flatMap(({ 1: name, index }) => {
      const file = /([\w-][\w/-]*\.ts)`/.exec(cell.slice(index))?.[1];
      const files = sources.filter((path) => file === undefined || path.endsWith(`/${file}`));
      const topLevel = String.raw`(export )?(function\*?|const|class) ${name}\b`;
      const method = String.raw`  (get |static |\*)?#?${name}[(<].*[{(]$`;
      const declaration = new RegExp(`^(${topLevel}|${method})`, 'm');
      return files.some((path) => declaration.test(read(path))) ? [] : `${page}: ${name}`;
    }),
  );
}
