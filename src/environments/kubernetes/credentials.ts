/** Reads a pod's environment variables, and the logins and certificates in the Secrets that the pod uses. */
import { posix } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { addSecrets, isSecretName } from '../../core/secrets.ts';
import type { KubernetesTarget } from '../../protocol/origin.ts';
import type { Login } from '../../protocol/store-node.ts';
import { type Kubectl, pathOf } from './kubectl.ts';
import type { Container, DataResource, Pod, Volume } from './objects.ts';

type Data = { readonly [key: string]: string };

export interface PodSettings {
  /** The variables of all containers. A variable `X_FILE` that names a mounted file also sets `X`. */
  readonly environment: Data;
  readonly command: readonly string[];
  readonly logins: readonly Login[];
  /** The values that are in PEM format. */
  readonly pems: readonly string[];
}

/** Returns the data of a Secret or ConfigMap, or null if it does not exist. */
export type ReadData = (kind: 'secrets' | 'configmaps', name: string) => Promise<Data | null>;

export function createReader(kubectl: Kubectl, namespace: string): ReadData {
  const known = new Map<string, Promise<Data | null>>();
  return (kind, name) => {
    const decode = (value: string): string => (kind === 'secrets' ? Buffer.from(value, 'base64').toString() : value);
    const path = pathOf(namespace, `${kind}/${encodeURIComponent(name)}`);
    const read = async (): Promise<Data | null> => {
      const found = await kubectl.find<DataResource>(path);
      return found && Object.fromEntries(Object.entries(found.data ?? {}).map(([key, value]) => [key, decode(value)]));
    };
    const data = known.get(path) ?? read();
    known.set(path, data);
    return data;
  };
}

/**
 * Reads a pod's variables, command, logins and certificates. If the target names a Secret (`--secret`), the logins come
 * only from that Secret, and the variables and the command are left empty.
 * @throws UsageError if that Secret does not exist.
 */
export async function readSettings(
  pod: Pod,
  { secret, namespace }: KubernetesTarget,
  read: ReadData,
): Promise<PodSettings> {
  const used = { secrets: new Set<Data>(), configmaps: new Set<Data>() };
  const use = async (kind: keyof typeof used, name: string | undefined): Promise<Data> => {
    const data = (name === undefined ? null : await read(kind, name)) ?? {};
    used[kind].add(data);
    return data;
  };
  const named = secret === undefined ? undefined : await read('secrets', secret);
  if (named === null) throw new UsageError(`The namespace ${namespace} has no Secret ${secret}. Correct --secret.`);
  const { containers, initContainers = [], volumes = [] } = pod.spec;
  const all = await Promise.all([...containers, ...initContainers].map((one) => readVariables(one, volumes, use)));
  const environment: Data = Object.fromEntries(all.toReversed().flatMap((variables) => [...variables]));
  const command = containers
    .flatMap(({ command: start = [], args = [] }) => [...start, ...args])
    .map((word) => expand(word, (name) => environment[name]));
  const logins = [...used.secrets].flatMap(listLogins);
  const pems = [named ?? {}, ...used.secrets, ...used.configmaps].flatMap((data) => Object.values(data).filter(isPem));
  const own = named && listLogins(named);
  addSecrets([...logins, ...(own ?? [])].map(({ password }) => password));
  return own === undefined
    ? { environment, command, logins, pems }
    : { environment: {}, command: [], logins: own, pems };
}

const isPem = (text: string): boolean => text.includes('-----BEGIN ');

const expand = (text: string, find: (name: string) => string | undefined): string =>
  text.replaceAll(/\$\$|\$\(([\w.-]+)\)/g, (match, name?: string) =>
    name === undefined ? '$' : (find(name) ?? match),
  );

/** Returns one login for each password in a Secret. Each gets the Secret's user name and database, if it has them. */
function listLogins(data: Data): readonly Login[] {
  const entries = Object.entries(data).filter(([, value]) => !isPem(value));
  const find = (pattern: RegExp): string | undefined => entries.find(([key]) => pattern.test(key))?.[1].trim();
  const user = find(/user(?:-?name)?$/i);
  const database = find(/^(?:database|dbname)$/i);
  return entries
    .filter(([key, value]) => (isSecretName(key) || /^auth$/i.test(key)) && !value.trim().includes('\n'))
    .map(([, password]) => ({ password: password.trim(), ...(user && { user }), ...(database && { database }) }));
}

type Use = (kind: 'secrets' | 'configmaps', name: string | undefined) => Promise<Data>;

async function readVariables(
  container: Container,
  volumes: readonly Volume[],
  use: Use,
): Promise<ReadonlyMap<string, string>> {
  const variables = new Map<string, string>();
  for (const { prefix = '', secretRef, configMapRef } of container.envFrom ?? []) {
    const data = { ...(await use('secrets', secretRef?.name)), ...(await use('configmaps', configMapRef?.name)) };
    for (const [name, value] of Object.entries(data)) variables.set(prefix + name, value);
  }
  for (const { name, value = '', valueFrom } of container.env ?? []) {
    const reference = valueFrom?.secretKeyRef ?? valueFrom?.configMapKeyRef;
    const data = await use(valueFrom?.secretKeyRef === undefined ? 'configmaps' : 'secrets', reference?.name);
    const resolved =
      valueFrom === undefined ? expand(value, (other) => variables.get(other)) : data[reference?.key ?? ''];
    if (resolved !== undefined) variables.set(name, resolved);
  }
  const files = await readFiles(container, volumes, use);
  for (const [name, path] of variables) {
    const content = name.endsWith('_FILE') ? files.get(posix.normalize(path)) : undefined;
    const plain = name.slice(0, -'_FILE'.length);
    if (content !== undefined && !isPem(content) && !variables.has(plain)) variables.set(plain, content.trim());
  }
  return variables;
}

/** Returns the contents of the mounted Secrets and ConfigMaps, by path. */
async function readFiles(
  { volumeMounts = [] }: Container,
  volumes: readonly Volume[],
  use: Use,
): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  for (const { name, mountPath, subPath = '' } of volumeMounts) {
    const { secret, configMap, projected } = volumes.find((volume) => volume.name === name) ?? {};
    // This volume holds the CA of the API server, which should not vouch for the store.
    if (name.startsWith('kube-api-access-')) continue;
    for (const source of projected?.sources ?? [
      { configMap, secret: secret && { ...secret, name: secret.secretName } },
    ]) {
      const { name: resource, items } = source.secret ?? source.configMap ?? {};
      const data = await use(source.secret === undefined ? 'configmaps' : 'secrets', resource);
      for (const { key, path } of items ?? Object.keys(data).map((one) => ({ key: one, path: one })))
        if (data[key] !== undefined) files.set(posix.join(mountPath, posix.relative(subPath, path)), data[key]);
    }
  }
  return files;
}
