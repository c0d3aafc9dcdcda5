/**
 * Finds code that matches harness's own sentences. A pattern is a regular expression, or the argument of a method such
 * as `startsWith`. It matches our wording if one of its phrases also occurs in a string that our sources write.
 */
import { readFileSync } from 'node:fs';
import {
  type Node,
  isCallExpression,
  isIdentifier,
  isImportSpecifier,
  isNewExpression,
  isNoSubstitutionTemplateLiteral,
  isPropertyAccessExpression,
  isRegularExpressionLiteral,
  isStringLiteral,
  isTemplateExpression,
  isVariableDeclaration,
} from 'typescript/unstable/ast';
import { type Source, isTest, lineNumberAt, listFiles, root } from './program.ts';

export interface OwnMatch {
  readonly path: string;
  readonly line: number;
  readonly phrase: string;
}

const matchers = new Set(['endsWith', 'includes', 'indexOf', 'replace', 'replaceAll', 'split', 'startsWith']);

/** The built-in clients read only their stores' errors. */
const isChecked = (path: string): boolean => !isTest(path) && !path.startsWith('systems/clients/');

/** Returns the fixed parts of a string or a template, or null for any other node. */
function textsOf(node: Node): readonly string[] | null {
  if (isStringLiteral(node) || isNoSubstitutionTemplateLiteral(node)) return [node.text];
  return isTemplateExpression(node) ? [node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)] : null;
}

/** Returns the argument that a call such as `text.includes(x)` or `new RegExp(x)` searches for. */
function patternOf(node: Node): Node | undefined {
  if (isNewExpression(node) && isIdentifier(node.expression) && node.expression.text === 'RegExp')
    return node.arguments?.[0];
  const isMatcher =
    isCallExpression(node) && isPropertyAccessExpression(node.expression) && matchers.has(node.expression.name.text);
  return isMatcher ? node.arguments[0] : undefined;
}

/** Returns the runs of plain characters that have a word after a space. A single word or a flag is a name. */
const phrasesIn = (pattern: string): readonly string[] =>
  pattern
    .replaceAll(/\\.|\[[^\]]*\]|\(\?(?:<\w+>|<?[:=!])/g, '|')
    .split(/[|()^$.*+?{}/]/)
    .filter((run) => / [a-z]{3}/.test(run));

/** Whether a regular expression ignores case. It is then meant for another program's output, since ours is known. */
const ignoresCase = (literal: string): boolean => /\/[a-z]*i[a-z]*$/.test(literal);

/** The strings of the C supervisor, whose messages reach the judge too. */
export const listNativeStrings = (): readonly string[] =>
  listFiles('src/environments/supervisor/native/').flatMap(
    (path) => readFileSync(root + path, 'utf8').match(/"(?:[^"\\\n]|\\.)*"/g) ?? [],
  );

export function findOwnMatches(sources: readonly Source[], otherStrings: readonly string[] = []): readonly OwnMatch[] {
  const written = [...otherStrings];
  const constants = new Map<string, readonly string[]>();
  const patterns: { readonly path: string; readonly line: number; readonly texts: () => readonly string[] }[] = [];
  for (const { path, tree } of sources.filter((one) => isChecked(one.path))) {
    const searched = new Set<Node>();
    /** The file's own constants and its imports. */
    const names = new Set<string>();
    const resolve = (node: Node): readonly string[] =>
      (isIdentifier(node) && names.has(node.text) ? constants.get(node.text) : textsOf(node)) ?? [];
    const add = (node: Node, texts: () => readonly string[]): void =>
      void patterns.push({ path, line: lineNumberAt(tree, node.end), texts });
    const visit = (node: Node): void => {
      const pattern = patternOf(node);
      if (pattern !== undefined) {
        searched.add(pattern);
        add(pattern, () => resolve(pattern));
      }
      if (isRegularExpressionLiteral(node) && !ignoresCase(node.text)) add(node, () => [node.text]);
      if (!searched.has(node)) written.push(...(textsOf(node) ?? []));
      if (isVariableDeclaration(node) && isIdentifier(node.name) && node.parent.parent.parent === tree) {
        names.add(node.name.text);
        constants.set(node.name.text, (node.initializer && textsOf(node.initializer)) ?? []);
      }
      if (isImportSpecifier(node)) names.add(node.name.text);
      node.forEachChild(visit);
    };
    tree.forEachChild(visit);
  }
  const wording = written.join('\n');
  return patterns.flatMap(({ path, line, texts }) => {
    const phrase = texts()
      .flatMap(phrasesIn)
      .find((one) => wording.includes(one));
    return phrase === undefined ? [] : [{ path, line, phrase }];
  });
}
