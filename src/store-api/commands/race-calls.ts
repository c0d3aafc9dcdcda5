/** Finds the hooks of the workload `races` in a definition, and calls them on one connection. */
import { messageOf } from '../../core/errors.ts';
import type { Json } from '../../core/json.ts';
import type { RaceCommand, RaceData, RaceOutput, Reply } from '../../core/race.ts';
import { redact, redactValue } from '../../core/secrets.ts';
import { isAborted } from '../failures.ts';
import type { CommandFields, CommandHooks } from './command-fields.ts';
import { InvalidDump, canonicalize, toCanonicalReply, withoutExpiring, withoutLifetimes } from './dumps.ts';
import { drawRacesFrom } from './races/default-races.ts';
import type { RaceHooks } from './races/race-hooks.ts';
import { RaceRunner, type Session } from './races/race-runner.ts';
import { raceUnderFault } from './races/race-under-fault.ts';
import { recordRace } from './races/record-race.ts';

/** Returns the hooks for races, which default to those for `commands`. Returns undefined if there is no hook `reset`. */
export function findRaceHooks<C, Address>(
  hooks: CommandHooks<C, Address>,
  dump: NonNullable<CommandFields<C, Address>['dump']>,
): RaceHooks<C, Address> | undefined {
  const { reset, normalizeReply, races, kindOf, format, simplify, parts } = hooks as Omit<
    typeof hooks,
    'generator' | 'run'
  >;
  if (reset === undefined) return undefined;
  return {
    generator: drawRacesFrom(hooks, (command) => races?.isIdempotent?.(command) === true),
    dump,
    ...(kindOf && { kindOf }),
    ...(format && { format }),
    ...(simplify && { simplify }),
    ...(parts && { parts }),
    run: (client, command, address) => hooks.run(client, command, address),
    ...(normalizeReply && { normalizeReply }),
    ...races,
    reset,
  };
}

export interface RaceConnection<C, Address> {
  readonly address: Address;
  readonly node: string;
  /** The consistency models that the run is checked against, such as `linearizable`. */
  readonly claims: readonly string[];
  /** Opens another connection to one of the cluster's nodes. */
  readonly open: (node: string) => Promise<Session<C, Address>>;
  readonly close: (client: C) => Promise<unknown>;
  /** Throws if a result is an unsuccessful HTTP response. */
  readonly checkResult: (result: unknown) => void;
  /** Whether an error is the store's rejection of a command, and not a redirect or a lost connection. */
  readonly isRejection: (error: unknown) => boolean;
  readonly isRedirect: (error: unknown) => boolean;
}

/** What a client sends to a node for a race. `servers` are the nodes that serve clients. */
export type RaceRequest = RaceCommand & { readonly servers: readonly string[] };

interface RaceStore<C, Address> {
  readonly hooks: RaceHooks<C, Address>;
  readonly isService: boolean;
  readonly mayDiffer: object;
  readonly isInternalError: (error: unknown) => boolean;
}

/** The history keeps this many characters of an error. */
const maxErrorLength = 300;

/** Objects with a TTL of at most this many seconds are not compared, because they may expire during a fault. */
const maxFaultSeconds = 600;

const quote = (error: unknown): string => redact(messageOf(error)).slice(0, maxErrorLength);

export async function callRace<C, Address>(
  { hooks, isService, mayDiffer, isInternalError }: RaceStore<C, Address>,
  connection: RaceConnection<C, Address>,
  { servers, ...command }: RaceRequest,
): Promise<RaceOutput> {
  const { node, claims, address, checkResult, isRejection, isRedirect, close } = connection;
  const isLinearizable = claims.includes('linearizable') || claims.includes('strict-serializable');
  const usesOneNode = hooks.usesOneNode ?? !(isService || isLinearizable);
  const nodes = [node, ...(usesOneNode ? [] : servers.filter((other) => other !== node))];
  async function open(name: string): Promise<Session<C, Address>> {
    const session = await connection.open(name);
    await hooks.prepare?.(session.client, session.address).catch(async (error: unknown) => {
      await close(session.client);
      throw error;
    });
    return session;
  }
  async function toReply(running: Promise<unknown>, sent: Json): Promise<Reply | null> {
    try {
      const reply = await running;
      checkResult(reply);
      return {
        value: toCanonicalReply(
          hooks.normalizeReply === undefined ? reply : hooks.normalizeReply(reply as never, sent),
        ),
      };
    } catch (error) {
      if (isRedirect(error)) return null;
      if (!isRejection(error) || isInternalError(error)) throw error;
      return { refused: quote(error), ...(isAborted(error) && { isAborted: true }) };
    }
  }
  const expiringWithin = command.stage === 'orders' || command.stage === 'fault' ? maxFaultSeconds : 0;
  const toData = (dump: Json | object): RaceData =>
    withoutLifetimes(redactValue(withoutExpiring(canonicalize(dump, mayDiffer), expiringWithin), redact));
  const checked = { ...hooks, reset: async (client: C, own: Address) => checkResult(await hooks.reset(client, own)) };
  const isDefinite = (error: unknown): boolean => (isRejection(error) || isRedirect(error)) && !isInternalError(error);
  await using runner = new RaceRunner(
    { hooks: checked, nodes, open, close, toReply, toData, isDefinite, isInternalError, quote },
    command,
  );
  try {
    const model = hooks.model?.(address) ?? (isLinearizable ? 'linearizable' : 'serializable');
    const { race, stage, fault } = command;
    // With a single session there is no concurrency, so the result must be serializable at any isolation level.
    if (fault !== undefined)
      return {
        result: 'accepted',
        record: await raceUnderFault(runner, race, race.sessions.length > 1 ? model : 'serializable', fault),
      };
    const record = await recordRace(runner, command, model);
    const more = stage === 'orders' && { setupReplies: runner.setupReplies, survivesFailovers: isLinearizable };
    return { result: 'accepted', record: { ...record, ...more } };
  } catch (error) {
    if (error instanceof InvalidDump) throw new Error(`dump ${error.message}`, { cause: error });
    // Once the store has been reset, its data has changed. Rethrow a refusal or a redirect as a plain error, because the
    // caller would take either to mean that the call had no effect.
    throw runner.hasStarted && isDefinite(error) ? new Error(messageOf(error), { cause: error }) : error;
  }
}
