/**
 * Keeps traffic to the nodes from going through an HTTP proxy, which cannot reach them and would mask their faults.
 * Many libraries honor the proxy variables even for loopback addresses. Client libraries, client programs and local
 * nodes all read `no_proxy`.
 */

/**
 * If `variables` configure a proxy, adds the hosts to `no_proxy` and its variants. Returns a function that removes the
 * hosts again.
 */
export function bypassProxy(hosts: readonly string[], variables: NodeJS.ProcessEnv): () => void {
  const hasProxy = Object.keys(variables).some((name) => /^(?:https?|all|grpc)_proxy$/i.test(name));
  if (!hasProxy) return () => {};
  const listed = variables['no_proxy'] ?? variables['NO_PROXY'] ?? '';
  // If `no_grpc_proxy` is set, update it too, because gRPC then ignores `no_proxy` and `NO_PROXY`. Leave a value of `*`
  // unchanged, because the wildcard works only as the whole value.
  const names = ['no_proxy', 'NO_PROXY', ...(variables['no_grpc_proxy'] ? ['no_grpc_proxy'] : [])].filter(
    (name) => (variables[name] ??= listed) !== '*',
  );
  const added = [...new Set(hosts)];
  const listEntries = (name: string): string[] => (variables[name] ?? '').split(',').filter((entry) => entry !== '');
  for (const name of names) variables[name] = [...listEntries(name), ...added].join();
  return () => {
    // Remove only one entry per host, because another cluster may have added the same host.
    for (const name of names)
      variables[name] = listEntries(name)
        .filter((entry, at, all) => !added.includes(entry) || at !== all.lastIndexOf(entry))
        .join();
  };
}
