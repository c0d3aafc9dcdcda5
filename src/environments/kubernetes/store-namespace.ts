/** The current pods and Services of the store's namespace, and the addresses under which they are known. */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import type { KubernetesTarget } from '../../protocol/origin.ts';
import { type Kubectl, KubectlError, pathOf, slicesPath } from './kubectl.ts';
import { Members, isActive, nameMembers } from './members.ts';
import { type EndpointSlice, type List, type Pod, type Service, addressesOf } from './objects.ts';
import { Watch } from './watch.ts';

export class NoPods extends UsageError {}

/**
 * Returns the pods that the target selects, keyed by their names in `--services`.
 * @throws UsageError if a selected pod cannot be tested.
 */
export async function selectPods(
  kubectl: Kubectl,
  target: KubernetesTarget,
  names?: readonly string[],
): Promise<ReadonlyMap<string, Pod>> {
  const { namespace, selector = '' } = target;
  const { items } = await kubectl
    .get<List<Pod>>(pathOf(namespace, `pods?labelSelector=${encodeURIComponent(selector)}`))
    .catch((error: unknown) => {
      if (!(error instanceof KubectlError) || error.reason !== 'badrequest') throw error;
      throw new UsageError(`Invalid --selector "${selector}". Write it as for kubectl, as in app=db,tier!=backup.`);
    });
  const all = nameMembers(items.filter(isActive));
  if ([...all.values()].every(({ spec }) => spec.nodeName === undefined))
    throw new NoPods(
      `The namespace ${namespace} has no running pod${selector && ` that matches ${selector}`}. Deploy the store${selector && ', or correct --selector'}.`,
    );
  const selected = new Map(
    (names ?? [...all.keys()]).map((name) => {
      const pod = all.get(name);
      if (pod === undefined) throw unknownName('pod', name, [...all.keys()]);
      return [name, pod];
    }),
  );
  for (const [name, { spec }] of selected)
    if (spec.hostNetwork === true)
      throw new UsageError(
        `The pod ${name} uses the network of its machine (hostNetwork), whose rules harness never changes. Deploy it without hostNetwork, or leave it out with --selector.`,
      );
  return selected;
}

export class StoreNamespace {
  readonly name: string;
  readonly members: Members;
  /** The cluster's DNS domain. */
  domain = 'cluster.local';
  readonly #pods: Watch<Pod>;
  readonly #services: Watch<Service>;
  readonly #slices: Watch<EndpointSlice>;
  readonly #listeners = new Set<() => void>();

  private constructor(
    name: string,
    members: Members,
    watches: readonly [Watch<Pod>, Watch<Service>, Watch<EndpointSlice>],
  ) {
    this.name = name;
    this.members = members;
    [this.#pods, this.#services, this.#slices] = watches;
  }

  static async watch(kubectl: Kubectl, name: string, selected: ReadonlyMap<string, Pod>): Promise<StoreNamespace> {
    let namespace: StoreNamespace | null = null;
    const onChange = (): void => (namespace === null ? undefined : namespace.#changed());
    const watches = [
      new Watch<Pod>(kubectl, pathOf(name, 'pods'), onChange),
      new Watch<Service>(kubectl, pathOf(name, 'services'), onChange),
      new Watch<EndpointSlice>(kubectl, slicesPath(name), onChange),
    ] as const;
    await Promise.all(watches.map((one) => one.start())).catch((error: unknown) => {
      for (const one of watches) one.close();
      throw error;
    });
    namespace = new StoreNamespace(name, new Members(selected, watches[0].items), watches);
    namespace.#changed();
    return namespace;
  }

  get services(): readonly Service[] {
    return this.#services.items;
  }

  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** Returns the Services that lead to the pod. */
  servicesOf(pod: Pod | undefined): readonly Service[] {
    const own = addressesOf(pod);
    const names = this.#slices.items
      .filter(({ endpoints }) => endpoints?.some(({ addresses }) => addresses.some((address) => own.includes(address))))
      .map(({ metadata }) => metadata.labels?.['kubernetes.io/service-name']);
    return this.services.filter(({ metadata }) => names.includes(metadata.name));
  }

  /** Returns the host names and IP addresses of a pod, the fully qualified name first. */
  hostsOfPod(pod: Pod): readonly string[] {
    const { hostname = pod.metadata.name, subdomain } = pod.spec;
    const dashed = addressesOf(pod).map(
      (address) => `${address.replaceAll(/[.:]/g, '-')}.${this.name}.pod.${this.domain}`,
    );
    return [
      ...(subdomain === undefined ? [] : this.#qualify(`${hostname}.${subdomain}`)),
      hostname,
      ...dashed,
      ...addressesOf(pod),
    ];
  }

  /** Returns the host names and cluster IP addresses of a Service, the fully qualified name first. */
  hostsOfService({ metadata, spec }: Service): readonly string[] {
    return [...this.#qualify(metadata.name), ...(spec.clusterIPs ?? []).filter((address) => address !== 'None')];
  }

  close(): void {
    for (const one of [this.#pods, this.#services, this.#slices]) one.close();
  }

  #qualify(name: string): readonly string[] {
    return [`.${this.name}.svc.${this.domain}`, `.${this.name}.svc`, `.${this.name}`, ''].map(
      (suffix) => name + suffix,
    );
  }

  #changed(): void {
    this.members.update(this.#pods.items);
    for (const listener of this.#listeners) listener();
  }
}
