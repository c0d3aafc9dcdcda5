/**
 * Injects and heals faults through the fault script. Each injected fault is registered with a supervisor, which heals
 * it if the harness dies.
 */
import { HarnessError } from '../../core/errors.ts';
import { Supervisor } from '../real/supervisor.ts';
import type { CallResult, FaultScript, ScriptedKind } from './fault-script.ts';
import type { SupervisorMessage } from './supervisor-program.ts';

export class ScriptedFaults {
  readonly #script: FaultScript;
  readonly #supervisor: Supervisor = new Supervisor(new URL('./supervisor-program.js', import.meta.url));

  constructor(script: FaultScript) {
    this.#script = script;
  }

  /**
   * Resolves to the script's output, which is the evidence of the fault. Rejects if the script fails or prints nothing.
   * For a partition, `peers` lists all nodes to cut off and replaces the list of any earlier call.
   */
  async begin(kind: ScriptedKind, node: string, peers: readonly string[]): Promise<string> {
    const args = ['begin', kind, node, ...peers];
    // Register before the call, because the harness may die after the script has injected the fault.
    this.#register(kind, node, null);
    const called = await this.#script.call(args, (pid) => this.#register(kind, node, pid));
    const output = this.#requireSuccess(args, called);
    if (output !== '') return output;
    throw new HarnessError(
      `"${this.#script.name} ${args.join(' ')}" printed nothing. It must print evidence that the fault took effect.`,
    );
  }

  /** Resolves to the output of the script, which may be empty. Rejects if the script fails. */
  async end(kind: ScriptedKind, node: string): Promise<string> {
    const args = ['end', kind, node];
    const output = this.#requireSuccess(args, await this.#script.call(args));
    const name = faultKey(kind, node);
    this.#supervisor.forget(name, { kind: 'ended', name });
    return output;
  }

  /** Stops the supervisor, which first retries any fault that could not be healed. */
  async close(): Promise<void> {
    await this.#supervisor.close();
  }

  #register(kind: ScriptedKind, node: string, pid: number | null): void {
    const name = faultKey(kind, node);
    const message: SupervisorMessage = {
      kind: 'begun',
      name,
      script: this.#script.path,
      args: ['end', kind, node],
      pid,
    };
    this.#supervisor.register(name, message);
  }

  #requireSuccess(args: readonly string[], { ok, output, how }: CallResult): string {
    if (ok) return output;
    throw new HarnessError(`"${this.#script.name} ${args.join(' ')}" ${how}`);
  }
}

const faultKey = (kind: ScriptedKind, node: string): string => `${kind} ${node}`;
