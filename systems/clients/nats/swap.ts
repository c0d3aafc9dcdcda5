import type { KV } from '@nats-io/kv';
import type { Json } from '../../../src/core/json.ts';

/** Compare-and-set, through an update that names the revision of the value that was read. */
export async function swap(values: Pick<KV, 'get' | 'update'>, key: string, from: Json, to: Json): Promise<boolean> {
  const found = await values.get(key);
  if (found === null || found.string() !== JSON.stringify(from)) return false;
  // "wrong last sequence" is not a definite failure. The update reaches every node that considers itself the
  // leader, and the first reply wins, so a deposed leader can reject an update that its successor commits.
  await values.update(key, JSON.stringify(to), found.revision);
  return true;
}
