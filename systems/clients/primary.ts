/** Runs the setup and teardown of a client at a node that accepts writes. */
import { setTimeout } from 'node:timers/promises';
import type { StoreAddress, StoreClient } from '../../src/store-api/definition.ts';
import { isRefused } from '../../src/store-api/failures.ts';
import { listAddresses } from '../../src/store-api/reach.ts';

/** Shorter than the time that a setup function has, so that the last error is reported instead of a timeout. */
const retryForMs = 25_000;
const retryIntervalMs = 250;

/** Runs `action` on a connection of its own. */
export async function withClient<C extends StoreClient, T>(
  opening: Promise<C>,
  action: (client: C) => Promise<T>,
): Promise<T> {
  const client = await opening;
  try {
    return await action(client);
  } finally {
    await client.close?.();
  }
}

/** Repeats `action` while it throws `Refused`, because the cluster may still be electing its primary. */
export async function retryRefused(action: () => Promise<unknown>): Promise<void> {
  const deadline = Date.now() + retryForMs;
  for (;;)
    try {
      return void (await action());
    } catch (error) {
      if (!isRefused(error) || Date.now() > deadline) throw error;
      await setTimeout(retryIntervalMs);
    }
}

/** Returns a hook that runs the idempotent `action` on its node. If that node refuses, it tries all the others. */
export const atPrimary =
  <C extends StoreClient>(connect: (address: StoreAddress) => Promise<C>, action: (client: C) => Promise<unknown>) =>
  (client: C, address: StoreAddress): Promise<void> =>
    retryRefused(() =>
      action(client).catch(async (error: unknown) => {
        if (!isRefused(error)) throw error;
        const others = listAddresses(address).filter(({ url }) => url !== address.url);
        await Promise.any(others.map((other) => withClient(connect(other), action))).catch(
          ({ errors }: AggregateError) => {
            throw Object.assign(error, { cause: errors.find((one) => !isRefused(one)) });
          },
        );
      }),
    );
