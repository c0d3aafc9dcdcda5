/** Reads the flags that select the pods of a namespace. */
import { UsageError } from '../core/errors.ts';
import type { KubernetesTarget } from '../protocol/origin.ts';
import type { KubernetesOptions } from './options.ts';

/**
 * Returns the pods to test, or null if the environment is not `kubernetes`.
 * @throws UsageError if the options are incomplete, or are given without `--env kubernetes`.
 */
export function readTarget(
  options: KubernetesOptions & { readonly env?: string | undefined },
): KubernetesTarget | null {
  const { env, context, namespace, selector, secret, agentImage, relayImage, allowDataLoss } = options;
  if (env !== 'kubernetes') {
    if ((context ?? namespace ?? selector ?? secret ?? agentImage ?? relayImage ?? allowDataLoss) === undefined)
      return null;
    throw new UsageError(
      '--context, --namespace and the other flags for pods need --env kubernetes. Add it, or remove them.',
    );
  }
  // Reject empty names too, because kubectl would fall back to the current context or namespace.
  if (!context || !namespace)
    throw new UsageError(
      '--env kubernetes needs --context NAME and --namespace NAME. The current ones are never assumed; kubectl config get-contexts lists the contexts.',
    );
  if (!/^[a-z\d-]{1,63}$/.test(namespace))
    throw new UsageError(
      `--namespace must consist of lowercase letters, digits and hyphens; got ${JSON.stringify(namespace)}.`,
    );
  return { context, namespace, selector, secret, agentImage, relayImage, allowDataLoss };
}
