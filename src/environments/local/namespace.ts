/** Controls a network namespace of this machine through the program that owns it. */
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { HarnessError } from '../../core/errors.ts';
import { compiledPath } from '../real/compiled-path.ts';
import type { LinkEnd } from '../real/firewalled-links.ts';
import { runTool } from '../real/run-tool.ts';
import type { DialResult } from '../real/tcp-probes.ts';
import { withTimeout } from '../real/timeouts.ts';
import type { NamespaceAnswer, NamespaceRequest } from './namespace-program.ts';

/** Milliseconds. A busy machine starts programs slowly. */
const timeoutMs = 15_000;

export class Namespace implements LinkEnd {
  readonly address: string;
  readonly #process: ReturnType<typeof spawn>;
  readonly #waiting = new Map<number, (answer: NamespaceAnswer) => void>();
  #requests = 0;

  readonly #hasMounts: boolean;

  /** `address`: the one that its node will have. `hasMounts`: whether it also has mounts of its own. */
  constructor(address: string, hasMounts = false) {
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
    await this.#ask({ kind: 'open' });
    if (!this.#hasMounts) return;
    // What a killed program leaves in shared memory, as libfaketime does, vanishes with the namespace.
    const [program = '', ...words] = this.inside(['mount', '-t', 'tmpfs', '-o', 'mode=1777', 'harness', '/dev/shm']);
    await runTool(program, words);
  }

  async cut(sources: readonly string[], ports: readonly number[] | null): Promise<void> {
    await this.#ask({ kind: 'cut', sources, ports });
  }

  async dropped(): Promise<{ readonly [source: string]: number }> {
    return (await this.#ask({ kind: 'dropped' })) as { readonly [source: string]: number };
  }

  async dial(host: string, port: number, within: number): Promise<DialResult> {
    return (await this.#ask({ kind: 'dial', host, port, within })) as DialResult;
  }

  /** Runs commands of ip(8) in the namespace, one per line. */
  async ip(commands: readonly string[]): Promise<void> {
    const [program = '', ...words] = this.inside(['ip', '-batch', '-']);
    await runTool(program, words, `${commands.join('\n')}\n`);
  }

  /** The command that runs the given one in the namespace, as the same process. */
  inside(command: readonly string[]): readonly string[] {
    const mounts = this.#hasMounts ? [`--mount=/proc/${this.pid}/ns/mnt`, `--wdns=${process.cwd()}`] : [];
    return ['nsenter', `--net=/proc/${this.pid}/ns/net`, ...mounts, '--', ...command];
  }

  /** The namespace vanishes when its node has ended, too. */
  async close(): Promise<void> {
    this.#process.stdin.end();
    if ((await withTimeout(timeoutMs, this.#process)) === null) this.#process.kill('SIGKILL');
  }

  async #ask(request: NamespaceRequest): Promise<unknown> {
    const id = ++this.#requests;
    const answered = new Promise<NamespaceAnswer>((resolve) => this.#waiting.set(id, resolve));
    this.#process.stdin.write(`${JSON.stringify({ id, ...request })}\n`);
    const ended = this.#process.then(({ stderr }) => ({ ok: false, error: `it has ended: ${stderr}` }) as const);
    const answer = await withTimeout(timeoutMs, Promise.race([answered, ended]));
    this.#waiting.delete(id);
    if (answer?.ok === true) return answer.value;
    const why = answer?.error ?? `no answer within ${timeoutMs / 1000} s`;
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
