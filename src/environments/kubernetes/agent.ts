/** Sends commands to the fault agent of one machine. agent.sh describes them. */
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { HarnessError } from '../../core/errors.ts';
import { withTimeout } from '../os/timeouts.ts';
import type { Kubectl } from './kubectl.ts';
import { type ProgramConnection, RemoteProgram, programVariable } from './remote-program.ts';

type Command =
  | readonly ['addresses' | 'resolver' | 'api' | 'firewall']
  | readonly ['unblock' | 'counters' | 'sockets', podUid: string]
  | readonly ['block', podUid: string, rulesInBase64: string]
  | readonly ['listener', podUid: string, port: number]
  | readonly ['probe', podUid: string, address: string, port: number]
  | readonly ['freeze' | 'frozen' | 'thaw' | 'kill' | 'processes' | 'written', containerId: string];

interface Answer {
  readonly status: number;
  readonly output: string;
}

/** Why partitions cannot work on a machine, as a clause, and what to do about it. */
export interface FirewallProblem {
  readonly cause: string;
  readonly advice: string;
}

const timeoutMs = 20_000;
const noProcess = 3;

/** Returns the agent's script. It is not compiled, so it stays in `src/`. */
export function readAgentScript(): string {
  const path = fileURLToPath(new URL('./agent.sh', import.meta.url));
  return readFileSync(path.replace(/[\\/]dist([\\/]src[\\/]environments[\\/]kubernetes[\\/][^\\/]+)$/, '$1'), 'utf8');
}

/** Returns the command that runs the script in an agent's pod. */
export const agentCommand = (mode: 'watch' | 'serve'): readonly string[] => [
  'bash',
  '-c',
  `eval "$${programVariable}"`,
  'agent.sh',
  mode,
];

class Commands implements ProgramConnection {
  readonly #to: Writable;
  readonly #pending = new Map<string, (answer: Answer) => void>();
  #lastId = 0;

  constructor(from: Readable, to: Writable) {
    this.#to = to;
    createInterface(from).on('line', (line) => {
      const [id = '', status, output = ''] = line.split(' ');
      this.#pending.get(id)?.({ status: Number(status), output: Buffer.from(output, 'base64').toString() });
      this.#pending.delete(id);
    });
  }

  send(command: Command): Promise<Answer> {
    const id = String(++this.#lastId);
    this.#to.write(`${id} ${command.join(' ')}\n`);
    return new Promise((resolve) => this.#pending.set(id, resolve));
  }

  heartbeat(): void {
    this.#to.write('\n');
  }

  fail({ message }: Error): void {
    for (const resolve of this.#pending.values()) resolve({ status: 1, output: message });
  }
}

export class Agent {
  readonly program: RemoteProgram<Commands>;
  readonly #machine: string;

  constructor(kubectl: Pick<Kubectl, 'stream'>, namespace: string, pod: string, machine: string) {
    this.#machine = machine;
    this.program = new RemoteProgram({
      kubectl,
      namespace,
      pod,
      command: agentCommand('serve'),
      title: `the agent on ${machine}`,
      open: (from, to) => new Commands(from, to),
    });
  }

  /** Runs a command and returns its output, or null if the pod or container that the command targets has no process. */
  async call(...command: Command): Promise<string | null> {
    const answer = await withTimeout(timeoutMs, (await this.program.connected(timeoutMs)).send(command));
    if (answer?.status === 0) return answer.output;
    if (answer?.status === noProcess) return null;
    const why = answer?.output.replaceAll(/\s+/g, ' ') ?? `no answer within ${timeoutMs / 1000} s`;
    throw new HarnessError(`the command ${command[0]} failed on the machine ${this.#machine}: ${why}`);
  }

  /** Returns null if the agent can install the rules of a partition. */
  async checkFirewall(): Promise<FirewallProblem | null> {
    const [missing, ...words] = (await this.call('firewall'))?.split(/\s+/) ?? [];
    if (!missing) return null;
    const machine = `the machine ${this.#machine}`;
    const error = words.join(' ');
    if (missing === 'xt_time')
      return {
        cause: `the kernel of ${machine} lacks the module xt_time, which makes the rules expire (${error})`,
        advice: 'Use machines that have xt_time, and nft_compat if they use nftables, or use kill, stop or pause.',
      };
    const cause =
      missing === 'iptables-legacy'
        ? `the kernel of ${machine} lacks nftables, and the agent's image lacks iptables-legacy`
        : `the agent's image has no iptables that works on ${machine}`;
    return {
      cause: `${cause} (${error})`,
      advice: `Add --agent-image IMAGE with an image that has ${missing === 'iptables' ? 'iptables for that kernel' : missing}, or use kill, stop or pause.`,
    };
  }
}
