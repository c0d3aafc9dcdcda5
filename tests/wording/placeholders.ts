/**
 * Builds a copy of the package in which every word of harness's messages is a placeholder. Code that matches such a
 * message stays as it is, so it stops matching.
 */
import { cpSync, mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { type ESTree, Visitor, parseSync } from 'rolldown/utils';
import { listFiles, listSources } from '../../scripts/build/inputs.js';

const checkout = join(import.meta.dirname, '../..');
const native = 'src/environments/supervisor/native';
const reworded = ['src/', 'reports/', 'knossos-ts/src/', 'nemeses/', 'workloads/'];

/** The files and folders whose strings are read by programs. */
const formats: readonly string[] = [
  // The lines of a node log, whose parsers are beside their formatters.
  'src/core/logs/log-lines.ts',
  // Assembly code.
  `${native}/arch/`,
];

/** The methods and functions whose string arguments are patterns or labels. */
const readers = new Set(['chosenStream', 'endsWith', 'fork', 'includes', 'indexOf', 'RegExp', 'split', 'startsWith']);

/** ROT13 keeps the length of a word, and different words stay different. */
export const toPlaceholder = (text: string): string =>
  text.replaceAll(/[a-z]/gi, (letter) =>
    String.fromCodePoint(letter.charCodeAt(0) + (/[a-m]/i.test(letter) ? 13 : -13)),
  );

/** A word of a sentence. Flags, paths, settings, escapes and formats such as `%s` are none. */
const word = /(?<=^|[ ("]|\\n)[A-Za-z][a-z]*(?:-[a-z]+)*(?=[.,:;)?]*(?:$|[ "']|\\n|\\'))/g;

/** Prose has a word beside a space, and none of the syntax of a shell script. */
const isProse = (text: string): boolean => /[a-z]{2}[.,:]? | [a-z]{2}/i.test(text) && !/"\$|\$\(|&&/.test(text);

interface Range {
  readonly start: number;
  readonly end: number;
}

/** A string literal or a template, with the ranges of its fixed text. */
interface Text extends Range {
  readonly value: string;
  readonly parts: readonly Range[];
}

const nameOf = (node: ESTree.Node): string =>
  node.type === 'MemberExpression' ? nameOf(node.property) : node.type === 'Identifier' ? node.name : '';

const elementsOf = (node: ESTree.Node | undefined): readonly ESTree.Node[] =>
  node?.type === 'ArrayExpression' ? node.elements.filter((one) => one !== null) : [];

/** Returns the prose of a file, except for patterns, keys and names. Adds the strings that are types or property names to `names`. */
function findProse(path: string, code: string, names: Set<string>): readonly Text[] {
  const texts: Text[] = [];
  const kept: Range[] = [];
  const addName = (node: ESTree.Node | null): void => {
    if (node?.type === 'Literal') names.add(String(node.value));
  };
  const keepPatterns = ({ callee, arguments: args }: ESTree.CallExpression | ESTree.NewExpression): void => {
    if (readers.has(nameOf(callee))) kept.push(...args);
    if (nameOf(callee).startsWith('replace')) kept.push(...args.slice(0, 1));
    if (nameOf(callee) === 'Map') kept.push(...elementsOf(args[0]).flatMap((entry) => elementsOf(entry).slice(0, 1)));
  };
  new Visitor({
    Literal({ value, start, end }) {
      if (typeof value === 'string') texts.push({ value, start, end, parts: [{ start: start + 1, end: end - 1 }] });
    },
    TemplateLiteral({ quasis, start, end }) {
      // The range of a part includes its delimiters.
      const parts = quasis.map((part) => ({ start: part.start + 1, end: part.start + 1 + part.value.raw.length }));
      texts.push({ value: quasis.map(({ value }) => value.raw).join('0'), start, end, parts });
    },
    CallExpression: keepPatterns,
    NewExpression: keepPatterns,
    BinaryExpression({ operator, left, right }) {
      if (operator === '===' || operator === '!==') kept.push(left, right);
    },
    SwitchCase: ({ test }) => void (test && kept.push(test)),
    // A tagged template is markup.
    TaggedTemplateExpression: ({ quasi }) => void kept.push(quasi),
    TSLiteralType: ({ literal }) => addName(literal),
    Property({ key, value }) {
      addName(key);
      if (nameOf(key) === 'name') kept.push(value);
    },
  }).visit(parseSync(path, code).program);
  return texts.filter(
    ({ value, start, end }) => isProse(value) && !kept.some((one) => one.start === start && one.end === end),
  );
}

/** Returns the string literals of a C file that contain a sentence. The pattern also consumes comments and characters. */
const findNativeProse = (code: string): readonly Range[] =>
  [...code.matchAll(/\/\/.*|\/\*[^]*?\*\/|'(?:[^'\\]|\\.)+'|"(?:[^"\\\n]|\\.)*"/g)]
    .filter(([text]) => text.startsWith('"') && /[a-z]{2} [a-z]+ [a-z]{2}/.test(text))
    .map(({ 0: text, index }) => ({ start: index + 1, end: index + text.length - 1 }));

const replaceWords = (code: string, ranges: readonly Range[]): string =>
  ranges.reduce(
    (text, { start, end }) =>
      text.slice(0, start) + text.slice(start, end).replaceAll(word, toPlaceholder) + text.slice(end),
    code,
  );

function copyPackage(folder: string): void {
  const sources = ['bin', 'canvas', 'knossos-ts', 'scripts', 'systems', ...reworded];
  for (const name of [...sources, ...readdirSync(checkout).filter((file) => file.endsWith('.json'))])
    cpSync(join(checkout, name), join(folder, name), { recursive: true });
  mkdirSync(join(folder, 'node_modules'));
  for (const name of readdirSync(join(checkout, 'node_modules'))) {
    const target = name === 'knossos-ts' ? join(folder, name) : join(checkout, 'node_modules', name);
    symlinkSync(target, join(folder, 'node_modules', name));
  }
}

/** Builds the copy in an empty folder, and returns the path of its program. */
export async function buildWithPlaceholders(folder: string): Promise<string> {
  copyPackage(folder);
  const read = (paths: readonly string[]) =>
    paths
      .filter((path) => reworded.some((one) => path.startsWith(one)) && !formats.some((one) => path.startsWith(one)))
      .map((path) => ({ file: join(folder, path), code: readFileSync(join(folder, path), 'utf8') }));
  const names = new Set<string>();
  const parsed = read(listSources(folder).map(({ path }) => path)).map(({ file, code }) => ({
    file,
    code,
    prose: findProse(file, code, names),
  }));
  for (const { file, code, prose } of parsed) {
    const ranges = prose.flatMap(({ value, parts }) => (names.has(value) ? [] : parts));
    writeFileSync(file, replaceWords(code, ranges));
  }
  for (const { file, code } of read(listFiles(folder, native)))
    writeFileSync(file, replaceWords(code, findNativeProse(code)));
  await execa(process.execPath, ['scripts/build/main.js'], { cwd: folder });
  return join(folder, 'bin/harness');
}
