/**
 * The startup steps that are specific to services: mapping addresses, running the setup, querying the version and
 * explaining a failed start.
 */
import { HarnessError, UsageError, clauseOf, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { AddressMap, ServiceNode } from '../../protocol/service.ts';
import type { ServiceSystem } from '../../protocol/system.ts';
import type { Address } from '../../runtimes/real/address.ts';
import type { StoreVersion } from '../environment.ts';
import type { Control } from './control.ts';
import { requireTcp } from './service-channel.ts';

/** A busy node may miss the deadline of a single request. */
const versionAttempts = 3;

export const buildAddressMap = (nodes: readonly ServiceNode[], addressOf: (node: NodeId) => Address): AddressMap =>
  Object.fromEntries(
    nodes.map(({ name, client }) => {
      const { host, port } = requireTcp(addressOf(name));
      return [client, { host, port }];
    }),
  );

/**
 * Queries every node, because a cluster may run mixed versions. A failure produces a warning and does not end the run.
 */
export async function queryVersion(
  system: ServiceSystem,
  control: Pick<Control, 'version'>,
  nodes: readonly NodeId[],
  signal: AbortSignal,
): Promise<StoreVersion> {
  if (system.version === undefined) return { version: null, warnings: [] };
  const ask = async (node: NodeId, attempt = 1): Promise<string> =>
    await control.version(node).catch(async (error: unknown) => {
      if (attempt < versionAttempts && !signal.aborted) return await ask(node, attempt + 1);
      throw new HarnessError(`The store's version function failed on ${node}: ${clauseOf(error)}.`);
    });
  const answers = await Promise.allSettled(nodes.map((node) => ask(node)));
  const versions = new Set(answers.map((answer) => (answer.status === 'fulfilled' ? answer.value : 'unknown')));
  const failures = answers.flatMap((answer) => (answer.status === 'rejected' ? [messageOf(answer.reason)] : []));
  return {
    version: failures.length === nodes.length ? null : [...versions].join(', '),
    warnings: failures.slice(0, 1),
  };
}

/** Runs the store's setup function. Wraps any error in a UsageError. */
export async function setUp(control: Control, node: NodeId): Promise<void> {
  try {
    await control.setUp(node);
  } catch (error) {
    throw new UsageError(`The store's setup function failed: ${clauseOf(error)}.`, { cause: error });
  }
}

/**
 * Turns a failed start into a UsageError with advice. A store that never starts is usually defined incorrectly, which
 * is neither a finding nor a failure of the harness.
 */
export function explainStartFailure(error: unknown, address: Address, { name, packages }: ServiceSystem): unknown {
  if (!(error instanceof HarnessError)) return error;
  const missing = /code 127: Error(: .* was not found)/.exec(error.message)?.[1] ?? '';
  if (packages !== undefined && /ENOENT|code 127/.test(error.message))
    return new UsageError(
      `${name} is not installed here${missing}. On Debian, run: apt-get install ${packages.join(' ')}. Or use --env docker to run it in containers.`,
      { cause: error },
    );
  // The store is built in, so the user cannot fix its definition. The log shows the cause.
  if (packages !== undefined) return new UsageError(error.message, { cause: error });
  const place = address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path;
  return new UsageError(
    `${error.message}\nharness expects this node to accept clients at ${place}. Check command, ports and client in the store's definition. A read of a missing key must return null.`,
    { cause: error },
  );
}
