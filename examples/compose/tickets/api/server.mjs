// PUT /orders/ID buys the seat whose number is in the body. GET /orders and GET /seats list what has been sold.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Redis } from 'ioredis';

const redis = new Redis('redis://redis').on('error', (error) => console.error(error.message));

const buyAtomically = `
  redis.call('HSETNX', 'seats', ARGV[1], ARGV[2])
  if redis.call('HGET', 'seats', ARGV[1]) ~= ARGV[2] then return 0 end
  redis.call('HSET', 'orders', ARGV[2], ARGV[1])
  return 1`;

/** Returns false if another order has the seat. */
async function buy(seat, order) {
  if (process.env.FIXED) return (await redis.eval(buyAtomically, 0, seat, order)) === 1;
  // The bug: if the process dies between the two writes, the seat stays taken, but it has no order.
  await redis.hsetnx('seats', seat, order);
  if ((await redis.hget('seats', seat)) !== order) return false;
  await redis.hset('orders', order, seat);
  return true;
}

const server = createServer(async (request, response) => {
  const [, table, order] = request.url.split('/');
  try {
    if (request.method === 'GET') response.end(JSON.stringify(await redis.hgetall(table)));
    else if (await buy(await text(request), order)) response.end('{}');
    else response.writeHead(409).end('The seat is taken.');
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(8080);

// Finish the open requests before exiting.
process.on('SIGTERM', () => {
  server.close(() => process.exit());
  setInterval(() => server.closeIdleConnections(), 10);
});
