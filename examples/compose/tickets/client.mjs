import assert from 'node:assert/strict';
import { Refused, defineService } from 'harness-ts';

async function request(url, options) {
  const response = await fetch(url, options);
  if (response.status === 409) throw new Refused(await response.text());
  if (!response.ok) throw new Error(await response.text());
  return await response.json();
}

export default defineService({
  client: ({ url }) => url,
  operations: {
    buy: {
      input: (random) => random.below(1000),
      call: (url, seat, id) => request(`${url}/orders/${id}`, { method: 'PUT', body: String(seat) }),
    },
  },
  invariants: {
    'every taken seat has an order': {
      read: async (url) => ({ seats: await request(`${url}/seats`), orders: await request(`${url}/orders`) }),
      check({ seats, orders }) {
        for (const [seat, id] of Object.entries(seats)) assert(id in orders, `seat ${seat} has none`);
      },
    },
    'every confirmed order is kept': {
      read: (url) => request(`${url}/orders`),
      check: (orders, { ok }) => ok.every(({ id }) => id in orders),
    },
  },
});
