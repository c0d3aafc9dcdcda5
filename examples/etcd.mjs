import { defineStore } from 'harness-ts';

const base64 = (value) => Buffer.from(JSON.stringify(value)).toString('base64');
const parse = (found) => (found ? JSON.parse(Buffer.from(found.value, 'base64')) : null);

export default defineStore({
  name: 'etcd',
  image: 'quay.io/coreos/etcd:v3.5.17',
  ports: { client: 2379, peer: 2380 },
  command: (me, all) =>
    `etcd --name ${me.name} --data-dir ${me.folder}/data --listen-client-urls http://${me.client}
      --advertise-client-urls http://${me.client} --listen-peer-urls http://${me.peer} --initial-advertise-peer-urls
      http://${me.peer} --initial-cluster ${all.map((node) => `${node.name}=http://${node.peer}`).join()}`.split(/\s+/),
  client({ url, options: { serializable } }) {
    const post = async (path, body) => {
      const response = await fetch(`${url}/v3/kv/${path}`, { method: 'POST', body: JSON.stringify(body) });
      if (response.ok) return await response.json();
      throw new Error(await response.text());
    };
    return {
      read: async (key) => parse((await post('range', { key: base64(key), serializable })).kvs?.[0]),
      write: (key, value) => post('put', { key: base64(key), value: base64(value) }),
    };
  },
  version: async (_client, { url }) => (await (await fetch(`${url}/version`)).json()).etcdserver,
  options: { serializable: false }, // --set serializable=true: reads that may be stale
  claim: 'linearizable',
});
