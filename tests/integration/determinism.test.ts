/** Tests the determinism check on a deterministic system and on a nondeterministic one. */
import { describe, expect, it } from 'vitest';
import { milliseconds } from '../../src/core/time.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { type Step, type SeedThread, runTwice } from '../../src/campaigns/seeds/determinism.ts';
import { type SeedResult, seedResult } from '../../src/campaigns/seed-result.ts';
import { expand } from '../../src/run/plan/expand.ts';
import { defaultCheckLimits } from '../../src/run/judge/models/model-reports.ts';
import { run } from '../../src/run/run.ts';
import type { ClientContext, ClientMachine } from '../../src/protocol/client.ts';
import type { ProtocolTypes, Protocol } from '../../src/protocol/protocol.ts';
import type { AnyProtocolSystem } from '../../src/protocol/system.ts';
import { workloads } from '../../workloads/index.ts';

/** Periodically sends a number to its peers, and acknowledges every request. */
const whispering = (number: (incarnation: number) => number): Protocol<ProtocolTypes> => ({
  name: 'whispering',
  start(_now, context, _records, effects) {
    effects.setTimer('whisper', milliseconds(50));
    return {
      step(_at, input, out) {
        if (input.kind === 'request') out.reply(input.id, { type: 'done' });
        if (input.kind !== 'timer') return;
        out.setTimer('whisper', milliseconds(50));
        for (const peer of context.nodes)
          if (peer !== context.self) out.send(peer, { type: `whisper ${number(context.life)}` });
      },
      inspect: () => ({ role: 'whisperer' }),
      peek: () => null,
    };
  },
});

class DirectClient implements ClientMachine {
  readonly #context: ClientContext;
  #attempt = 0;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  step(...[, input, effects]: Parameters<ClientMachine['step']>): void {
    const { home } = this.#context;
    if (input.kind === 'invoke') effects.request(++this.#attempt, home, { type: input.call.f });
    if (input.kind === 'reply') effects.complete({ type: 'ok', value: null }, home);
  }
}

const system = (protocol: Protocol<ProtocolTypes>): AnyProtocolSystem => ({
  kind: 'protocol',
  name: protocol.name,
  summary: 'Whispers.',
  protocol,
  client: (context) => new DirectClient(context),
  claims: () => [],
  options: [],
  bugs: [],
  operations: ['read', 'write', 'cas'],
});

/** Uses a new simulation for each run, as the threads do. */
function createThread(protocol: Protocol<ProtocolTypes>): SeedThread {
  const catalogue = {
    systems: { whispering: system(protocol) },
    workloads,
    nemeses: {
      none: { name: 'none', summary: '', needs: [], variants: [] },
    },
  };
  const { signal } = new AbortController();
  const runSeed = async (seed: number, steps: Step[]): Promise<SeedResult> => {
    const environment = simulation({ observe: (at, who, kind, input) => void steps.push({ at, who, kind, input }) });
    const choice = { ...environment, reason: '' };
    const request = { system: 'whispering', nodeCount: 2, timeLimit: 1, seed, set: { read: 1, write: 0, cas: 0 } };
    const test = expand(request, choice, catalogue);
    const limits = { ...defaultCheckLimits, workers: 0 };
    return seedResult(
      await run({ test, environment, resultsFolder: null, version: '', program: '', limits, signal }),
      [],
    );
  };
  return {
    run: (seed) => runSeed(seed, []),
    record: async (seed) => {
      const steps: Step[] = [];
      await runSeed(seed, steps);
      return steps;
    },
  };
}

describe('the determinism check', () => {
  it('passes a system that takes the same steps every time', async () => {
    const steady = createThread(whispering((incarnation) => incarnation));
    const result = await runTwice(steady, steady)(7);
    expect(result.kind).not.toBe('finding');
    expect(result.trace?.events).toBeGreaterThan(50);
  });

  it('reports the first differing step of a system that keeps state between runs', async () => {
    let count = 0;
    // The counter lives outside the state machine, so the next run inherits it.
    const leaky = createThread(whispering(() => ++count));
    const result = await runTwice(leaky, leaky)(7);
    expect(result.kind).toBe('finding');
    expect(result.headline).toMatch(/^The run is not deterministic: it produced the traces \w{16} and \w{16}\.$/);
    expect(result.reasons[0]).toMatch(
      /^The runs first differ at step \d+:\n {2}first run: {2}5\d\.\d{6} ms, n\d, peer: .*whisper \d+.*\n {2}second run: 5\d\.\d{6} ms, n\d, peer: .*whisper \d+.*\n {2}previous: {3}/,
    );
  });
});
