/**
 * Finds code that matches harness's own sentences. A pattern is a regular expression, or the argument of a method such
 * as `startsWith`. It matches our wording if one of its phrases also occurs in a string that our sources write,
 * or if it is applied to a field that always holds our wording, such as `headline`.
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
} from 'typescript/ast';
import { type Source, isTest, lineNumberAt, listFiles, root } from './program.ts';

export interface OwnMatch {
  readonly path: string;
  readonly line: number;
  readonly phrase: string;
  /** Whether the match was found by the field that it searches, and not by its phrase. */
  readonly isOnWording: boolean;
}

const matchers = new Set([
  'endsWith',
  'includes',
  'indexOf',
  'match',
  'matchAll',
  'search',
  'replace',
  'replaceAll',
  'split',
  'startsWith',
]);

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

/** The fields that hold only harness's wording. A `text` may be another program's, except in a finding. */
const wordedFields = new Set(['brief', 'detail', 'findings', 'headline', 'reason', 'reasons', 'sentence', 'title']);

/** Returns the text that a call such as `text.includes(x)` or `/x/.exec(text)` searches, and the pattern. */
function searchOf(node: Node): { readonly subject: Node; readonly pattern: Node } | undefined {
  if (!isCallExpression(node) || !isPropertyAccessExpression(node.expression)) return undefined;
  const { expression: receiver, name } = node.expression;
  const [argument] = node.arguments;
  if (argument === undefined) return undefined;
  if (name.text === 'exec' || name.text === 'test') return { subject: argument, pattern: receiver };
  return matchers.has(name.text) ? { subject: receiver, pattern: argument } : undefined;
}

const readsWordedField = (node: Node): boolean =>
  isIdentifier(node)
    ? wordedFields.has(node.text)
    : node.forEachChild((one) => readsWordedField(one) || undefined) === true;

/**
 * Whether a pattern captures a part of a `message` by its position alone. A pattern for a library's message quotes some
 * of its words, and those are checked like any other phrase.
 */
const takesMessageApart = ({ subject, pattern }: { readonly subject: Node; readonly pattern: Node }): boolean =>
  isRegularExpressionLiteral(pattern) &&
  /\bmessage$/.test(subject.getText()) &&
  /(?<!\\)\((?!\?)/.test(pattern.text) &&
  !/[a-z]{3}/i.test(pattern.text);

/** Whether a pattern suits any wording, because it only finds a name, whitespace or a final period. */
const suitsAnyWording = (pattern: string): boolean =>
  /^(?:[\w-]+|\.|(?:\s|\\[ns.]|[/?+*$]|(?<=\/)g)*)$/.test(pattern) || ignoresCase(pattern);

/** Returns the runs of plain characters that have a word after a space. A single word or a flag is a name. */
const phrasesIn = (pattern: string): readonly string[] =>
  pattern
    .replaceAll(/\\.|\[[^\]]*\]|\(\?(?:<\w+>|<?[:=!])/g, '|')
    .split(/[|()^$.*+?{}/]/)
    .filter((run) => / [a-z]{3}|^ [a-z]{2}$/.test(run));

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
  const patterns: { path: string; line: number; texts: () => readonly string[]; isOnWording: boolean }[] = [];
  for (const { path, tree } of sources.filter((one) => isChecked(one.path))) {
    const searched = new Set<Node>();
    /** The file's own constants and its imports. */
    const names = new Set<string>();
    const resolve = (node: Node): readonly string[] =>
      (isIdentifier(node) && names.has(node.text) ? constants.get(node.text) : textsOf(node)) ?? [];
    const describePattern = (subject: Node, pattern: Node): readonly string[] => {
      if (isRegularExpressionLiteral(pattern)) return [pattern.text];
      const isVariable = isIdentifier(pattern) && !names.has(pattern.text);
      return isVariable && isIdentifier(subject) ? [`\${${pattern.text}}`] : resolve(pattern);
    };
    const add = (node: Node, texts: () => readonly string[], isOnWording = false): void =>
      void patterns.push({ path, line: lineNumberAt(tree, node.end), texts, isOnWording });
    const visit = (node: Node): void => {
      const search = searchOf(node);
      if (search !== undefined && (readsWordedField(search.subject) || takesMessageApart(search)))
        add(node, () => describePattern(search.subject, search.pattern), true);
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
  return patterns.flatMap(({ path, line, texts, isOnWording }) => {
    const phrase = isOnWording
      ? texts().find((one) => !suitsAnyWording(one))
      : texts()
          .flatMap(phrasesIn)
          .find((one) => wording.includes(one));
    return phrase === undefined ? [] : [{ path, line, phrase, isOnWording }];
  });
}
