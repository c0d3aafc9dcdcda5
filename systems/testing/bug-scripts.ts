/**
 * Scripted demonstrations of planted bugs. Each script runs twice with the same options: on the correct system (the
 * control run) and with the bug. The options default to those that the bug declares.
 */
import type { Json } from '../../src/core/json.ts';
import type { Bug } from '../../src/protocol/system.ts';
import type { ClusterOptions } from './cluster.ts';

export interface BugScript<S, B extends string> {
  readonly bug: B;
  readonly claim: string;
  readonly options?: ClusterOptions;
  readonly script: (cluster: S) => Json;
  /** The script's expected result without the bug (`right`) and with it (`wrong`). */
  readonly right: Json;
  readonly wrong: Json;
}

export interface BugScriptResult {
  readonly right: Json;
  readonly wrong: Json;
  /** Human-readable traces of both runs. */
  readonly trace: string;
}

/** Runs the script without and with the bug. `isShown` filters the trace lines; by default all are shown. */
export function runBugScript<S extends { takeTrace(): string[] }, B extends string>(
  { bug, options, script }: BugScript<S, B>,
  bugs: readonly Pick<Bug, 'name' | 'options'>[],
  Cluster: new (options: ClusterOptions) => S,
  isShown: (line: string) => boolean = () => true,
): BugScriptResult {
  const planted = bugs.find(({ name }) => name === bug)?.options ?? {};
  const values = { ...(planted as ClusterOptions['values']), ...options?.values };
  const correct = new Cluster({ ...options, values, traceActions: true });
  const buggy = new Cluster({ ...options, values, traceActions: true, bug });
  const [right, wrong] = [script(correct), script(buggy)];
  const takeTrace = (cluster: S): readonly string[] => cluster.takeTrace().filter(isShown);
  const trace = ['The correct node:', ...takeTrace(correct), '', `With the bug ${bug}:`, ...takeTrace(buggy), ''].join(
    '\n',
  );
  return { right, wrong, trace };
}
