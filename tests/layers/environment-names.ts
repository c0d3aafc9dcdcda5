/** Finds code that decides something by the name of an environment, instead of asking for one of its traits. */
import {
  type Node,
  isConditionalExpression,
  isIdentifier,
  isLiteralTypeNode,
  isNoSubstitutionTemplateLiteral,
  isObjectLiteralExpression,
  isPropertyAssignment,
  isRegularExpressionLiteral,
  isStringLiteral,
} from 'typescript/ast';
import { environmentNames } from '../../src/core/environment-traits.ts';
import { type Source, lineNumberAt } from './program.ts';

export interface NameUse {
  readonly path: string;
  readonly line: number;
  readonly name: string;
}

const names: ReadonlySet<string> = new Set(environmentNames);

/** Whether a string is a type, or a value that the code writes into a field or chooses, such as an `--env` to suggest. */
const isOnlyWritten = (node: Node): boolean =>
  isLiteralTypeNode(node.parent) || isPropertyAssignment(node.parent) || isConditionalExpression(node.parent);

function keyOf(property: Node): string {
  const { name } = property as { readonly name?: Node };
  return name !== undefined && (isIdentifier(name) || isStringLiteral(name)) ? name.text : '';
}

/** Returns the words of a node that could select an environment: a string, the keys of a table or a pattern's choices. */
function wordsOf(node: Node): readonly string[] {
  if (isStringLiteral(node) || isNoSubstitutionTemplateLiteral(node)) return isOnlyWritten(node) ? [] : [node.text];
  if (isRegularExpressionLiteral(node)) return node.text.split(/[/^$|():]/);
  if (!isObjectLiteralExpression(node)) return [];
  const keys = node.properties.map(keyOf).filter((key) => names.has(key));
  // The source of a plan has a field `kubernetes`, so this key alone does not make a table.
  return keys.join() === 'kubernetes' ? [] : keys;
}

export function findNameUses({ path, tree }: Source): readonly NameUse[] {
  const uses: NameUse[] = [];
  const visit = (node: Node): void => {
    for (const name of wordsOf(node))
      if (names.has(name)) uses.push({ path, line: lineNumberAt(tree, node.end), name });
    node.forEachChild(visit);
  };
  tree.forEachChild(visit);
  return uses;
}
