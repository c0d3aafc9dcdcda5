/**
 * Checks that pure layers use nothing that depends on time, randomness, scheduling or the host. The compiler resolves
 * the names, so a parameter called `process` is allowed and `globalThis['Date']` is not. All of Node's globals are
 * forbidden, as are the language built-ins listed below.
 */
import { isIdentifier, isPropertyAccessExpression, SyntaxKind } from 'typescript/ast';
import type { Identifier, Node } from 'typescript/ast';
import { isTest, lineNumberAt, type Program, type Source } from './program.ts';

export const pureLayers: readonly string[] = [
  'systems/',
  'workloads/',
  'nemeses/',
  'src/core/',
  'src/protocol/',
  'src/generators/',
  'src/nemesis/',
  'src/run/schedule/',
];

/** Forbidden built-ins: clocks, dynamic code, shared memory, observable garbage collection, and locales. */
const forbidden: ReadonlySet<string> = new Set([
  'Atomics',
  'Date',
  'FinalizationRegistry',
  'Function',
  'Intl',
  'SharedArrayBuffer',
  'WeakRef',
  'eval',
  'globalThis',
  'localeCompare',
  'toLocaleString',
]);

export const isPure = (path: string): boolean =>
  pureLayers.some((layer) => path.startsWith(layer)) && !/^systems\/(?:stores|clients)\//.test(path) && !isTest(path);

/** Returns `file:line name` for each forbidden name in a pure layer. */
export function findImpurities({ sources, checker }: Pick<Program, 'sources' | 'checker'>): string[] {
  return sources.filter(({ path }) => isPure(path)).flatMap((source) => checkSource(source, checker));
}

function checkSource({ path, tree }: Source, checker: Program['checker']): string[] {
  const names: Identifier[] = [];
  const visit = (node: Node): void => {
    if (isIdentifier(node)) names.push(node);
    node.forEachChild(visit);
  };
  tree.forEachChild(visit);
  const declared = new Set(names.filter(isDeclaration).map(({ text }) => text));
  const suspects = names.filter((name) => mayBeGlobal(name, declared));
  const symbols = checker.getSymbolAtLocation(suspects);
  return suspects
    .filter((name, index) => isImpure(name, symbols[index]?.declarations.map((declaration) => declaration.path) ?? []))
    .map((name) => `${path}:${lineNumberAt(tree, name.getStart(tree))} ${name.text}`);
}

const declarationKinds: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.VariableDeclaration,
  SyntaxKind.Parameter,
  SyntaxKind.BindingElement,
  SyntaxKind.ImportSpecifier,
  SyntaxKind.FunctionDeclaration,
]);

/** Whether the identifier is the `name` of its parent, as in `const name`, `a.name` and `{ name: 1 }`. */
const isNameOfParent = (name: Identifier): boolean => 'name' in name.parent && name.parent.name === name;

const isDeclaration = (name: Identifier): boolean => declarationKinds.has(name.parent.kind) && isNameOfParent(name);

/**
 * Whether the name may refer to a global, a member of a global, or a forbidden method. Only such names are passed to
 * the compiler, because resolving all names would type-check every expression. `declared` holds the names that the file
 * declares.
 */
function mayBeGlobal(name: Identifier, declared: ReadonlySet<string>): boolean {
  const { text, parent } = name;
  if (forbidden.has(text)) return true;
  if (!isNameOfParent(name)) return text in globalThis || !declared.has(text);
  return (
    isPropertyAccessExpression(parent) && isIdentifier(parent.expression) && mayBeGlobal(parent.expression, declared)
  );
}

/**
 * Whether a pure layer must not use this name. `declaredIn` lists the files that declare the name, and is empty for
 * `globalThis` and for type keywords.
 */
function isImpure(name: Identifier, declaredIn: readonly string[]): boolean {
  if (declaredIn.length === 0) return name.text === 'globalThis';
  const ours = declaredIn.some((file) => !file.includes('/node_modules/'));
  if (ours) return false;
  const language = declaredIn.some((file) => /\/lib\.[^/]*\.d\.ts$/.test(file));
  if (!language) return declaredIn.every((file) => file.includes('/@types/node/'));
  if (name.text === 'Math') return !isHarmlessMath(name);
  return forbidden.has(name.text);
}

/** True for `Math.max`; false for `Math.random`, `Math['random']`, `const { random } = Math` and `const m = Math`. */
const isHarmlessMath = ({ parent }: Identifier): boolean =>
  isPropertyAccessExpression(parent) && isIdentifier(parent.name) && parent.name.text !== 'random';
