// A small store of balances. It runs one command at a time, and saves its data before it replies.
// The variable BUG lets one kind of command skip that queue.
import { existsSync, readFileSync } from 'node:fs';
import { open, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { ADDRESS, FOLDER, BUG } = process.env;
const balances = new Map(existsSync(`${FOLDER}/data`) ? JSON.parse(readFileSync(`${FOLDER}/data`, 'utf8')) : []);
const balanceOf = (account) => balances.get(account) ?? 0;

/** Runs each task after the one before it. */
function createQueue() {
  let last = Promise.resolve();
  return (task) => (last = last.then(task));
}

const enqueueCommand = createQueue();
const enqueueSave = createQueue();

const save = () =>
  enqueueSave(async () => {
    await writeFile(`${FOLDER}/next`, JSON.stringify([...balances]), { flush: true });
    await rename(`${FOLDER}/next`, `${FOLDER}/data`);
    await using folder = await open(FOLDER);
    await folder.sync();
  });

async function add(account, amount) {
  const balance = balanceOf(account) + amount;
  // This stands for any call between a read and a write, such as one to a database.
  await sleep(1);
  balances.set(account, balance);
  return balance;
}

const reads = {
  total: () => balances.values().reduce((sum, balance) => sum + balance, 0),
  dump: () => Object.fromEntries(balances),
};

const writes = {
  deposit: (account, amount) => add(account, Number(amount)),
  async transfer(from, to, amount) {
    if (balanceOf(from) < amount) return new Error('the balance is too low');
    await add(from, -amount);
    return await add(to, Number(amount));
  },
  reset: () => balances.clear(),
};

async function execute(name, words) {
  if (name in reads) return reads[name]();
  const result = await writes[name](...words);
  await save();
  return result;
}

async function serve(command, response) {
  const [name, ...words] = command.split(' ');
  const skipsQueue = name === { 'lost-update': 'deposit', 'torn-read': 'total' }[BUG];
  const result = await (skipsQueue ? execute(name, words) : enqueueCommand(() => execute(name, words)));
  response.writeHead(result instanceof Error ? 409 : 200).end(JSON.stringify(result?.message ?? result ?? null));
}

const [host, port] = ADDRESS.split(':');
// A failed save is an unhandled rejection, which ends the process: its memory would be ahead of its disk.
createServer((request, response) => {
  text(request).then(
    (command) => serve(command, response),
    () => {},
  );
}).listen(Number(port), host);
