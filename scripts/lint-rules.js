/** The project's own lint rules, as a plugin of oxlint. The syntax tree is that of ESTree, with TypeScript's nodes. */

/**
 * @typedef {{ type: string, expression?: Node, elements?: readonly (Node | null)[] }} Node
 * @typedef {{ report(problem: { node: Node, message: string }): void, sourceCode: { getText(node: Node): string } }} Context
 */

/**
 * Returns the right-hand elements of `[a, b] = [x, y]`. Returns null for any other assignment, including one whose
 * right side has a spread.
 * @param {Node} target
 * @param {Node | null | undefined} value
 * @returns {readonly (Node | null)[] | null}
 */
function listPackedValues(target, value) {
  if (value?.type === 'TSAsExpression' || value?.type === 'TSSatisfiesExpression')
    return listPackedValues(target, value.expression);
  if (target.type !== 'ArrayPattern' || value?.type !== 'ArrayExpression') return null;
  const { elements = [] } = value;
  return elements.some((element) => element?.type === 'SpreadElement') ? null : elements;
}

const oneDeclarationALine = {
  /** @param {Context} context */
  create(context) {
    /** @param {readonly (Node | null)[]} nodes */
    const identify = (nodes = []) =>
      nodes
        .map((node) => (node === null ? '' : context.sourceCode.getText(node).replace(/!$/, '')))
        .toSorted()
        .join('\n');
    return {
      /** @param {Node & { id: Node, init: Node | null }} node */
      VariableDeclarator(node) {
        if (listPackedValues(node.id, node.init) !== null)
          context.report({ node, message: 'Declare each value on a line of its own.' });
      },
      /** @param {Node & { left: Node, right: Node }} node */
      AssignmentExpression(node) {
        const values = listPackedValues(node.left, node.right);
        if (values !== null && identify(values) !== identify(node.left.elements))
          context.report({ node, message: 'Assign each value on a line of its own. Only a swap may use an array.' });
      },
    };
  },
};

// oxlint-disable-next-line import/no-default-export -- oxlint requires it of a plugin
export default { meta: { name: 'harness' }, rules: { 'one-declaration-a-line': oneDeclarationALine } };
