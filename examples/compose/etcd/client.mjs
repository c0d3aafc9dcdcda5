const encode = (value) => btoa(JSON.stringify(value));

async function post(url, body = {}) {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return await response.json();
}

export default {
  claim: 'linearizable',
  options: { serializable: false }, // --set serializable=true: reads that may be stale
  client: ({ url, options: { serializable } }) => ({
    async read(key) {
      const { kvs } = await post(`${url}/v3/kv/range`, { key: encode(key), serializable });
      return kvs ? JSON.parse(atob(kvs[0].value)) : null;
    },
    write: (key, value) => post(`${url}/v3/kv/put`, { key: encode(key), value: encode(value) }),
  }),
  version: async (_client, { url }) => (await post(`${url}/v3/maintenance/status`)).version,
  async status(_client, { url }) {
    // etcd reports the term of its last applied entry. A linearizable read waits for an entry of the current term.
    await post(`${url}/v3/kv/range`, { key: encode('status') });
    const { header, leader, raftTerm } = await post(`${url}/v3/maintenance/status`);
    return { leader: leader === header.member_id, term: Number(raftTerm) };
  },
};
