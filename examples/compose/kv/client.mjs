async function request(url, options) {
  const response = await fetch(url, options);
  if (response.status === 404 && !options) return null;
  if (!response.ok) throw new Error(await response.text());
  return await (options ? response.text() : response.json());
}

export default {
  claim: 'linearizable',
  client: ({ url }) => ({
    read: (key) => request(`${url}/${key}`),
    write: (key, value) => request(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value) }),
  }),
};
