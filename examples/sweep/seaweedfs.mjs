// SeaweedFS with one master and one volume server. Each write stores a new blob, and the application remembers its id,
// here in `blobs`. The registers are therefore linearizable as long as every acknowledged blob can be read.
//
// `survives` keeps its default, 'power', because the writes use `fsync=true`, which SeaweedFS's source calls durable. The
// server does not sync its index, though, so a power loss can hide blobs until `weed fix` is run (see bench/real-bugs.md).
// To leave out those failures, and with them all failed syncs, add `survives: 'kill'`.
import { randomBytes } from 'node:crypto';
import { connect } from 'node:http2';
import { setTimeout as sleep } from 'node:timers/promises';
import { Refused, defineStore } from 'harness-ts';

const blobs = new Map();
let count = 0;

const host = (address) => address.split(':')[0];

async function request(url, method = 'GET', body = null) {
  const response = await fetch(url, { method, body });
  const text = await response.text();
  if (response.status === 404) return null;
  if (!response.ok) throw new Error(`HTTP ${response.status} ${text}`.trim());
  return JSON.parse(text);
}

/** Makes one of the master's gRPC calls for volume 1. The master's own vacuum takes 10 s. */
const vacuumStep = (url, step) =>
  new Promise((resolve, reject) => {
    const session = connect(`http://${new URL(url).hostname}:18080`).on('error', reject);
    const settle = ({ 'grpc-status': status, 'grpc-message': message }) =>
      status === undefined || (status === '0' ? resolve() : reject(new Error(message)));
    const path = `/volume_server_pb.VolumeServer/VacuumVolume${step}`;
    session
      .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' })
      .on('response', settle)
      .on('trailers', settle)
      .on('error', reject)
      .on('close', () => {
        session.close();
        reject(new Error('the connection was closed'));
      })
      .resume()
      .end(Buffer.from([0, 0, 0, 0, 2, 8, 1]));
  });

async function vacuum(_client, { nodes: [, { url }] }) {
  await vacuumStep(url, 'Compact').catch(async (error) => {
    await vacuumStep(url, 'Cleanup');
    throw error;
  });
  // The master commits once all replicas have compacted, and writes continue until then.
  await sleep(200);
  await vacuumStep(url, 'Commit');
}

const weed = (role, me) => ['weed', '-logtostderr', role, `-ip=${host(me.client)}`];

export default defineStore({
  name: 'seaweedfs',
  title: 'SeaweedFS',
  claim: 'linearizable',
  nodeCount: 2,
  ports: { client: 9333, peer: 9334 },
  options: { index: 'memory' },
  roles: {
    master: {
      count: 1,
      command: (me) => [...weed('master', me), `-mdir=${me.folder}`, '-peers=none', '-telemetry=false'],
    },
    volume: {
      serves: false,
      ports: { client: 8080, peer: 8081 },
      command: (me, [master]) => [
        ...weed('volume', me),
        `-dir=${me.folder}`,
        `-master=${master.client}`,
        `-index=${me.options.index}`,
        '-max=8',
      ],
    },
  },
  client: ({ nodes: [, { url }] }) => ({
    async write(key, value) {
      const blob = `${url}/1,${(++count).toString(16).padStart(4, '0')}${randomBytes(4).toString('hex')}`;
      const stored = await request(`${blob}?fsync=true`, 'PUT', JSON.stringify(value)).catch((error) => {
        throw new Refused(error.message);
      });
      if (stored === null) throw new Refused('HTTP 404');
      const old = blobs.get(key);
      blobs.set(key, blob);
      if (old !== undefined) await request(old, 'DELETE').catch(() => {});
    },
    async read(key) {
      const blob = blobs.get(key);
      const value = blob === undefined ? null : await request(blob);
      if (blobs.get(key) !== blob) throw new Refused('the blob was replaced during the read');
      return value;
    },
  }),
  async ready(_client, { url, role }) {
    const status = await request(`${url}/${role === 'master' ? 'dir/status' : 'status'}`);
    return role !== 'master' || JSON.stringify(status).includes('"Url"');
  },
  setup: (_client, { url }) => request(`${url}/vol/grow?count=1`),
  version: async (_client, { nodes: [, { url }] }) => (await request(`${url}/status`)).Version,
  admin: { vacuum },
});
