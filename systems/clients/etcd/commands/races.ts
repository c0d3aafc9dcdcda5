/**
 * The hooks of the workload `races` for etcd. Revisions only grow, so they would differ between two runs of a race. Each
 * reset therefore writes a marker key, and revisions are compared relative to that write.
 */
import type { Etcd3 } from 'etcd3';
import type { Json } from '../../../../src/core/json.ts';
import type { Race } from '../../../../src/core/race.ts';
import type { Random } from '../../../../src/core/random.ts';
import { type Dump, markBuiltIn } from '../../../../src/core/store-commands.ts';
import { raceShapes } from '../../../../src/store-api/commands/races/default-races.ts';
import type { RaceHooks } from '../../../../src/store-api/commands/races/race-hooks.ts';
import type { StoreAddress } from '../../../../src/store-api/definition.ts';
import { withTexts } from '../../reply-texts.ts';
import { defineRaceJudge } from './race-script.ts';
import { type Body, type RacingRequest, classify, encodeBody, hasRevision, senders } from './requests.ts';
import { writeScript } from './shell-script.ts';

interface Client {
  readonly connection: Etcd3;
}

const marker = 'reset';
const allKeys = { key: 'k', range_end: 'l' };

const requests = {
  reset: {
    type: 'kv/txn',
    body: { success: [{ request_delete_range: allKeys }, { request_put: { key: marker, value: '' } }] },
  },
  dump: { type: 'kv/range', body: allKeys },
} as const;

function send(connection: Etcd3, { type, body }: RacingRequest, base = 0): Promise<unknown> {
  const request = encodeBody(body, { bytes: (bytes) => bytes, revision: (offset) => base + offset }) as never;
  return (type === 'kv/range' ? connection.kv.range(request) : senders[type](connection, request)).catch(classify);
}

const readBase = async ({ kv }: Etcd3): Promise<number> =>
  Number((await kv.range({ key: Buffer.from(marker) })).kvs[0]?.mod_revision);

/** Makes the revisions in a reply relative to `base`, and reduces its header to the revision. 0 means none, and stays 0. */
const normalize = (reply: unknown, base: number): Json =>
  JSON.parse(JSON.stringify(withTexts(reply)), (field, value: Json) => {
    if (field === 'header') return (value as { readonly revision?: Json } | null)?.revision;
    return field.endsWith('revision') && value !== '0' ? Number(value) - base : value;
  }) as Json;

export async function reset({ connection }: Client): Promise<void> {
  await send(connection, requests.reset);
}

function drawRace(random: Random): Race<RacingRequest> {
  const key = (): Body => ({ key: `k${random.below(2)}` });
  const keys = (): Body => (random.chance(0.3) ? allKeys : key());
  const value = (): string => `v${random.below(4)}`;
  const put = (): Body => ({ ...key(), value: value(), prev_kv: random.chance(0.5) });
  const part = (): Body =>
    random.pick<Body>([{ request_put: put() }, { request_range: keys() }, { request_delete_range: keys() }]);
  const comparison = (): Body => ({
    ...key(),
    result: random.below(4),
    ...random.pick<Body>([
      { target: 0, version: random.below(3) },
      { target: 2, mod_revision: `<revision+${random.below(4)}>` },
      { target: 3, value: value() },
    ]),
  });
  const few = (draw: () => Body): Json => Array.from({ length: 1 + random.below(2) }, draw);
  const transaction = (): RacingRequest => ({
    type: 'kv/txn',
    body: { compare: few(comparison), success: few(part), failure: few(part) },
  });
  const write = (): RacingRequest => ({ type: 'kv/put', body: put() });
  const read = (): RacingRequest => ({ type: 'kv/range', body: keys() });
  const remove = (): RacingRequest => ({ type: 'kv/deleterange', body: { ...keys(), prev_kv: true } });
  const draw = (): RacingRequest => random.pick([transaction, transaction, write, read, remove])();
  return {
    setup: Array.from({ length: random.below(3) }, write),
    sessions: random.pick(raceShapes).map((length) => Array.from({ length }, draw)),
  };
}

export const races: Partial<RaceHooks<Client, StoreAddress, RacingRequest>> = {
  generator: (random) => () => drawRace(random),
  parts: () => [],
  async run({ connection }, command) {
    // Read the marker first only if the request contains a revision. The read lets a lagging member catch up, which could
    // hide a stale read.
    const base = hasRevision(command.body) ? await readBase(connection) : undefined;
    const reply = await send(connection, command, base);
    return normalize(reply, base ?? (await readBase(connection)));
  },
  async dump({ connection }) {
    const [base, reply] = await Promise.all([readBase(connection), send(connection, requests.dump)]);
    const { kvs } = normalize(reply, base) as { readonly kvs: readonly { readonly key: string }[] };
    return Object.fromEntries(kvs.map(({ key, ...facets }) => [key, facets])) as Dump;
  },
  script: markBuiltIn((failure) => {
    const { nodes, options, starts } = failure;
    const empty = { nodes, options, starts, steps: [], object: undefined, hasCrashed: false };
    return writeScript({ ...empty, rule: 'race' }, defineRaceJudge(failure, requests));
  }),
  // Every request here is linearizable, whatever the options of the other workloads say.
  model: () => 'linearizable',
  usesOneNode: false,
};
