/** The test cluster of ledger nodes on which the environment contracts run. */
import { afterEach, expect } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { milliseconds } from '../../src/core/time.ts';
import type { Cluster, Environment } from '../../src/environments/environment.ts';
import type { Result, Fault } from '../../src/environments/faults.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import type { System } from '../../src/protocol/system.ts';
import type { RequestBody } from '../../src/protocol/wire.ts';
import { clientId } from '../../src/protocol/wire.ts';
import { ledger } from '../fixtures/ledger.ts';

export type Reply = { readonly [field: string]: Json } | `undeliverable ${'before' | 'after'}` | 'silence';

/** Wraps a cluster in a promise API for tests. Promises settle in the cluster's time, which may be virtual. */
export class TestCluster {
  readonly cluster: Cluster;
  #fault = 0;
  #attempt = 0;
  #clients = 0;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.cluster.world.after(milliseconds(ms), resolve));
  }

  /** Sends a request from a new client. Resolves to `silence` if no response arrives within `timeoutMs`. */
  request(node: NodeId, body: RequestBody, timeoutMs = 2_000): Promise<Reply> {
    return new Promise((resolve) => {
      const attempt = ++this.#attempt;
      const finish = (reply: Reply): void => {
        connection.close();
        resolve(reply);
      };
      const connection = this.cluster.world.connect(clientId(this.#clients++), {
        reply: (answered, reply) => answered === attempt && finish(reply),
        undeliverable: (failed, when) => failed === attempt && finish(`undeliverable ${when}`),
      });
      this.cluster.world.after(milliseconds(timeoutMs), () => finish('silence'));
      connection.request(attempt, node, body);
    });
  }

  inject(fault: Fault): Promise<{ readonly id: number; readonly result: Result<string> }> {
    const id = ++this.#fault;
    return new Promise((resolve) => this.cluster.faults.inject(id, fault, (result) => resolve({ id, result })));
  }

  heal(id: number): Promise<Result<string>> {
    return new Promise((resolve) => this.cluster.faults.heal(id, resolve));
  }

  inspect(node: NodeId): Promise<Result<unknown>> {
    return new Promise((resolve) => this.cluster.faults.inspect(node, resolve));
  }

  peek(node: NodeId, key: string): Promise<Result<Json | undefined>> {
    return new Promise((resolve) => this.cluster.faults.peek(node, key, resolve));
  }

  /**
   * Returns the nodes that receive a broadcast from `from`. The broadcast is repeated, so that random packet loss does
   * not affect the result.
   */
  async reachedFrom(from: NodeId): Promise<readonly NodeId[]> {
    const text = `note ${++this.#attempt}`;
    for (let time = 0; time < 4; time++) await this.request(from, { type: 'note', text });
    await this.sleep(150);
    const reached: NodeId[] = [];
    for (const node of this.cluster.nodes) {
      const reply = await this.request(node, { type: 'notes' });
      if (typeof reply === 'object' && (reply['notes'] as string[]).includes(`${from} ${text}`)) reached.push(node);
    }
    return reached;
  }

  /** Waits until every node can reach every other node. */
  async connected(): Promise<void> {
    for (let turn = 0; turn < 40; turn++) {
      const counts = await Promise.all(this.cluster.nodes.map((node) => this.reachedFrom(node)));
      if (counts.every((reached) => reached.length === this.cluster.nodes.length - 1)) return;
    }
    throw new Error('the nodes did not connect');
  }
}

export const ok = (text: RegExp): unknown => ({ ok: true, value: expect.stringMatching(text) as unknown });

export const failed = (text: RegExp): unknown => ({ ok: false, error: expect.stringMatching(text) as unknown });

interface DeployOptions {
  readonly count?: number;
  readonly seed?: number;
  readonly values?: SystemOptions['values'];
  readonly system?: System;
  readonly directory?: string | null;
}

export interface ClusterFixture {
  /** Deploys a cluster, by default of three ledger nodes. It is disposed of after the test. */
  readonly deploy: (options?: DeployOptions) => Promise<Cluster>;
  /** Runs a scenario in the cluster's time. */
  readonly run: (cluster: Cluster, scenario: (driver: TestCluster) => Promise<void>) => Promise<void>;
}

export function clusterFixture(environment: () => Environment): ClusterFixture {
  let clusters: Cluster[] = [];
  afterEach(async () => {
    const open = clusters;
    clusters = [];
    for (const cluster of open) await cluster[Symbol.asyncDispose]();
  });
  return {
    deploy: async ({ count = 3, seed = 1, values = {}, system = ledger, directory = null } = {}) => {
      const options = { bug: null, values };
      const deployment = { system, options, bug: null, nodes: nodeNames(count), seed, directory };
      const cluster = await environment().deploy(deployment, new AbortController().signal);
      clusters.push(cluster);
      return cluster;
    },
    run: async (cluster, scenario) => {
      let failure: unknown = null;
      await cluster.run((finish) => {
        const driver = new TestCluster(cluster);
        const keepAlive = (): void => void cluster.world.after(milliseconds(5), keepAlive);
        keepAlive();
        void scenario(driver)
          .catch((error: unknown) => (failure = error ?? new Error('the scenario failed')))
          .finally(finish);
      });
      if (failure !== null) throw failure;
    },
  };
}
