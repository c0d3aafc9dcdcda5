/** Lets the nodes of a failing store send and print a declared secret, and searches everything that users publish. */
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

const password = 'c0rrect "hörse"/battery';
const encodings = [
  password,
  JSON.stringify(password).slice(1, -1),
  encodeURIComponent(password),
  new URLSearchParams({ p: password }).toString(),
  Buffer.from(password).toString('hex'),
  ...['', 'a:', 'abc:'].map((user) => Buffer.from(user + password).toString('base64')),
];

/** The nodes do not replicate, so reads are stale. They send the secret to a peer at every write. */
const server = `import base64, json, os, socket, sys, threading, urllib.parse as url
secret, values = os.environ['PASSWORD'], {}
texts = [secret, json.dumps(secret), url.quote(secret, safe=''), url.quote_plus(secret), secret.encode().hex()]
texts += [base64.b64encode((user + secret).encode()).decode() for user in ['', 'a:', 'abc:']]
print(*texts, sep='\\n', flush=True)
def serve(connection):
    f, key, value = connection.makefile().readline().split(' ', 2)
    if f == 'set':
        values[key] = value
        print('logging in with', texts[0], flush=True)
        for text in texts:
            with socket.create_connection(sys.argv[2].split(':')) as peer: peer.sendall(f'login {key} {text}\\n'.encode())
    if f != 'login': connection.sendall(values.get(key, 'null').encode())
    connection.close()
host, port = sys.argv[1].split(':')
listener = socket.create_server((host, int(port)))
while True: threading.Thread(target=serve, args=listener.accept()[:1]).start()
`;

const definition = `import { connect } from 'node:net';
import { defineStore } from 'harness-ts';
async function call({ host, port }, line) {
  const socket = connect(port, host);
  socket.write(line + '\\n');
  return JSON.parse((await socket.toArray()).join(''));
}
export default defineStore({
  name: 'kv',
  claim: 'linearizable',
  nodeCount: 2,
  ports: { client: 7000 },
  options: { password: '', accessKey: '', dsn: '', mode: '' },
  environment: ({ options }) => ({ PASSWORD: options.password, PYTHONUTF8: '1' }),
  command: (me, all) =>
    ['python3', new URL('server.py', import.meta.url).pathname, me.client, all.find(({ name }) => name !== me.name).client],
  client: (address) => ({
    read: (key) => call(address, 'get ' + key + ' '),
    write: (key, value) => call(address, 'set ' + key + ' ' + value),
  }),
});`;

it('no file of a run or of keep has a declared secret, and keep warns about undeclared ones', async () => {
  using project = new TempProject({ HARNESS_PASSWORD: password });
  writeFileSync(project.path('server.py'), server);
  writeFileSync(project.path('kv.mjs'), definition);
  const flags =
    '--env sim --seed 1 --rate 10 --time-limit 2 --set keys=1,accessKey=abc,dsn=root:abc@tcp(db)/x,mode=fast';
  const run = await project.harness('test', '--system', './kv.mjs', ...flags.split(' '), '--reporter', 'junit');
  expect(run.code).toBe(1);
  const kept = await project.harness('keep');
  expect(kept.out.match(/(?<=option )\w+(?= has)/g)).toEqual(['accessKey', 'dsn']);

  const files = ['store', 'failures']
    .flatMap((folder) => readdirSync(project.path(folder), { recursive: true, withFileTypes: true }))
    .flatMap((entry) => (entry.isFile() ? relative(project.folder, join(entry.parentPath, entry.name)) : []));
  const parts = ['c0rrect', ...encodings.map((text) => text.slice(8, 20))];
  const leaks = (text: string): boolean => parts.some((part) => text.includes(part));
  const leaking = files.filter((file) => leaks(readFileSync(project.path(file), 'utf8')));
  expect(readFileSync(project.path('store/latest/messages.json'), 'utf8')).toMatch(/login \S+ \[redacted\]/);
  const logs = files.filter((file) => file.includes('/nodes/')).map((file) => readFileSync(project.path(file), 'utf8'));
  expect(logs).toContainEqual(expect.stringContaining('logging in with [redacted]'));
  expect(leaking).toEqual([]);
  expect([run.out, run.err, kept.out, kept.err].filter(leaks)).toEqual([]);
});
