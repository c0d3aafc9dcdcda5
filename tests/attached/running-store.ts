/**
 * A small store that is started before the harness: three processes that share a folder, and a fault script for them.
 */
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { poll } from '../../src/environments/os/timeouts.ts';
import { TempProject } from '../integration/temp-project.ts';

const server = `
import { createServer } from 'node:http';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
const [name, port] = process.argv.slice(2);
const server = createServer(async (request, response) => {
  const file = 'data/' + encodeURIComponent(request.url);
  if (request.method === 'GET') return response.end(existsSync(file) ? readFileSync(file) : 'null');
  let text = '';
  for await (const chunk of request) text += chunk;
  writeFileSync(file + name, text);
  renameSync(file + name, file);
  response.end('null');
});
server.listen(Number(port), '127.0.0.1', () => {
  writeFileSync(server.address().port + '.pid', String(process.pid));
  writeFileSync(name + '.port', String(server.address().port));
});
`;

const store = `
import { defineStore } from 'harness-ts';
export default defineStore({
  name: 'shared-folder',
  ports: { client: 8080 },
  command: () => ['not-started-by-harness'],
  client: ({ url }) => ({
    read: async (key) => await (await fetch(url + '/' + key)).json(),
    write: async (key, value) => void (await fetch(url + '/' + key, { method: 'PUT', body: JSON.stringify(value) })),
  }),
  claim: 'linearizable',
});
`;

const faults = `#!/bin/sh
set -eu
[ "$1" = list ] && echo kill pause && exit
port=\${3##*:}
pid=$(cat "$port.pid")
echo "$*" >>calls
case "$1 $2" in
  'begin kill') kill -KILL "$pid" && echo "killed $pid" ;;
  'end kill') rm "$port.pid" && NODE server.mjs "again$port" "$port" >/dev/null 2>&1 </dev/null & ;;
  'begin pause') kill -STOP "$pid" && echo "stopped $pid" ;;
  'end pause') kill -CONT "$pid" ;;
esac
`;

async function eventually(isTrue: () => boolean): Promise<void> {
  if ((await poll(120_000, () => isTrue() || null)) === null) throw new Error(`never true: ${isTrue.toString()}`);
}

const names = ['one', 'two', 'three'] as const;

export class RunningStore implements AsyncDisposable {
  readonly place: TempProject = new TempProject();
  #ports: readonly string[] = [];

  static async start(): Promise<RunningStore> {
    const running = new RunningStore();
    const { place } = running;
    mkdirSync(place.path('data'));
    writeFileSync(place.path('server.mjs'), server);
    writeFileSync(place.path('store.mjs'), store);
    running.script('faults.sh', faults.replace('NODE', process.execPath));
    for (const name of names)
      void execa(process.execPath, ['server.mjs', name, '0'], { cwd: place.folder, reject: false, stdio: 'ignore' });
    const ports = names.map((name) => place.path(`${name}.port`));
    await eventually(() => ports.every((file) => existsSync(file) && readFileSync(file, 'utf8') !== ''));
    running.#ports = ports.map((file) => readFileSync(file, 'utf8'));
    return running;
  }

  /** The value for `--nodes`. */
  get nodes(): string {
    return this.#ports.map((port) => `127.0.0.1:${port}`).join(',');
  }

  script(name: string, text: string): void {
    writeFileSync(this.place.path(name), text);
    chmodSync(this.place.path(name), 0o755);
  }

  /** Returns the state of each process as /proc reports it, or `gone` if the process does not exist. */
  states(): readonly string[] {
    return this.#pids().map((pid) => {
      try {
        return /\) (\w)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1] ?? 'gone';
      } catch {
        return 'gone';
      }
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const pid of this.#pids())
      try {
        if (pid > 1) process.kill(pid, 'SIGKILL');
      } catch {
        // The test already killed this process.
      }
    await eventually(() => this.states().every((state) => 'gone Z'.includes(state)));
    this.place[Symbol.dispose]();
  }

  /** Returns the pid of each node, or 0 while the node is starting. */
  #pids(): readonly number[] {
    return this.#ports.map((port) => {
      const file = join(this.place.folder, `${port}.pid`);
      return existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0;
    });
  }
}
