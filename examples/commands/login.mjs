/**
 * Returns the fields of a built-in client, changed so that it logs in with these variables. A built-in client reads its
 * login from a node's environment, which harness knows only for a Compose project.
 */
export function withLogin(fields, environment) {
  const logIn = (address) => ({
    ...address,
    environment,
    nodes: address.nodes.map((node) => ({ ...node, environment })),
  });
  return {
    ...fields,
    client: (address) => fields.client(logIn(address)),
    setup: (client, address) => fields.setup(client, logIn(address)),
    teardown: (client, address) => fields.teardown(client, logIn(address)),
  };
}
