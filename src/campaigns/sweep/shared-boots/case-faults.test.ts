import { describe, expect, it } from 'vitest';
import { nodeId, nodeNames } from '../../../core/ids.ts';
import type { SeenSite } from '../../../core/observed/messages.ts';
import { instant, milliseconds } from '../../../core/time.ts';
import type { SentMessage } from '../../../environments/environment.ts';
import type { RunControls } from '../../../run/drive/director.ts';
import type { FaultOrder } from '../../../run/schedule/scheduler.ts';
import { call, heal, inject, kill, scriptOf } from '../../../run/testing/scripts.ts';
import { caseAt, commit, select } from '../testing/fake-service.ts';
import { CaseFaults } from './case-faults.ts';

const n1 = nodeId('n1');
const n2 = nodeId('n2');

/** Starts a main phase at 1,000 ms. All times are in milliseconds. */
function start() {
  let now = milliseconds(1000);
  const orders: FaultOrder[] = [];
  const faults = new CaseFaults({
    test: { plan: { nodes: nodeNames(2) } },
    world: { now: () => now },
    injector: { order: (order: FaultOrder) => orders.push(order) },
  } as unknown as RunControls);
  const at = (time: number): CaseFaults => ((now = milliseconds(time)), faults);
  const send = (time: number, sites: readonly SeenSite[], more: Partial<SentMessage> = {}): void =>
    at(time).observe({ at: now, sites, from: n1, to: n2, link: [n1, n2], ...more });
  return { faults, orders, at, send };
}

describe('an armed case', () => {
  it('gets its fault on the link of its message, and disarms the other cases', () => {
    const { faults, orders, send } = start();
    const other = caseAt({ ...commit, id: 'other' });
    const one = caseAt(commit, 'hold');
    faults.armed = [other, one, caseAt(commit)];
    send(2000, [select, commit]);
    send(2001, [commit]);
    expect([faults.fired, faults.armed, faults.count]).toEqual([one, [], 1]);
    expect(orders).toMatchObject([{ id: 1, inject: { fault: { links: [[n1, n2]], weather: one.problem } } }]);
  });

  it.each([
    ['is at another site', caseAt(commit), [select], {}],
    ['is not durable this time', caseAt(commit), [{ ...commit, role: 'in-transaction' }], {}],
    ['goes to a service that cannot be killed', caseAt(commit, 'kill'), [commit], { to: 'db' }],
    ['is between two services that are not nodes', caseAt(commit), [commit], { link: null }],
  ] as const)('keeps waiting if a message %s', (_, one, sites, more) => {
    const { faults, orders, send } = start();
    faults.armed = [one];
    send(2000, sites, more);
    expect([faults.fired, faults.armed, orders]).toEqual([null, [one], []]);
  });

  it.each([
    ['a kill at a message to a node', caseAt(commit, 'kill'), commit, {}],
    ['a reset at a message to another service', caseAt(commit), commit, { to: 'db' }],
    ['a reset at a read', caseAt(select), select, {}],
  ])('may be %s', (_, one, site, more) => {
    const { faults, send } = start();
    faults.armed = [one];
    send(2000, [site], more);
    expect(faults.fired).toBe(one);
  });
});

it('resets all connections on every link, and heals the fault that was injected last', () => {
  const { faults, orders } = start();
  faults.resetAllConnections();
  faults.resetAllConnections();
  faults.heal();
  const links = [n1, n2].flatMap((from) => [n1, n2].map((to) => [from, to]));
  const reset = { fault: { links, weather: { site: { id: 'all' }, effect: 'reset' } } };
  expect(orders).toMatchObject([
    { id: 1, inject: reset },
    { id: 2, inject: reset },
    { id: 2, inject: null },
  ]);
});

describe('the script of a boot', () => {
  const injectAt = (at: number, id = 1) => ({ ...inject(at, id, kill('n1')), order: 3 });

  it.each<[string, (boot: ReturnType<typeof start>) => void, number, number]>([
    ['300 ms before its message', () => {}, 2000, milliseconds(1700) + 1],
    ['after the start of the main phase', () => {}, 1100, milliseconds(1000) + 1],
    ['after the previous healing', ({ at }) => at(1900).heal(), 2000, milliseconds(1900) + 1],
    [
      'after the previous message of its site',
      ({ send }) => send(1800, [select, commit]),
      2000,
      milliseconds(1800) + 1,
    ],
    ['regardless of the messages of other sites', ({ send }) => send(1800, [select]), 2000, milliseconds(1700) + 1],
    ['no later than its message', ({ send }) => send(2000, [commit]), 2000, milliseconds(2000)],
  ])('injects a fault %s', (_, before, sentAt, armedAt) => {
    const boot = start();
    before(boot);
    boot.faults.armed = [caseAt(commit)];
    boot.send(sentAt, [commit]);
    const { actions } = boot.faults.armEarlier(scriptOf({ actions: [injectAt(milliseconds(sentAt))] }));
    expect(actions.map(({ at }) => at)).toEqual([armedAt]);
  });

  it('stays sorted by time, and only a moved fault loses its position among simultaneous events', () => {
    const { faults, at, send } = start();
    at(1200).resetAllConnections();
    faults.armed = [caseAt(commit)];
    send(2000, [commit]);
    const armedAt = instant(milliseconds(1700) + 1);
    const reset = injectAt(milliseconds(1200));
    const fault = injectAt(milliseconds(2000), 2);
    const early = call(milliseconds(1500), 'read');
    const tied = call(armedAt, 'read');
    const late = call(armedAt + 1, 'write');
    const healing = heal(milliseconds(2400), 2);
    const unknown = injectAt(milliseconds(3000), 3);
    const script = scriptOf({ actions: [reset, early, tied, late, fault, healing, unknown] });
    expect(faults.armEarlier(script)).toEqual({
      ...script,
      actions: [reset, early, { ...fault, at: armedAt, order: undefined }, tied, late, healing, unknown],
    });
  });
});
