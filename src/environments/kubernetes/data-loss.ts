/** Decides which faults would destroy a pod or its data, for which the store must not be blamed. */
import { type Container, type Pod, controllerOf } from './objects.ts';

/** A fault that may make Kubernetes restart a container. A pause can do so by making a liveness probe fail. */
export type Disruption = 'kill' | 'stop' | 'pause';

/**
 * The kinds of volume that do not preserve the store's data. `configuration` volumes never hold any, and the contents
 * of `ephemeral` volumes may be lost when the pod is replaced.
 */
const configuration = ['secret', 'configMap', 'projected', 'downwardAPI', 'image'];
const ephemeral = ['emptyDir', 'ephemeral', 'hostPath'];

/** Returns the container's folders that survive the fault. */
function listSurvivors(pod: Pod, { volumeMounts = [] }: Container, fault: Disruption): readonly string[] {
  const lost = fault === 'stop' ? [...configuration, ...ephemeral] : configuration;
  const kept = (pod.spec.volumes ?? []).filter((volume) => !lost.some((kind) => kind in volume));
  return volumeMounts.flatMap(({ name, mountPath, readOnly }) =>
    readOnly !== true && kept.some((one) => one.name === name) ? mountPath : [],
  );
}

/**
 * Explains why the fault would destroy the pod or its data, as a phrase that completes "The pod NAME ...". Returns null
 * if the fault is safe according to the pod's spec.
 */
export function explainLoss(
  pod: Pod,
  fault: Disruption,
  containers: readonly Container[] = pod.spec.containers,
): string | null {
  if (fault === 'pause' && containers.every(({ livenessProbe }) => livenessProbe === undefined)) return null;
  if (fault === 'stop' && controllerOf(pod) === undefined) return 'has no controller that would replace it';
  if (fault !== 'stop' && pod.spec.restartPolicy === 'Never') return 'would not be restarted (restartPolicy: Never)';
  if (containers.some((container) => listSurvivors(pod, container, fault).length > 0)) return null;
  return `has no volume that survives ${survived[fault]}`;
}

const survived: { readonly [Fault in Disruption]: string } = {
  kill: 'a restart',
  stop: 'its deletion',
  pause: 'a restart by its liveness probe',
};

/**
 * Like `explainLoss`, but also looks at where the container really writes, because a volume may hold only logs or
 * sockets. `written` has a line with the size and the path of each open file.
 */
export function explainMeasuredLoss(pod: Pod, fault: Disruption, container: Container, written: string): string | null {
  if (fault === 'pause' && container.livenessProbe === undefined) return null;
  const loss = explainLoss(pod, fault, [container]);
  if (loss !== null) return loss;
  const data = findData(written);
  if (data === undefined)
    return listSurvivors(pod, container, 'stop').length > 0 ? null : 'has no open file that shows where its data is';
  const [mount] = (container.volumeMounts ?? [])
    .map(({ mountPath }) => mountPath)
    .filter((folder) => `${data}/`.startsWith(folder.replace(/\/?$/, '/')))
    .toSorted((one, other) => other.length - one.length);
  if (mount !== undefined && listSurvivors(pod, container, fault).includes(mount)) return null;
  return `writes ${data}, which does not survive ${survived[fault]}`;
}

/**
 * Matches the paths of files that hold no data of the store, such as devices, logs and pid files. A `.log` file matches
 * only if its name starts with a letter, because write-ahead logs have names such as `000003.log`.
 */
const otherFiles = /^\/(?:dev|proc|sys|run|var\/log|var\/run)\/|\/[a-z][^/]*\.(?:log|out|pid)[.\d]*$| \(deleted\)$/i;

/** Returns the largest open file that may hold data. A file in `/tmp` is chosen only if there is no other candidate. */
function findData(written: string): string | undefined {
  const paths = [...written.matchAll(/^([1-9]\d*) (\/.*)$/gm)]
    .toSorted((one, other) => Number(other[1]) - Number(one[1]))
    .flatMap(([, , path = '']) => (otherFiles.test(path) ? [] : path));
  return paths.find((path) => !path.startsWith('/tmp/')) ?? paths[0];
}

export const lossAdvice =
  'Give it a PersistentVolumeClaim and a controller, or add --allow-data-loss if the store should survive that.';
