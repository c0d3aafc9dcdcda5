import { describe, expect, it } from 'vitest';
import { type NodeId, processId } from '../../../core/ids.ts';
import { seeded } from '../../../core/random.ts';
import { instant } from '../../../core/time.ts';
import type { Generator, GeneratorContext, Thread } from '../../../generators/generator.ts';
import type { Workload } from '../../../generators/workload.ts';
import type { Call } from '../../../protocol/client.ts';
import type { RunControls } from '../../../run/drive/director.ts';
import type { Test } from '../../../run/plan/plan.ts';
import { openEnd } from '../../../run/schedule/scripted-scheduler.ts';
import { fakeTest } from '../../../run/testing/fake-test.ts';
import { SerialClients } from './serial-clients.ts';

/** Hosts the clients of three nodes, with one thread each. A call lasts until the test completes it. */
class Host {
  readonly clients: SerialClients;
  /** The calls so far, such as `write k0 1 at n1`. */
  readonly calls: string[] = [];
  readonly #threads: readonly Thread[];
  readonly #open = new Map<Thread, Call>();

  constructor(workload: Partial<Workload> = {}, system: Partial<Test['system']> = {}) {
    const base = fakeTest();
    const own = { ...base.workload, generator: () => drawing(['read', 'write']), ...workload };
    const test = { ...base, workload: own, system: { ...base.system, ...system } };
    const controls = { test, world: { now: () => instant(0) }, poll: () => this.#poll() };
    this.#threads = base.plan.nodes.map((home, index) => ({ index, process: processId(index), home }));
    this.clients = new SerialClients(controls as unknown as RunControls);
  }

  get context(): GeneratorContext {
    const free = this.#threads.filter((thread) => !this.#open.has(thread));
    return { now: instant(0), free, threads: this.#threads, random: seeded(1) };
  }

  /** Completes the open calls, or only those of one node. */
  complete(node?: string): void {
    for (const [thread, call] of this.#open) {
      if (node !== undefined && thread.home !== node) continue;
      this.#open.delete(thread);
      const outcome = { type: 'ok', value: thread.home } as const;
      this.clients.update({
        kind: 'complete',
        at: instant(0),
        thread: thread.index,
        process: thread.process,
        call,
        outcome,
      });
    }
  }

  #poll(): void {
    while (this.context.free.length > 0) {
      const step = this.clients.next(this.context);
      if (step.kind !== 'call') return;
      const { process, call } = step;
      const thread = this.#threads[process] as Thread;
      this.#open.set(thread, call);
      this.calls.push(`${call.f} ${call.key} ${JSON.stringify(call.value)} at ${thread.home}`);
      this.clients.update({ kind: 'invoke', at: instant(0), thread: thread.index, process, call });
    }
  }
}

/** A generator that draws its function at random, and whose value is the number of the call. */
const drawing = (functions: readonly string[], count = 1): Generator => ({
  next: ({ free, random, keyEpoch, isUrgent }) => {
    const call = { f: random.pick(functions), key: `k${keyEpoch}`, value: count };
    const rest = drawing(functions, count + 1);
    return isUrgent ? { kind: 'call', process: random.pick(free).process, call, rest } : { kind: 'done' };
  },
});

/** Returns a workload whose generator writes what `draw` returns, or waits if that is null. */
function writing(draw: (home: NodeId) => number | null): Partial<Workload> {
  const generator: Generator = {
    next({ free }) {
      const { process, home } = free.at(-1) as Thread;
      const value = draw(home);
      if (value === null) return { kind: 'wait', until: 'event', rest: generator };
      return { kind: 'call', process, call: { f: 'write', key: 'k', value }, rest: generator };
    },
  };
  return { generator: () => generator };
}

describe('the functions', () => {
  it('start with those that only read', () => {
    expect(new Host({ functions: () => ['write', 'cas', 'read'] }).clients.functions).toEqual(['read', 'write', 'cas']);
  });

  it('only read unless they are among the updates that the workload lists', () => {
    const { clients } = new Host({ functions: () => ['submit', 'list'], updates: ['submit'] });
    expect(clients.functions).toEqual(['list', 'submit']);
  });
});

describe('a call', () => {
  it('has the wanted function and the current key, and the draws that are not used have no effect', () => {
    const { clients, calls } = new Host();
    clients.call({ f: 'write' });
    clients.call({ f: 'write' });
    clients.replaceKeys();
    clients.call({ f: 'read' });
    expect(calls).toEqual(['write k0 1 at n1', 'write k0 2 at n2', 'read k1 3 at n3']);
  });

  it('goes to each serving node in turn', () => {
    const host = new Host({}, { servesClients: (node: string) => node !== 'n1' });
    for (let count = 0; count < 3; count++) {
      host.clients.call({ f: 'read' });
      host.complete();
    }
    expect(host.calls).toEqual(['read k0 1 at n2', 'read k0 2 at n3', 'read k0 3 at n2']);
  });

  it('goes to another client after 50 draws without the function', () => {
    let draws = 0;
    const host = new Host(writing((home) => (draws++, home === 'n3' ? draws : null)));
    host.clients.call({ f: 'write' });
    expect(host.calls).toEqual(['write k 101 at n3']);
  });

  it.each([
    ['has the preferred input if the workload draws it', 7, 7],
    ['has the first input otherwise', 1000, 1],
  ])('%s', (_, value, sent) => {
    let draws = 0;
    const { clients } = new Host(writing(() => ++draws));
    expect([clients.call({ f: 'write', value })?.call.value, draws]).toEqual([sent, Math.min(value, 150)]);
  });

  it('may be a scan if a read is wanted, because the history records a scan as reads', () => {
    const scan = { f: 'scan', key: 'k', value: ['k'] };
    const scans: Generator = { next: () => ({ kind: 'call', process: processId(0), call: scan, rest: scans }) };
    expect(new Host({ generator: () => scans }).clients.call({ f: 'read' })?.call).toEqual(scan);
  });

  it('is repeated only on request, and only if its function is idempotent', () => {
    const { clients } = new Host({}, { idempotent: ['write'] });
    const repeat = 'after its reply';
    const sent = [
      clients.call({ f: 'write', repeat }),
      clients.call({ f: 'write' }),
      clients.call({ f: 'read', repeat }),
    ];
    expect(sent.map((one) => one?.call.repeat)).toEqual([repeat, 'never', undefined]);
  });

  it('is not made if the workload never draws the function', () => {
    const { clients } = new Host();
    clients.call({ f: 'read' });
    expect(clients.call({ f: 'cas' })).toBeNull();
  });

  it('is not made while all clients are busy, nor later when one is free', () => {
    const host = new Host();
    const sent = [1, 2, 3, 4].map(() => host.clients.call({ f: 'read' }) !== null);
    host.complete();
    expect(sent).toEqual([true, true, true, false]);
    expect(host.clients.next(host.context)).toEqual({ kind: 'wait', until: openEnd, rest: host.clients });
  });

  it('gets its own outcome, and the clients are idle once all calls have one', () => {
    const host = new Host();
    const sent = [host.clients.call({ f: 'read' }), host.clients.call({ f: 'read' })];
    const state = () => [host.clients.isIdle, ...sent.map((one) => one?.outcome)];
    host.complete('n1');
    expect(state()).toEqual([false, { type: 'ok', value: 'n1' }, null]);
    host.complete('n2');
    expect(state()).toEqual([true, { type: 'ok', value: 'n1' }, { type: 'ok', value: 'n2' }]);
  });

  it('is reported to the generator, which may react to it', () => {
    const first: Generator = { ...drawing(['read']), update: () => drawing(['write'], 9) };
    const { clients, calls } = new Host({ generator: () => first });
    clients.callAt('n3', { f: 'read', key: 'k', value: null });
    clients.call({ f: 'write' });
    expect(calls).toEqual(['read k null at n3', 'write k0 9 at n1']);
  });

  it('for a given node goes to another client if that node has no idle one', () => {
    const { clients, calls } = new Host();
    for (const key of ['a', 'b']) clients.callAt('n2', { f: 'read', key, value: null });
    expect(calls).toEqual(['read a null at n2', 'read b null at n1']);
  });
});

it('lists each final read once, without waiting for the deadline', () => {
  const read = (key: string): Call => ({ f: 'read', key, value: null });
  const reading = ([key, ...rest]: readonly string[]): Generator => ({
    next: () =>
      key === undefined
        ? { kind: 'done' }
        : { kind: 'call', process: processId(0), call: read(key), rest: reading(rest) },
  });
  const { clients } = new Host({ final: ({ values }) => reading(values['deadline'] === 0 ? ['a', 'b', 'a'] : []) });
  expect(clients.listFinalReads()).toEqual([read('a'), read('b')]);
});
