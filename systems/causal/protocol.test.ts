import { expect, test } from 'vitest';
import { nodeId, processId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { seeded } from '../../src/core/random.ts';
import { instant, seconds } from '../../src/core/time.ts';
import type { ClientEffects, ClientInput } from '../../src/protocol/client.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import { write } from '../testing/bodies.ts';
import { testBugScripts } from '../testing/bug-scripts.ts';
import { type ClusterOptions, TestCluster } from '../testing/cluster.ts';
import type { CausalTypes } from './messages.ts';
import { causal } from './system.ts';

class Sites extends TestCluster<CausalTypes> {
  /** The dependencies of the latest request of any client. */
  lastContext: Json | undefined;
  readonly #options: SystemOptions;

  constructor(options: ClusterOptions = {}) {
    super(causal, options);
    this.#options = { bug: options.bug ?? null, values: options.values ?? {} };
  }

  valuesAt(name: string, ...keys: string[]): Json[] {
    return keys.map((key) => this.peek(name, key) ?? null);
  }

  /** Returns a client of the site, as a function that writes the value or else reads. No messages are delivered. */
  client(home: string): (key: string, value?: number) => Json {
    const machine = causal.client({
      process: processId(0),
      home: nodeId(home),
      nodes: this.names,
      random: seeded(1),
      options: this.#options,
      attemptTimeout: seconds(1),
      operationTimeout: seconds(1),
    });
    return (key, value) => {
      let result: Json = 'no result';
      const inputs: ClientInput[] = [
        { kind: 'invoke', call: { f: value === undefined ? 'read' : 'write', key, value: value ?? null } },
      ];
      const effects: ClientEffects = {
        request: (attempt, node, body) => {
          this.lastContext = body['after'];
          inputs.push({ kind: 'reply', attempt, body: this.response(this.request(node, body)) as ResponseBody });
        },
        complete: (outcome) => void (result = outcome.type === 'ok' ? outcome.value : outcome.type),
        setTimer: () => {},
        clearTimer: () => {},
      };
      for (const input of inputs) machine.step({ wall: instant(0), monotonic: instant(0) }, input, effects);
      return result;
    };
  }
}

/** n1 writes x, and a client of n2 reads it and writes y. Only y reaches n3. Returns the values of y and x there. */
function overtakeCause(sites: Sites): Json {
  sites.client('n1')('x', 1);
  sites.intercept('n1', 'n3');
  sites.settle();
  const client = sites.client('n2');
  client('x');
  client('y', 2);
  sites.settle();
  return sites.valuesAt('n3', 'y', 'x');
}

test.each([
  ['list', [null, null]],
  ['vector', [null, null]],
  ['off', [2, null]],
])(
  'with dependencies=%s, a write that overtakes its cause shows %j until the retransmission',
  (dependencies, shown) => {
    const sites = new Sites({ values: { dependencies } });
    expect(overtakeCause(sites)).toEqual(shown);

    sites.advance(100);
    expect(sites.valuesAt('n3', 'y', 'x')).toEqual([2, 1]);
  },
);

test.each([
  ['list', 3],
  ['vector', null],
])('with dependencies=%s, a write whose cause follows an unrelated lost write shows %j', (dependencies, shown) => {
  const sites = new Sites({ values: { dependencies } });
  sites.client('n1')('unrelated', 1);
  sites.intercept('n1', 'n3');
  const client = sites.client('n1');
  client('x', 2);
  client('y', 3);
  sites.settle();
  expect(sites.peek('n3', 'y')).toBe(shown);
});

test('a context that exceeds its limit becomes a vector', () => {
  const sites = new Sites({ values: { maxDependencies: 2 } });
  const writer = sites.client('n1');
  const reader = sites.client('n1');
  for (const value of [1, 2, 3]) {
    writer('x', value);
    reader('x');
  }
  reader('y', 1);
  expect(sites.lastContext).toEqual([{ key: 'x', time: 3, origin: 'n1', sequence: 3, andEarlier: true }]);
});

test.each([1, 1000])('a backlog survives restarts and then drains, with compactEvery=%i', (compactEvery) => {
  const sites = new Sites({ values: { compactEvery, batch: 2 } });
  const client = sites.client('n1');
  sites.isolate('n3');
  for (let value = 1; value <= 9; value++) {
    client('a', value);
    sites.settle();
  }
  for (const name of sites.names) sites.restart(name);
  sites.heal();

  sites.advance(100);
  expect(sites.held('n1', 'n2', 'n3')).toEqual([9, 9, 9]);
  sites.advance(100);
  expect(sites.names.flatMap((name) => sites.timers(name))).toEqual([]);
});

test('a write with a malformed or unknown dependency is refused', () => {
  const sites = new Sites();
  const unknown = { key: 'x', time: 1, origin: 'n2', sequence: 1 };
  const results = [7, [null], [unknown]].map((after) => sites.call('n1', { ...write(1), after }));
  expect([...results, sites.peek('n1')]).toEqual(['code 12', 'code 12', 'code 11', null]);
});

testBugScripts(
  causal,
  [
    {
      bug: 'reads-not-in-context',
      claim: 'a write is visible without the value that its client read',
      script: overtakeCause,
      right: [null, null],
      wrong: [2, null],
    },
    {
      bug: 'newer-version-satisfies',
      claim: 'a concurrent write of x lets z appear without its indirect cause y',
      script(sites) {
        const first = sites.client('n1');
        const other = sites.client('n3');
        first('y', 1);
        first('x', 1);
        sites.intercept('n1', 'n3');
        other('x', 2);
        other('x', 3);
        first('z', 1);
        sites.settle();
        return sites.valuesAt('n3', 'z', 'y');
      },
      right: [null, null],
      wrong: [1, null],
    },
    {
      bug: 'clock-not-merged',
      claim: 'a client does not read its own write',
      script(sites) {
        sites.client('n2')('x', 1);
        sites.settle();
        const client = sites.client('n1');
        return [client('x'), client('x', 2), client('x')];
      },
      right: [1, 2, 2],
      wrong: [1, 2, 1],
    },
    {
      bug: 'tie-by-arrival',
      claim: 'two sites exchange their concurrent writes and diverge',
      script(sites) {
        sites.client('n1')('a', 1);
        sites.client('n2')('a', 2);
        sites.settle();
        return sites.held('n1', 'n2');
      },
      right: [2, 2],
      wrong: [2, 1],
    },
    {
      bug: 'ack-while-pending',
      claim: 'a site that restarts never gets the write that was waiting',
      script(sites) {
        overtakeCause(sites);
        sites.restart('n3');
        sites.advance(1000);
        return sites.valuesAt('n3', 'y', 'x');
      },
      right: [2, 1],
      wrong: [null, 1],
    },
  ],
  { Cluster: Sites },
);
