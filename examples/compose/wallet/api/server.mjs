// GET /wallets/NAME returns a balance, and POST /wallets/NAME adds the number in its body.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Redis } from 'ioredis';

const redis = new Redis('redis://redis').on('error', (error) => console.error(error.message));

const creditOnce = `if redis.call('SET', KEYS[2], 1, 'NX', 'EX', 86400) then redis.call('INCRBY', KEYS[1], ARGV[1]) end`;

async function credit(wallet, amount, id = randomUUID()) {
  // The bug: after a reconnect, ioredis sends every unanswered command again.
  if (!process.env.FIXED) return await redis.incrby(wallet, amount);
  return await redis.eval(creditOnce, 2, wallet, `credit:${id}`, amount);
}

const server = createServer(async (request, response) => {
  const wallet = `wallet:${request.url.split('/')[2]}`;
  try {
    const isRead = request.method === 'GET';
    if (!isRead) await credit(wallet, Number(await text(request)), request.headers['idempotency-key']);
    response.end(isRead ? ((await redis.get(wallet)) ?? '0') : '');
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(8080);

// Finish the open requests before exiting.
process.on('SIGTERM', () => {
  server.close(() => process.exit());
  setInterval(() => server.closeIdleConnections(), 10);
});
