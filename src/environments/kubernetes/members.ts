/** Gives each pod of a store a stable member name, which passes to the new pod when Kubernetes replaces it. */
import { groupBy } from '../../core/group-by.ts';
import { type Pod, controllerOf, hasEnded } from './objects.ts';

const claimsOf = ({ spec }: Pod): readonly string[] =>
  spec.volumes?.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []) ?? [];

/**
 * Returns the prefix that a pod's generated name shares with its replacements, such as `web-` for `web-5d4f8-x7k2p`.
 * Returns undefined if the name is stable, as in a StatefulSet.
 */
function prefixOf(pod: Pod): string | undefined {
  const { generateName, labels } = pod.metadata;
  if (controllerOf(pod)?.kind === 'StatefulSet') return undefined;
  return generateName?.replace(`${labels?.['pod-template-hash'] ?? ' '}-`, '');
}

/**
 * The tests for whether the pod `next` replaces the pod `old`, most reliable first: the same name, the same volume
 * claims, or the same name prefix and controller.
 */
const succeeds: readonly ((next: Pod, old: Pod) => boolean)[] = [
  (next, old) => next.metadata.name === old.metadata.name,
  (next, old) =>
    claimsOf(old).length > 0 && claimsOf(next).join() === claimsOf(old).join() && prefixOf(old) !== undefined,
  (next, old) =>
    prefixOf(old) !== undefined &&
    prefixOf(next) === prefixOf(old) &&
    controllerOf(next)?.uid === controllerOf(old)?.uid,
];

export const isActive = (pod: Pod): boolean => !hasEnded(pod) && pod.metadata.deletionTimestamp === undefined;

/**
 * Returns the pods by member name. A pod with a stable name keeps it. Pods with generated names are numbered, as in
 * `web-1`, so that the names on a command line stay valid after a pod is replaced.
 */
export function nameMembers(pods: readonly Pod[]): ReadonlyMap<string, Pod> {
  const sorted = pods.toSorted((one, other) =>
    one.metadata.name.localeCompare(other.metadata.name, 'en', { numeric: true }),
  );
  const siblings = groupBy(sorted, prefixOf);
  return new Map(
    sorted.map((pod) => {
      const prefix = prefixOf(pod);
      return [
        prefix === undefined ? pod.metadata.name : `${prefix}${(siblings.get(prefix)?.indexOf(pod) ?? 0) + 1}`,
        pod,
      ];
    }),
  );
}

export class Members {
  /** The last pod of each member, even if it is gone. */
  readonly #last: Map<string, Pod>;
  /** The pods that cannot be replacements, because they are members or existed from the start. */
  readonly #known: Set<string>;
  #present: ReadonlySet<string>;

  /** `members` has the pod of each member, by name. `all` lists every pod in the namespace. */
  constructor(members: ReadonlyMap<string, Pod>, all: readonly Pod[]) {
    this.#last = new Map(members);
    this.#known = new Set([...all, ...members.values()].map(({ metadata }) => metadata.uid));
    this.#present = new Set(this.#known);
  }

  get names(): readonly string[] {
    return [...this.#last.keys()];
  }

  /** Returns undefined while the member has no pod. */
  podOf(name: string): Pod | undefined {
    const pod = this.#last.get(name);
    return pod !== undefined && this.#present.has(pod.metadata.uid) && !hasEnded(pod) ? pod : undefined;
  }

  lastPodOf(name: string): Pod {
    return this.#last.get(name) as Pod;
  }

  /** Must be called with all pods of the namespace whenever one has changed. */
  update(all: readonly Pod[]): void {
    const byUid = new Map(all.map((pod) => [pod.metadata.uid, pod]));
    this.#present = new Set(byUid.keys());
    for (const [name, pod] of this.#last) this.#last.set(name, byUid.get(pod.metadata.uid) ?? pod);
    for (const test of succeeds)
      for (const [name, old] of this.#last) {
        if (this.podOf(name) !== undefined) continue;
        const next = all.find((pod) => !this.#known.has(pod.metadata.uid) && isActive(pod) && test(pod, old));
        if (next === undefined) continue;
        this.#known.add(next.metadata.uid);
        this.#last.set(name, next);
      }
  }
}
