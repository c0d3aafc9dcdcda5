// A small store of lists. The primary logs each command to disk, and the replicas fetch its log into memory.
// The variable BUG turns on one of seven planted bugs.
import assert from 'node:assert';
import * as fs from 'node:fs';
import { createServer, get } from 'node:http';
import { json, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { ADDRESS, PRIMARY, FOLDER, BUG } = process.env;
const isPrimary = ADDRESS === PRIMARY;
const lists = new Map();
let itemCount = 0;
let log = [];
// Names one start of the primary. A replica starts over when it changes, and has none until it has fetched the log.
let epoch = isPrimary ? String(Math.random()) : undefined;

const commands = {
  push(key, item) {
    lists.set(key, [...(lists.get(key) ?? []), item]);
    itemCount++;
  },
  pop(key) {
    if (!lists.has(key)) return 'no such list';
    lists.get(key).pop();
    if (lists.get(key).length === 0) lists.delete(key);
    itemCount--;
    return undefined;
  },
  sort(key) {
    if (!lists.has(key)) return 'no such list';
    lists.get(key).sort((one, other) => (BUG === 'local-sort' && !isPrimary ? one.localeCompare(other) : one - other));
    return undefined;
  },
  drop(key) {
    if (BUG !== 'wrong-count') itemCount -= lists.get(key)?.length ?? 0;
    lists.delete(key);
  },
  rename(key, target) {
    const list = lists.get(key);
    if (list === undefined) return 'no such list';
    if (lists.has(target)) {
      if (BUG === 'early-delete') commands.drop(key);
      return 'the target exists';
    }
    lists.delete(key);
    lists.set(target, list);
    return undefined;
  },
};

/** Applies a command. Returns an error message if the command is rejected. */
function apply(command) {
  const [name, ...words] = command.split(' ');
  return commands[name](...words);
}

function writeDurably(path, flags, lines) {
  const file = fs.openSync(path, flags);
  fs.writeFileSync(file, lines.map((line) => `${line};\n`).join(''));
  fs.fsyncSync(file);
  fs.closeSync(file);
}

/** Replays the log, and writes it again without a torn last line. */
function recover() {
  const saved = fs.existsSync(`${FOLDER}/log`) ? fs.readFileSync(`${FOLDER}/log`, 'utf8') : '';
  log = Array.from(saved.matchAll(/([\w ]+);\n/gy), ([, command]) => command);
  if (BUG === 'unreadable-log' && log.some((command) => command.startsWith('rename'))) throw new Error('bad log');
  log.forEach(apply);
  writeDurably(`${FOLDER}/next`, 'w', log);
  fs.renameSync(`${FOLDER}/next`, `${FOLDER}/log`);
  writeDurably(FOLDER, 'r', []);
}

async function follow() {
  for (; ; await sleep(200)) {
    const options = { signal: AbortSignal.timeout(1000) };
    const url = `http://${PRIMARY}/log/${epoch}/${log.length}`;
    const reply = await new Promise((resolve, reject) => get(url, options, resolve).on('error', reject))
      .then(json)
      .catch(() => null);
    if (reply === null) continue;
    if (reply.epoch !== epoch) {
      lists.clear();
      itemCount = 0;
      log = [];
    }
    epoch = reply.epoch;
    log.push(...reply.commands);
    reply.commands.forEach(apply);
  }
}

function execute(command, reply) {
  if (!isPrimary) return reply(421, 'not the primary');
  if (BUG === 'stuck-pop' && command.startsWith('pop') && lists.size === 0) return undefined;
  const error = apply(command);
  if (error !== undefined) return reply(400, error);
  log.push(command);
  if (BUG !== 'unlogged-sort' || !command.startsWith('sort')) writeDurably(`${FOLDER}/log`, 'a', [command]);
  return reply(200, 'ok');
}

function serve(path, body, reply) {
  const [, name, knownEpoch, knownLength] = path.split('/');
  if (name === 'command') return execute(body, reply);
  if (name === 'log') return reply(200, { epoch, commands: log.slice(knownEpoch === epoch ? Number(knownLength) : 0) });
  if (epoch === undefined) return reply(503, 'still syncing');
  return reply(200, { lists: Object.fromEntries(lists), itemCount, position: `${epoch} ${log.length}` });
}

process.on('SIGTERM', () => (BUG === 'crash-at-stop' ? assert.fail('requests are still open') : process.exit()));
if (isPrimary) recover();
else void follow();
const [host, port] = ADDRESS.split(':');
// A failed write is an unhandled rejection, which ends the process: its memory would be ahead of its disk.
createServer((request, response) => {
  const reply = (status, value) => response.writeHead(status).end(JSON.stringify(value));
  text(request).then(
    (body) => serve(request.url, body, reply),
    () => {},
  );
}).listen(Number(port), host);
