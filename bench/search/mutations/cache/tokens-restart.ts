import type { Mutation } from '../mutation.ts';
import type { CacheTypes } from '../../../../systems/cache/messages.ts';
import { read, write } from '../../../../systems/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/testing/cluster.ts';

export const mutation: Mutation<TestCluster<CacheTypes>> = {
  summary: 'A restarted cache server grants its old tokens again, which validates a late set from a voided lease.',
  source: 'https://docslib.org/doc/10547744/scaling-memcache-at-facebook',
  edits: [
    {
      file: 'systems/cache/cache-server.ts',
      from: 'const { self, life } = this.#context;',
      to: 'const [{ self }, life] = [this.#context, 1];',
    },
  ],
  script(cluster) {
    cluster.call('n1', write(1));
    cluster.request('n2', read());
    cluster.settle('get', 'miss', 'select', 'selected');
    const late = cluster.intercept('n2', 'n3');
    const writing = cluster.call('n1', write(2));
    cluster.restart('n3');
    cluster.request('n2', read());
    cluster.settle('get');
    cluster.release(late);
    cluster.settle();
    return [writing, cluster.read('n2')];
  },
  right: ['write_ok', 2],
  wrong: ['write_ok', 1],
};
