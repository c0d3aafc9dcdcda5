import { resolvePullPolicy } from '../environments/docker/images/pull-policy.ts';
import type { Catalogue } from '../run/plan/catalogue.ts';
import { resolve } from '../run/plan/expand.ts';
import type { RunPlan } from '../run/plan/plan.ts';
import { type ChosenEnvironment, chooseEnvironment, openEnvironment } from './environments.ts';
import { type Observer, note } from './events.ts';

/** Opens the kind of environment in which a run took place. */
export async function reopenEnvironment(
  { plan, catalogue }: { readonly plan: RunPlan; readonly catalogue: Catalogue },
  options: { readonly pull?: string | undefined },
  observer: Pick<Observer, 'emit'>,
  signal: AbortSignal,
): Promise<ChosenEnvironment> {
  const pull = resolvePullPolicy(options.pull);
  const { nodeLimits, cluster } = plan;
  const choice = await chooseEnvironment(plan.environment, { nodeLimits, cluster, source: plan.source ?? undefined });
  const pods = plan.source?.kubernetes;
  if (pods !== undefined) note(observer, `Testing the namespace ${pods.namespace} of the context ${pods.context}.`);
  if (cluster !== undefined) {
    const script = cluster.faults === null ? '' : `, with the fault script ${cluster.faults}`;
    note(observer, `Testing the running cluster at ${cluster.nodes}${script}.`);
  }
  const chosen = await openEnvironment(choice, [resolve(plan, catalogue)], { pull, observer }, signal);
  return { ...chosen, reason: plan.environmentReason };
}
