/**
 * Finds every reference from one file to another: value and type imports, re-exports, `import()`, `require` and URLs.
 */
import {
  isCallExpression,
  isConditionalExpression,
  isExportDeclaration,
  isIdentifier,
  isImportDeclaration,
  isImportEqualsDeclaration,
  isImportTypeNode,
  isMetaProperty,
  isNamedImports,
  isNewExpression,
  isNoSubstitutionTemplateLiteral,
  isPropertyAccessExpression,
  isStringLiteral,
  isLiteralTypeNode,
  SyntaxKind,
} from 'typescript/ast';
import type { Expression, ImportDeclaration, Node } from 'typescript/ast';
import { lineNumberAt, type Source } from './program.ts';

export interface Reference {
  readonly from: string;
  readonly line: number;
  readonly kind: 'import' | 'type' | 're-export' | 'dynamic' | 'require' | 'url' | 'meta';
  /**
   * The specifier as written, or null if it is not a literal. A conditional expression yields one reference per branch.
   */
  readonly specifier: string | null;
}

export function findReferences({ path, tree }: Source): readonly Reference[] {
  const found: Reference[] = [];
  const visit = (node: Node): void => {
    const reference = parseReference(node);
    if (reference !== null)
      for (const specifier of reference.specifiers)
        found.push({ from: path, line: lineNumberAt(tree, node.getStart(tree)), kind: reference.kind, specifier });
    // Skip the children of a URL reference, so that the import.meta in it is not reported. Any other use of import.meta
    // is forbidden, because it cannot be traced to a file.
    if (reference?.kind !== 'url') node.forEachChild(visit);
  };
  tree.forEachChild(visit);
  return found;
}

interface Found {
  readonly kind: Reference['kind'];
  readonly specifiers: readonly (string | null)[];
}

function parseReference(node: Node): Found | null {
  if (isImportDeclaration(node))
    return { kind: onlyTypes(node) ? 'type' : 'import', specifiers: literals(node.moduleSpecifier) };
  if (isExportDeclaration(node))
    return node.moduleSpecifier === undefined
      ? null
      : { kind: 're-export', specifiers: literals(node.moduleSpecifier) };
  if (isImportTypeNode(node))
    return { kind: 'type', specifiers: isLiteralTypeNode(node.argument) ? literals(node.argument.literal) : [null] };
  if (isImportEqualsDeclaration(node)) return { kind: 'require', specifiers: requiredBy(node.moduleReference) };
  if (isCallExpression(node)) return parseCall(node.expression, node.arguments[0]);
  if (isNewExpression(node) && isModuleRelativeUrl(node.expression, node.arguments?.[1]))
    return { kind: 'url', specifiers: literals(node.arguments?.[0]) };
  if (isMetaProperty(node) && node.keywordToken === SyntaxKind.ImportKeyword)
    return { kind: 'meta', specifiers: [null] };
  return null;
}

function parseCall(callee: Expression, argument: Expression | undefined): Found | null {
  if (callee.kind === SyntaxKind.ImportKeyword) return { kind: 'dynamic', specifiers: literals(argument) };
  if (!isIdentifier(callee) && !(isPropertyAccessExpression(callee) && callee.name.text === 'resolve')) return null;
  const name = isIdentifier(callee) ? callee.text : callee.getText();
  return /^require(\.resolve)?$/.test(name) ? { kind: 'require', specifiers: literals(argument) } : null;
}

const isModuleRelativeUrl = (callee: Expression, base: Expression | undefined): boolean =>
  isIdentifier(callee) && callee.text === 'URL' && base?.getText() === 'import.meta.url';

const requiredBy = (reference: Node): readonly (string | null)[] =>
  (reference.kind === SyntaxKind.ExternalModuleReference ? reference.forEachChild(literals) : undefined) ?? [null];

const onlyTypes = ({ importClause }: ImportDeclaration): boolean => {
  if (importClause === undefined) return false;
  if (importClause.phaseModifier === SyntaxKind.TypeKeyword) return true;
  const bindings = importClause.namedBindings;
  return (
    importClause.name === undefined &&
    bindings !== undefined &&
    isNamedImports(bindings) &&
    bindings.elements.every((element) => element.isTypeOnly)
  );
};

function literals(node: Node | undefined): readonly (string | null)[] {
  if (node !== undefined && isConditionalExpression(node))
    return [...literals(node.whenTrue), ...literals(node.whenFalse)];
  return [node !== undefined && (isStringLiteral(node) || isNoSubstitutionTemplateLiteral(node)) ? node.text : null];
}
