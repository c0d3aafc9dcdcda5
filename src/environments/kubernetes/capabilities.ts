/** Checks a namespace for `harness doctor`. It starts the agents, but injects no fault into the store. */
import { isUsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { KubernetesTarget } from '../../protocol/origin.ts';
import { type Capabilities, supported, unsupported, unusable } from '../capabilities.ts';
import { requireAccess } from './access.ts';
import { AgentNamespace } from './agent-namespace.ts';
import { explainLoss, lossAdvice } from './data-loss.ts';
import { Kubectl } from './kubectl.ts';
import type { Pod } from './objects.ts';
import { Session } from './session.ts';
import { selectPods } from './store-namespace.ts';

const effects = {
  kill: 'SIGKILL for the container that serves the port',
  stop: 'deletes the pod',
  pause: 'freezes all containers of the pod',
};

export async function kubernetesCapabilities(target: KubernetesTarget, signal: AbortSignal): Promise<Capabilities> {
  try {
    const kubectl = await Kubectl.connect(target.context);
    await requireAccess(kubectl, target);
    if ((await new AgentNamespace(kubectl, target).findLeftovers(signal)) !== null)
      return unusable('kubernetes', 'An earlier run has not cleaned up.', 'Run harness clean with the same flags.');
    const pods = await selectPods(kubectl, target);
    const session = await Session.open(kubectl, { target, run: 'doctor', services: [], system: '' }, pods, signal);
    const problem = await Promise.all([...pods.keys()].map((member) => session.requireVisible(member)))
      .then(() => session.agents.checkFirewalls())
      .finally(() => session.close(true));
    const partition =
      problem === null
        ? supported('partition', 'every machine accepts rules that expire')
        : unsupported('partition', problem.cause, problem.advice);
    const machines = new Set([...pods.values()].flatMap(({ spec }) => spec.nodeName ?? []));
    return {
      environment: 'kubernetes',
      usable: true,
      summary: `The namespace ${target.namespace} has ${pluralize(pods.size, 'pod')} on ${pluralize(machines.size, 'machine')}. The agents and the relay started.`,
      advice: null,
      facts: ['Packet, clock, disk and membership faults do not work on Kubernetes.'],
      faults: [partition, ...(['kill', 'stop', 'pause'] as const).map((fault) => checkLoss(fault, pods, target))],
    };
  } catch (error) {
    if (!isUsageError(error)) throw error;
    return unusable('kubernetes', 'The namespace cannot be tested.', error.message);
  }
}

function checkLoss(
  fault: keyof typeof effects,
  pods: ReadonlyMap<string, Pod>,
  target: KubernetesTarget,
): Capabilities['faults'][number] {
  const losses = [...pods].flatMap(([name, pod]) => {
    const loss = target.allowDataLoss === true ? null : explainLoss(pod, fault);
    return loss === null ? [] : `the pod ${name} ${loss}`;
  });
  return losses[0] === undefined ? supported(fault, effects[fault]) : unsupported(fault, losses[0], lossAdvice);
}
