/** Talks to the API server through kubectl, which supports every kind of login. Each call takes about 0.1 s. */
import type { Readable, Writable } from 'node:stream';
import { execa } from 'execa';
import { UsageError } from '../../core/errors.ts';

/** A failed call of kubectl. `reason` is the reason code from the API server, in lowercase, such as `notfound`. */
export class KubectlError extends UsageError {
  readonly reason: string | undefined;

  constructor(stderr: string) {
    // Use only the last error line, because the earlier lines are retries and warnings.
    const lines = stderr.trim().split('\n');
    const text = lines.findLast((line) => /^error/i.test(line)) ?? lines.at(-1) ?? '';
    super(`kubectl failed: ${text.replace(/^error: /i, '') || 'the API server did not answer in time'}`);
    this.reason = /from server \((\w+)\)/i.exec(text)?.[1]?.toLowerCase();
  }
}

/** A kubectl process that runs until it is stopped. */
export interface KubectlStream {
  readonly input: Writable;
  readonly output: Readable;
  /** Resolves when the process has exited, to an error that describes why. */
  readonly ended: Promise<KubectlError>;
  stop(): void;
}

/** The timeout of a kubectl call. It is long because kubectl may wait for the user to log in with a browser. */
const timeoutMs = 90_000;

/** Turns off the user's kuberc, whose defaults, such as `delete --interactive`, would change what a call does. */
const withoutKuberc = { KUBERC: 'off' };

async function runKubectl(args: readonly string[], env: { readonly KUBERC?: string }, input?: object): Promise<string> {
  const { failed, code, stdout, stderr } = await execa('kubectl', args, {
    reject: false,
    timeout: timeoutMs,
    env,
    ...(input === undefined ? { stdin: 'inherit' } : { input: JSON.stringify(input) }),
  });
  if (code === 'ENOENT') throw new UsageError('--env kubernetes needs kubectl. Install it, and put it on the PATH.');
  if (failed) throw new KubectlError(stderr);
  return stdout;
}

function startKubectl(args: readonly string[], detached: boolean): KubectlStream {
  const child = execa('kubectl', args, { reject: false, buffer: { stdout: false }, detached, env: withoutKuberc });
  child.stdin.on('error', () => {});
  return {
    input: child.stdin,
    output: child.stdout,
    ended: child.then(({ stderr }) => new KubectlError(stderr)),
    stop: () => void child.kill('SIGKILL'),
  };
}

/** A cluster in a kubeconfig. */
interface ClusterEntry {
  readonly server: string;
  readonly 'tls-server-name'?: string;
}

/** Every call names the server, so that all calls reach the same cluster even if the kubeconfig changes meanwhile. */
export class Kubectl {
  readonly #flags: readonly string[];
  readonly #origin: string;
  /** The path in the server's URL. A proxy such as Rancher selects the cluster by it. */
  readonly #prefix: string;

  private constructor(context: string, { server, 'tls-server-name': name = '' }: ClusterEntry) {
    // Pass the kubeconfig's TLS server name explicitly, because kubectl ignores it when `--server` is given.
    this.#flags = [`--context=${context}`, `--tls-server-name=${name}`];
    const [, origin = '', prefix = ''] = /^((?:\w+:\/\/)?[^/]*)(.*?)\/*$/.exec(server) ?? [];
    this.#origin = origin;
    this.#prefix = prefix;
  }

  /** @throws UsageError if the context does not exist, or its login fails. */
  static async connect(context: string): Promise<Kubectl> {
    // The user's kuberc may forbid credential plugins, so the first call, which logs in, runs with the kuberc on.
    // `api-versions` has no options, so the kuberc's defaults cannot change what it does.
    await runKubectl([`--context=${context}`, 'api-versions'], {});
    const view = ['config', 'view', '--minify', '--output=jsonpath={.clusters[0].cluster}'];
    const cluster = await runKubectl([`--context=${context}`, ...view], withoutKuberc);
    return new Kubectl(context, JSON.parse(cluster) as ClusterEntry);
  }

  /** Returns the standard output. `input` is sent as JSON. */
  async run(args: readonly string[], input?: object): Promise<string> {
    return await runKubectl(this.#withServer(args), withoutKuberc, input);
  }

  async get<T>(path: string): Promise<T> {
    return JSON.parse(await runKubectl(this.#rawGet(path), withoutKuberc)) as T;
  }

  /** Like `get`, but returns null for an object that does not exist. */
  async find<T>(path: string): Promise<T | null> {
    return await this.get<T>(path).catch((error: unknown) => {
      if (error instanceof KubectlError && error.reason === 'notfound') return null;
      throw error;
    });
  }

  async create(items: readonly object[], ...flags: readonly string[]): Promise<string> {
    return await this.run(['create', '--validate=false', '--filename=-', ...flags], {
      apiVersion: 'v1',
      kind: 'List',
      items,
    });
  }

  /**
   * Starts a long-running kubectl command. With `survivesInterrupt`, Ctrl-C does not reach the process, so the command
   * must be one that exits when its standard input closes.
   */
  stream(
    args: readonly string[],
    { survivesInterrupt = false }: { readonly survivesInterrupt?: boolean } = {},
  ): KubectlStream {
    return startKubectl(this.#withServer(args), survivesInterrupt);
  }

  /** Like `get`, but streams the response. The request ends after at most `maxSeconds`. */
  follow(path: string, maxSeconds: number): KubectlStream {
    return startKubectl([...this.#rawGet(path), `--request-timeout=${maxSeconds}s`], false);
  }

  #withServer(args: readonly string[]): readonly string[] {
    return [...this.#flags, `--server=${this.#origin}${this.#prefix}`, ...args];
  }

  /**
   * Returns the arguments of a raw GET request. If the server's URL has a path, `--raw` drops that path up to kubectl
   * 1.33 and keeps it from 1.34 on. To work with both, `--server` gets only the origin, and `--raw` gets the full path.
   */
  #rawGet(path: string): readonly string[] {
    return [...this.#flags, `--server=${this.#origin}`, 'get', `--raw=${this.#prefix}${path}`];
  }
}

/** Returns the path of a core resource, such as `pods` or `secrets/login`. */
export const pathOf = (namespace: string, resource: string): string => `/api/v1/namespaces/${namespace}/${resource}`;

export const slicesPath = (namespace: string): string =>
  `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`;
