import { createConnection } from 'node:net';
import { port, undecided } from './race-process.js';
import { repeatRace } from './repeat-race.js';

const encode = (words) => `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

/** `ask` sends commands at once, and resolves to their replies. An error is null. Texts have one character per byte. */
function connect(node) {
  const socket = createConnection({ host: '127.0.0.1', port: port + node, noDelay: true }).setEncoding('latin1');
  const chunks = socket[Symbol.asyncIterator]();
  let buffer = '';
  async function readLine(minLength = 0) {
    while (!buffer.includes('\r\n', minLength))
      buffer += (await chunks.next()).value ?? undecided('The server has gone.');
    const line = buffer.slice(0, buffer.indexOf('\r\n', minLength));
    buffer = buffer.slice(line.length + 2);
    return line;
  }
  async function read(count) {
    const replies = [];
    while (replies.length < count) {
      const line = await readLine();
      const size = Number(line.slice(1));
      if (line[0] === '$' && size >= 0) replies.push(JSON.stringify(await readLine(size)));
      else if (line[0] === '*' && size >= 0)
        replies.push(`[${(await read(size)).map((one) => one ?? 'error').join()}]`);
      else replies.push(line[0] === '-' ? null : line);
    }
    return replies;
  }
  let reading = Promise.resolve();
  function ask(commands) {
    socket.write(commands.map(encode).join(''), 'latin1');
    return (reading = reading.then(() => read(commands.length)));
  }
  return { socket, ask };
}

export async function judge({ node, setup, reads, ...race }) {
  let connections = [];
  await repeatRace(race, {
    send: async (command, session) => (await connections[session % connections.length].ask(command)).at(-1),
    async prepare(run) {
      // Reconnect now and then, because a server may serve two connections on one thread.
      if (run % 20 === 0) {
        for (const { socket } of connections) socket.end();
        connections = [...new Set(race.owners)].map(() => connect(node));
        for (const { ask } of connections) await ask([['PING']]);
      }
      await connections[0].ask(setup);
    },
    readData: async () => (await connections[0].ask(reads)).filter((reply) => reply !== null).join(' '),
  });
}
