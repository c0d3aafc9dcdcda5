/** The functions of the watch workload. */
import type { Etcd3, IWatchResponse } from 'etcd3';
import type { ExtendedStoreClient } from '../../../src/store-api/definition.ts';
import type { WatchRequest, WatchResponse } from '../../../src/protocol/watches.ts';

export const watchFunctions = ['putKeys', 'deleteKey', 'readRevision', 'compactAt', 'watchKeys'] as const;

export const watchClient = (
  connection: Etcd3,
): Required<Pick<ExtendedStoreClient, (typeof watchFunctions)[number]>> => ({
  async putKeys(prefix, { names, value }) {
    const success = names.map((name) => ({
      request_put: { key: Buffer.from(`${prefix}/${name}`), value: Buffer.from(String(value)) },
    }));
    return Number((await connection.kv.txn({ success })).header.revision);
  },
  async deleteKey(prefix, name) {
    const { header, deleted } = await connection.delete().key(`${prefix}/${name}`);
    return { revision: Number(header.revision), deleted: deleted !== '0' };
  },
  readRevision: async (prefix) => Number((await connection.get(prefix).exec()).header.revision),
  async compactAt(_prefix, revision) {
    await connection.kv.compact({ revision, physical: true }).catch((error: unknown) => {
      if (!String(error).includes('has been compacted')) throw error;
    });
  },
  watchKeys: (prefix, request) => watchKeys(connection, prefix, request),
});

/** Uses a raw stream, because the `Watcher` of etcd3 skips events when it resumes. */
async function watchKeys(connection: Etcd3, prefix: string, request: WatchRequest): Promise<readonly WatchResponse[]> {
  const stream = await connection.watchClient.watch();
  const responses: WatchResponse[] = [];
  let isCreated = false;
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      // The responses before an error are still evidence.
      const end = (error: Error = new Error('the watch was not created')): void =>
        isCreated ? resolve([...responses]) : reject(error);
      timer = setTimeout(end, request.milliseconds);
      stream.on('error', end).on('end', end);
      stream.on('data', ({ header, created, canceled, cancel_reason, compact_revision, events }: IWatchResponse) => {
        isCreated ||= created && !canceled;
        if (compact_revision !== '0') responses.push({ compacted: Number(compact_revision) });
        if (canceled || compact_revision !== '0') return end(new Error(`the watch was canceled: ${cancel_reason}`));
        if (!created && events.length === 0) return void responses.push({ progress: Number(header.revision) });
        const received = events.map(({ type, kv }) => ({
          revision: Number(kv.mod_revision),
          name: kv.key.toString().slice(prefix.length + 1),
          value: type === 'Delete' ? null : Number(kv.value.toString()),
        }));
        if (received.length > 0) responses.push({ events: received });
        if (received.some(({ revision }) => revision >= request.until)) return end();
        if (request.progress) stream.write({ progress_request: {} });
      });
      // `0` is the character after `/`.
      const key = Buffer.from(`${prefix}/`);
      const range_end = Buffer.from(`${prefix}0`);
      stream.write({ create_request: { key, range_end, start_revision: request.from } });
    });
  } finally {
    clearTimeout(timer);
    // End the stream first. Otherwise, etcd3 takes the cancellation for a failure of the connection.
    stream.end();
    stream.cancel();
  }
}
