import { beforeEach, describe, expect, test } from 'vitest';
import { ledger } from '../../../../tests/fixtures/ledger.ts';
import { nodeNames } from '../../../core/ids.ts';
import { encodeFrame } from '../../../protocol/wire.ts';
import { seeded } from '../../../core/random.ts';
import { seconds } from '../../../core/time.ts';
import { SimulatedClients } from '../runtime/clients.ts';
import { SimulatedNetwork, defaultProfile } from '../runtime/network.ts';
import { SimulatedNode } from '../runtime/node.ts';
import { Timeline } from '../runtime/timeline.ts';
import type { Result, Fault } from '../../faults.ts';
import { DiskFaults } from './disk-faults.ts';
import { LinkFaults } from './link-faults.ts';
import { TriggerDetector } from '../triggers.ts';
import { InputWaiter } from '../input-waiter.ts';
import { NodeFaults } from './node-faults.ts';
import type { SimulatedParts } from './parts.ts';
import { getNode } from './parts.ts';

const names = nodeNames(3);
const [n1, n2, n3] = names as [(typeof names)[0], (typeof names)[0], (typeof names)[0]];
const cut: Extract<Fault, { kind: 'partition' }> = {
  kind: 'partition',
  cut: [
    [n1, n2],
    [n2, n1],
  ],
};

let parts: SimulatedParts;
beforeEach(() => {
  const timeline = new Timeline();
  const random = seeded(1);
  const nodes = new Map<(typeof names)[0], SimulatedNode>();
  const network = new SimulatedNetwork(timeline, random.fork('network'), defaultProfile, (to, frame) =>
    nodes.get(to)?.receivePeer(frame),
  );
  const clients = new SimulatedClients(timeline, random.fork('clients'), (id) => nodes.get(id));
  for (const self of names) {
    const node = new SimulatedNode({
      self,
      nodes: names,
      protocol: ledger.protocol,
      options: { bug: null, values: {} },
      sync: 'always',
      timeline,
      random: random.fork(self),
      network: { send: (to, frame) => network.send(self, to, frame), answer: () => {} },
      onCrash: (_node, { finding, error }) => {
        if (finding) throw error;
      },
    });
    nodes.set(self, node);
    node.start();
  }
  parts = {
    timeline,
    network,
    clients,
    nodes,
    inputWaiter: new InputWaiter(),
    triggers: new TriggerDetector(seeded(1)),
  };
});

/** Advances virtual time until the action reports its result. */
function settle(action: (done: (result: Result<string>) => void) => void): Result<string> {
  const results: Result<string>[] = [];
  action((result) => results.push(result));
  while (results.length === 0 && parts.timeline.advance());
  return results[0] ?? { ok: false, error: 'no answer' };
}

describe('a simulated partition', () => {
  test('ended early if its links deliver before it is healed', () => {
    const links = new LinkFaults(parts);
    expect(settle((done) => links.inject(1, cut, done))).toMatchObject({ ok: true });
    parts.network.restore(n1, n2);
    expect(settle((done) => links.heal(1, cut, done))).toMatchInlineSnapshot(`
      {
        "error": "the fault ended early: 1 of 2 cut links still delivered a probe",
        "ok": false,
      }
    `);
  });

  test('is not healed if its links stay cut', () => {
    const links = new LinkFaults(parts);
    expect(settle((done) => links.inject(1, cut, done))).toMatchObject({ ok: true });
    parts.network.restore = () => {};
    expect(settle((done) => links.heal(1, cut, done))).toEqual({
      ok: false,
      error: 'only 0 of 2 restored links deliver',
    });
  });

  test('reports the links that another partition still cuts after healing', () => {
    const links = new LinkFaults(parts);
    const other: typeof cut = { kind: 'partition', cut: [[n1, n2]] };
    settle((done) => links.inject(1, cut, done));
    settle((done) => links.inject(2, other, done));
    expect(settle((done) => links.heal(1, cut, done))).toMatchInlineSnapshot(`
      {
        "ok": true,
        "value": "1 of 1 links deliver again; 1 link still affected by another fault",
      }
    `);
    expect(settle((done) => links.heal(2, other, done))).toEqual({ ok: true, value: '1 of 1 links deliver again' });
  });
});

describe('a simulated kill or pause', () => {
  test('ended early if a node came back before it was healed', () => {
    const faults = new NodeFaults(parts);
    const kill = { kind: 'kill', nodes: [n1, n2] } as const;
    const pause = { kind: 'pause', nodes: [n3] } as const;
    expect(settle((done) => faults.inject(1, kill, done))).toMatchObject({ ok: true });
    getNode(parts, n2).start();
    expect(settle((done) => faults.heal(1, kill, done))).toMatchInlineSnapshot(`
      {
        "error": "the fault ended early: n2 still responded",
        "ok": false,
      }
    `);
    expect(settle((done) => faults.inject(2, pause, done))).toMatchObject({ ok: true });
    getNode(parts, n3).resume();
    expect(settle((done) => faults.heal(2, pause, done))).toMatchObject({ ok: false });
  });

  test('is not confirmed if the node ignores inspections but still handles frames from peers', () => {
    const node = getNode(parts, n1);
    node.whenRunning = () => {};
    node.pause = () => {};
    const faults = new NodeFaults(parts);
    expect(settle((done) => faults.inject(1, { kind: 'pause', nodes: [n1] }, done))).toEqual({
      ok: false,
      error: 'n1 still responded',
    });
  });
});

describe('a simulated full disk', () => {
  test('restarts a paused node that notices its failed write after healing', () => {
    const nodes = new NodeFaults(parts);
    const disks = new DiskFaults(parts, nodes);
    const full = { kind: 'disk', nodes: [n1], trouble: { type: 'full' } } as const;
    const pause = { kind: 'pause', nodes: [n1] } as const;
    const node = getNode(parts, n1);
    disks.inject(1, full, () => {});
    node.receiveClient(encodeFrame('c1', n1, { type: 'enter', key: 'k', value: 1, msg_id: 1 }));
    nodes.inject(2, pause, () => {});
    expect(settle((done) => disks.heal(1, full, done))).toMatchObject({ ok: true });
    expect(settle((done) => nodes.heal(2, pause, done))).toMatchObject({ ok: true });
    settle((done) => void parts.timeline.after(seconds(1), () => done({ ok: true, value: '' })));
    expect(node.incarnation).toBe(2);
    expect(node.running).toBe(true);
  });
});
