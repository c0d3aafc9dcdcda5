/**
 * Prevents a destructive workload from deleting a user's real data. harness has started the nodes, but a node may be a
 * proxy for a server outside the run, as a connection pooler is, or may have opened a user's data folder.
 *
 * A store is safe to use if it is empty before the definition's `setup`, or if it still serves its data after the nodes
 * have been cut off from everything outside the run. A simulation needs no such check, because its nodes are always cut
 * off.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ForeignDataError, UsageError, clauseOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { ControlTimeout } from '../stores/control.ts';
import type { SetupGuard } from '../stores/store-start.ts';

export interface OwnDataParts {
  /** Resolves to a phrase such as `2 keys`, or to null if the node has no user data. */
  readonly findUserData: (node: NodeId) => Promise<string | null>;
  /** Cuts all nodes off from everything outside the run, and resolves to false if that has failed. */
  readonly isolate: (() => Promise<boolean>) | undefined;
  /** The pauses between retries if a node does not answer, for example because it is still syncing. */
  readonly pausesMs?: readonly number[];
}

type Finding = { readonly node: NodeId } & (
  | { readonly data: string }
  | { readonly error: string; readonly isSlow: boolean }
);

/** Whether a node may have user data. A timeout counts too, because a large database is slow to dump. */
const suggestsData = (finding: Finding): boolean => 'data' in finding || finding.isSlow;

export class OwnDataCheck implements SetupGuard {
  readonly #parts: OwnDataParts;
  /** The nodes that had no user data. */
  readonly #cleared = new Set<NodeId>();
  #isIsolated = false;

  constructor(parts: OwnDataParts) {
    this.#parts = parts;
  }

  /**
   * Checks the nodes before the definition's `setup`. A node that answers with an error is checked again afterward,
   * because its dump may need tables that the setup creates.
   */
  async beforeSetUp(nodes: readonly NodeId[]): Promise<void> {
    const findings = await this.#survey(nodes);
    if (findings.some(suggestsData)) await this.#requireIsolation(findings);
  }

  afterSetUp(nodes: readonly NodeId[]): Promise<void> {
    return this.requireOwnData(nodes);
  }

  /**
   * Checks each node that is not yet known to be empty, and throws if it may have a user's data. May be called
   * repeatedly.
   */
  async requireOwnData(nodes: readonly NodeId[]): Promise<void> {
    const findings = this.#isIsolated ? [] : await this.#survey(nodes.filter((node) => !this.#cleared.has(node)));
    if (findings.length > 0) await this.#requireIsolation(findings);
  }

  /**
   * Cuts the nodes off from the outside, and queries those with data again. If they still answer, their data is inside
   * the run. Otherwise, or if they cannot be cut off, it throws a `ForeignDataError`.
   */
  async #requireIsolation(findings: readonly Finding[]): Promise<void> {
    const withData = findings.filter(suggestsData);
    this.#isIsolated = (await this.#parts.isolate?.()) === true;
    const again = this.#isIsolated ? await Promise.all(withData.map(({ node }) => this.#ask(node))) : [];
    const [finding] = this.#isIsolated
      ? withData.filter((_, index) => 'error' in again[index]!)
      : [...withData, ...findings];
    if (finding === undefined) return;
    const reason =
      'data' in finding
        ? `${finding.node} already has data (${finding.data}), and harness cannot show that this run has created it`
        : `harness cannot tell whether ${finding.node} already has data (${finding.error})`;
    throw new ForeignDataError(
      `No command was sent, because the workload deletes data and changes settings: ${reason}. If a node forwards to a server outside the run, or uses a folder of yours, give it a new one. If the data may be destroyed, add --set disposable=true.`,
    );
  }

  /** Returns a finding for each node that has data or has not answered. */
  async #survey(nodes: readonly NodeId[]): Promise<readonly Finding[]> {
    const answers = await Promise.all(nodes.map((node) => this.#ask(node)));
    for (const answer of answers) if (!('data' in answer || 'error' in answer)) this.#cleared.add(answer.node);
    return answers.filter((answer): answer is Finding => !this.#cleared.has(answer.node));
  }

  async #ask(node: NodeId): Promise<Finding | { readonly node: NodeId }> {
    const { findUserData, pausesMs = [200, 500, 1000] } = this.#parts;
    for (let attempt = 0; ; attempt++)
      try {
        const data = await findUserData(node);
        return data === null ? { node } : { node, data };
      } catch (error) {
        if (error instanceof UsageError) throw error;
        const isSlow = error instanceof ControlTimeout;
        if (isSlow || attempt === pausesMs.length) return { node, error: clauseOf(error), isSlow };
        await sleep(pausesMs[attempt]);
      }
  }
}
