import { expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { confirmedFaults, projectWith, replaceText, simulate } from './simulated-stores.ts';

it('peers see a connection close after a kill, but not after a power loss', needs(whyNoServers), async () => {
  using project = await projectWith('Python');
  const watch = `import socket, threading, time
listener = socket.create_server(("", 7000))
def watch(name):
    time.sleep(0.1)
    socket.create_connection((name, 7000)).recv(1)
    print("peer closed")
for name in "n1", "n2", "n3": threading.Thread(target=watch, args=[name]).start()`;
  replaceText(project, 'store.py', '\nrecover()', `\n${watch}\nrecover()`);
  for (const nemesis of ['kill', 'power']) {
    const run = await simulate(project, `--node-count 3 --rate 5 --time-limit 4 --seed 1 --nemesis ${nemesis}:one`);
    expect(confirmedFaults(run)).toEqual(new Set([nemesis]));
    expect(Object.values(run.repeatable).join().includes('peer closed')).toBe(nemesis === 'kill');
  }
});
