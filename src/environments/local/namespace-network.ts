/**
 * A network for local processes. Each node has its own network namespace, and one more namespace holds a bridge that
 * connects the nodes to each other and to the harness. Each namespace is owned by a helper process
 * (namespace-program.ts) and disappears when its processes exit.
 */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { HarnessError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { compiledPath } from '../os/compiled-path.ts';
import { runTool } from '../real/run-tool.ts';
import { NetworkRequests } from '../real/network-requests.ts';
import { formatAddress, freeSubnets, hostRanges } from '../real/subnet.ts';
import { withTimeout } from '../os/timeouts.ts';
import type { NamespaceAnswer, NamespaceRequest } from './namespace-program.ts';

/**
 * A shell command that tests for namespace support. It fails if a required tool is missing or the kernel refuses an
 * operation.
 */
const trial =
  'ip link add name harness0 type veth peer name harness1 && nsenter --version && ' +
  '{ iptables-nft -S || iptables-legacy -S || iptables -S; }';

let cachedReason: string | null | undefined;

/**
 * Explains in whole sentences why network namespaces are unavailable, and what to do. Returns null if they work.
 * `alternative` is the environment that the advice suggests instead. It must support the requested fault.
 */
export function whyNoNamespaces(alternative: 'docker' | 'sim' = 'docker'): string | null {
  if (cachedReason === undefined) cachedReason = checkPrerequisites();
  if (cachedReason === null) return null;
  return `Each node of the store needs its own network namespace. ${cachedReason} use --env ${alternative}.`;
}

/**
 * Returns why network namespaces are unavailable or how to fix that, or null if they work. The text ends in
 * mid-sentence, because `whyNoNamespaces` appends "use --env ...".
 */
function checkPrerequisites(): string | null {
  if (process.platform !== 'linux') return 'Only Linux has namespaces;';
  if (process.getuid?.() !== 0) return 'Run harness as root, or';
  const { status, stderr, error } = spawnSync('unshare', ['--net', 'sh', '-c', trial], { encoding: 'utf8' });
  if (status === 0) return null;
  const why = (error?.message ?? stderr).trim().split('\n').at(-1);
  return `Creating one failed (${why}). Install iproute2, iptables and util-linux, or`;
}

const shapingReasons = new Map<string, string | null>();

/**
 * Explains why the links of a store cannot be delayed or rate-limited with traffic control. Returns null if they can.
 */
export function whyNoShaping(type: 'delay' | 'rate'): string | null {
  const reason = type === 'delay' ? whyNoShaping('rate') : whyNoNamespaces();
  if (reason !== null) return reason;
  if (!shapingReasons.has(type)) {
    const discipline = type === 'delay' ? 'netem' : 'htb';
    const { status } = spawnSync('unshare', ['--net', 'tc', 'qdisc', 'add', 'dev', 'lo', 'root', discipline]);
    const text = `For a store, packets:${type} needs tc and the kernel's ${discipline}. Install iproute2 and run "modprobe sch_${discipline}", or use ${type === 'delay' ? 'packets:rate or --env sim' : 'another fault'}.`;
    shapingReasons.set(type, status === 0 ? null : text);
  }
  return shapingReasons.get(type) ?? null;
}

/** The offset of the first node's address in the subnet. */
const firstNode = 10;

/** The name server of a confined run; see `NAME_SERVER` in `supervisor/native/isolation/isolation.h`. */
const nameServer = '192.0.2.53';

export class NamespaceNetwork {
  readonly nodes: ReadonlyMap<NodeId, Namespace>;
  readonly #bridge: Namespace;
  readonly #gateway: string;

  /** Starts the processes that own the namespaces. With `hasMounts`, each node also gets a mount namespace. */
  constructor(nodes: readonly NodeId[], hasMounts = false) {
    const [subnet] = freeSubnets(hostRanges(), Math.random());
    if (subnet === undefined)
      throw new HarnessError('Could not create a network for the nodes: all private subnets are in use.');
    this.#gateway = formatAddress(subnet.first + 1);
    this.#bridge = new Namespace(this.#gateway);
    this.nodes = new Map(
      nodes.map((node, index) => [node, new Namespace(formatAddress(subnet.first + firstNode + index), hasMounts)]),
    );
  }

  get pids(): readonly number[] {
    return [this.#bridge, ...this.nodes.values()].map(({ pid }) => pid);
  }

  async connect(): Promise<void> {
    const nodes = [...this.nodes.values()];
    await Promise.all([this.#bridge, ...nodes].map((namespace) => namespace.open()));
    const own = `hns${randomBytes(4).toString('hex')}`;
    const bridge = `netns ${this.#bridge.pid}`;
    const commands = [
      `link add name ${own} type veth peer name harness ${bridge}`,
      `addr add ${this.#gateway}/24 dev ${own}`,
      `link set ${own} up`,
      ...nodes.map(({ pid }, index) => `link add name node${index} ${bridge} type veth peer name eth0 netns ${pid}`),
    ];
    await runTool('ip', ['-batch', '-'], `${commands.join('\n')}\n`);
    const ports = ['harness', ...nodes.map((_, index) => `node${index}`)];
    await this.#bridge.ip([
      'link add name bridge type bridge',
      'link set bridge up',
      ...ports.map((port) => `link set ${port} master bridge up`),
    ]);
    await Promise.all(
      nodes.map((node) =>
        node.ip([
          `addr add ${node.address}/24 dev eth0`,
          'link set eth0 up',
          'link set lo up',
          `route add ${nameServer} via ${this.#gateway}`,
        ]),
      ),
    );
  }

  async close(): Promise<void> {
    await Promise.all([this.#bridge, ...this.nodes.values()].map((namespace) => namespace.close()));
  }
}

/** This timeout is generous because a busy machine starts programs slowly. */
const timeoutMs = 15_000;

/** Controls a local network namespace through the process that owns it. */
export class Namespace extends NetworkRequests {
  readonly address: string;
  readonly #process: ReturnType<typeof spawn>;
  readonly #waiting = new Map<number, (answer: NamespaceAnswer) => void>();
  #requests = 0;

  readonly #hasMounts: boolean;

  /** `address` is the node's future IP address. With `hasMounts`, a mount namespace is created as well. */
  constructor(address: string, hasMounts = false) {
    super();
    this.address = address;
    this.#hasMounts = hasMounts;
    this.#process = spawn(hasMounts);
    this.#process.stdin.on('error', () => {});
    createInterface({ input: this.#process.stdout }).on('line', (line) => {
      const answer = JSON.parse(line) as NamespaceAnswer;
      this.#waiting.get(answer.id)?.(answer);
    });
  }

  get pid(): number {
    return this.#process.pid ?? 0;
  }

  /** Resolves when the namespace exists and packets can be dropped in it. */
  async open(): Promise<void> {
    await this.request({ kind: 'open' });
    if (!this.#hasMounts) return;
    // Use a private /dev/shm, so that files that a killed program leaves there, such as libfaketime's, disappear with
    // the namespace.
    const [program = '', ...args] = this.inside(['mount', '-t', 'tmpfs', '-o', 'mode=1777', 'harness', '/dev/shm']);
    await runTool(program, args);
  }

  /** Runs a batch of ip(8) commands in the namespace. */
  async ip(commands: readonly string[]): Promise<void> {
    const [program = '', ...args] = this.inside(['ip', '-batch', '-']);
    await runTool(program, args, `${commands.join('\n')}\n`);
  }

  /** Wraps a command so that it runs in this namespace, keeping its PID. */
  inside(command: readonly string[]): readonly string[] {
    const mounts = this.#hasMounts ? [`--mount=/proc/${this.pid}/ns/mnt`, `--wdns=${process.cwd()}`] : [];
    return ['nsenter', `--net=/proc/${this.pid}/ns/net`, ...mounts, '--', ...command];
  }

  /** Stops the process that owns the namespace. The namespace disappears once the node has exited too. */
  async close(): Promise<void> {
    this.#process.stdin.end();
    if ((await withTimeout(timeoutMs, this.#process)) === null) this.#process.kill('SIGKILL');
  }

  protected async request(request: NamespaceRequest): Promise<unknown> {
    const id = ++this.#requests;
    const answered = new Promise<NamespaceAnswer>((resolve) => this.#waiting.set(id, resolve));
    this.#process.stdin.write(`${JSON.stringify({ id, ...request })}\n`);
    const ended = this.#process.then(
      ({ stderr }) => ({ ok: false, error: `its process has exited: ${stderr}` }) as const,
    );
    const answer = await withTimeout(timeoutMs, Promise.race([answered, ended]));
    this.#waiting.delete(id);
    if (answer?.ok === true) return answer.value;
    const why = answer?.error ?? `no response within ${timeoutMs / 1000} s`;
    throw new HarnessError(`The network namespace of ${this.address} failed (${request.kind}): ${why}`);
  }
}

const program = new URL('./namespace-program.js', import.meta.url);

const spawn = (hasMounts: boolean) =>
  execa('unshare', ['--net', ...(hasMounts ? ['--mount'] : []), process.execPath, compiledPath(program)], {
    stdin: 'pipe',
    buffer: { stdout: false },
    detached: true,
    cleanup: false,
    reject: false,
  });
