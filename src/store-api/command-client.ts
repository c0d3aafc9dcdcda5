/**
 * The client state machine for the workload `commands`. It remembers the last quiet point, so that a report can show
 * what has changed, although the history has only digests.
 */
import { UsageError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import { isRaceCommand } from '../core/race.ts';
import type { Now } from '../core/time.ts';
import { Attempts } from '../protocol/attempts.ts';
import type { Call, ClientContext, ClientEffects, ClientInput, ClientMachine } from '../protocol/client.ts';
import {
  type DumpRequest,
  describeCommands,
  isFileCommand,
  keepsDump,
  readDump,
  runCommand,
} from '../core/store-commands.ts';
import type { Outcome } from '../protocol/outcomes.ts';
import type { CommandReply } from './commands/command-calls.ts';
import { type AgreedDump, QuietPointCall } from './commands/quiet-point.ts';
import type { RaceRequest } from './commands/race-calls.ts';
import type { StoreDefinition } from './definition.ts';
import { RoutingClient } from './routing-client.ts';

/** The probability that a command goes to a random node first, and not to the node that took the previous one. */
const moveProbability = 0.05;

/** Passes the calls of all other workloads to a `RoutingClient` unchanged. */
export class CommandClient implements ClientMachine {
  readonly #context: ClientContext;
  readonly #servers: readonly NodeId[];
  readonly #attempts = new Attempts();
  readonly #routing: RoutingClient;
  #call: Call | undefined;
  #quietPoint: QuietPointCall | undefined;
  #expected: AgreedDump | undefined;
  #lastServer: NodeId | undefined;

  constructor(context: ClientContext, servers: readonly NodeId[], idempotent: StoreDefinition['idempotent']) {
    this.#context = context;
    this.#servers = servers;
    this.#routing = new RoutingClient(context, servers, idempotent, this.#attempts);
  }

  step(now: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') this.#start(now, input.call);
    if (this.#quietPoint !== undefined) return this.#quietPoint.step(now.monotonic, input, effects);
    const f = this.#call?.f;
    if (f !== runCommand && f !== describeCommands) return this.#routing.step(now, input, effects);
    const complete: ClientEffects['complete'] = (outcome, node) => {
      if (f === runCommand && mayHaveChanged(outcome)) this.#expected = undefined;
      this.#lastServer = outcome.type === 'ok' ? node : undefined;
      const record = f === describeCommands ? summarize : withoutInspection;
      effects.complete(outcome.type === 'ok' ? record(outcome.value) : outcome, node);
    };
    this.#routing.step(now, this.#withServers(input), { ...effects, complete });
  }

  /** Adds the list of client-facing nodes to the request for a race, so that its sessions can connect to several nodes. */
  #withServers(input: ClientInput): ClientInput {
    if (input.kind !== 'invoke' || !isRaceCommand(input.call.value)) return input;
    const value: RaceRequest = { ...input.call.value, servers: this.#servers };
    return { ...input, call: { ...input.call, value } };
  }

  #start(now: Now, call: Call): void {
    const { random, clockLead, showDifference } = this.#context;
    if (this.#quietPoint !== undefined) this.#expected = this.#quietPoint.agreed;
    this.#call = call;
    this.#quietPoint = undefined;
    // The commands of a user's file stay on one node, because they may depend on the state of their connection.
    if (call.f === runCommand || call.f === describeCommands)
      this.#routing.home =
        this.#lastServer === undefined || (!isFileCommand(call.value) && random.chance(moveProbability))
          ? random.pick(this.#servers)
          : this.#lastServer;
    if (call.f !== readDump) return;
    this.#attempts.beginOperation();
    const options = {
      nodes: this.#servers,
      attempts: this.#attempts,
      expected: this.#expected,
      clockLead,
      showDifference,
    };
    this.#quietPoint = new QuietPointCall({ ...options, request: call.value as DumpRequest }, now.monotonic);
  }
}

function mayHaveChanged(outcome: Outcome): boolean {
  if (outcome.type !== 'ok') return outcome.type === 'info';
  return !keepsDump((outcome.value as CommandReply).result);
}

/**
 * Converts a reply to an outcome, and keeps the result of the hook `inspect` out of the history.
 * @throws UsageError if the store no longer accepts the client's login after the command.
 */
function withoutInspection(reply: Json): Outcome {
  const { result, inspected, lockout } = reply as CommandReply;
  if (lockout !== undefined) throw new UsageError(lockout);
  return { type: 'ok', value: result, ...(inspected !== undefined && { unrecorded: inspected }) };
}

/** Keeps a description out of the history, because it can be large, and only the generator needs it. */
function summarize(description: Json): Outcome {
  const omitted = (description as { readonly omitted?: Json } | null)?.omitted;
  return { type: 'ok', value: { omitted: Array.isArray(omitted) ? omitted : [] }, unrecorded: description };
}
