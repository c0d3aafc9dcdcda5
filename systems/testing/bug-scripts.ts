/**
 * Scripted demonstrations of planted bugs. Each script runs twice with the same options: on the correct system (the
 * control run) and with the bug. The options default to those that the bug declares.
 */
import { expect, test } from 'vitest';
import type { Json } from '../../src/core/json.ts';
import type { ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { ProtocolSystem } from '../../src/protocol/system.ts';
import { type ClusterOptions, TestCluster } from './cluster.ts';

export interface BugScript<C> {
  readonly bug: string;
  /** A sentence that describes the bug's effect. It is used as the title of the test. */
  readonly claim: string;
  readonly options?: ClusterOptions;
  readonly script: (cluster: C) => Json;
  /** The script's expected result without the bug (`right`) and with it (`wrong`). */
  readonly right: Json;
  readonly wrong: Json;
}

interface BugScriptOptions<C> {
  /** The system's subclass of `TestCluster`, if it has one. */
  readonly Cluster?: new (options: ClusterOptions) => C;
  /**
   * Whether to compare the traces of both runs with `testdata/bug-NAME.txt`. A failing test prints the traces either
   * way.
   */
  readonly savesTraces?: boolean;
  /** Filters the trace lines. By default all are shown. */
  readonly isShown?: (line: string) => boolean;
}

/** Registers a test for each script, plus one test that checks that every planted bug has a script. */
export function testBugScripts<D extends ProtocolTypes, C extends TestCluster<D> = TestCluster<D>>(
  system: ProtocolSystem<D>,
  scripts: readonly BugScript<C>[],
  { Cluster, savesTraces = false, isShown = () => true }: BugScriptOptions<C> = {},
): void {
  const run = ({ bug, options, script }: BugScript<C>, isPlanted: boolean) => {
    const values = { ...system.bugs.find(({ name }) => name === bug)?.options, ...options?.values };
    const all = { ...options, values, traceActions: true, bug: isPlanted ? bug : null };
    const cluster = Cluster === undefined ? (new TestCluster(system, all) as C) : new Cluster(all);
    return { result: script(cluster), lines: cluster.takeTrace().filter(isShown) };
  };

  test.each(scripts.map((script) => [script.bug, script.claim, script] as const))(
    '%s: %s, but not in the control run',
    async (bug, _claim, script) => {
      const right = run(script, false);
      const wrong = run(script, true);
      const trace = ['The correct node:', ...right.lines, '', `With the bug ${bug}:`, ...wrong.lines, ''].join('\n');

      // oxlint-disable-next-line vitest/valid-expect -- The second argument is the message of a failure.
      expect([right.result, wrong.result], trace).toEqual([script.right, script.wrong]);
      if (!savesTraces) return;
      await expect(trace).toMatchFileSnapshot(`testdata/bug-${bug}.txt`);
    },
  );

  test('every planted bug has a script, unless the host implements it', () => {
    const planted = system.bugs.filter(({ sync }) => sync === undefined).map(({ name }) => name);
    expect(new Set(scripts.map(({ bug }) => bug))).toEqual(new Set(planted));
  });
}
