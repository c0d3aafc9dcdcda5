/**
 * Detects false suspicions among real nodes. A suspicion means that one node presumes an incarnation of another dead. A
 * node logs each suspicion before acting on it, so the record survives a kill. A suspicion is correct only if the
 * harness saw the incarnation end before the suspicion was logged. An incarnation counts as alive while it is starting,
 * and after SIGKILL until the harness sees it end.
 */
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { logReader, parseSuspicion } from '../../core/logs/log-lines.ts';
import type { Observation } from '../../core/observed/observations.ts';
import { type Instant, instant } from '../../core/time.ts';
import { LogFollower } from './node-log.ts';

export interface WatchedCluster {
  now(): Instant;
  /** Returns the number of the node's running incarnation, or null. See `RealNode.incarnation`. */
  incarnationOf(node: NodeId): number | null;
  observe(observation: Observation): void;
}

export class SuspicionWatch {
  readonly #cluster: WatchedCluster;
  readonly #logs: ReadonlyMap<NodeId, LogFollower>;
  /** When each incarnation was seen to end. A key is a node and an incarnation number, as in `n1 2`. */
  readonly #ends = new Map<string, Instant>();
  #hasFailed = false;

  /** `folders` maps each node to the folder that holds its log. */
  constructor(folders: ReadonlyMap<NodeId, string>, cluster: WatchedCluster) {
    this.#cluster = cluster;
    this.#logs = new Map([...folders].map(([node, folder]) => [node, new LogFollower(folder)]));
  }

  /** Must be called as soon as an incarnation is known to have ended. */
  ended(node: NodeId, life: number): void {
    // Read the logs before recording the end. A suspicion that is already in a log may have preceded the end, whatever
    // its timestamp says.
    this.readLogs();
    this.#ends.set(`${node} ${life}`, this.#cluster.now());
  }

  /** Reports the false suspicions that were logged since the last call. */
  readLogs(): void {
    for (const [node, log] of this.#logs) {
      const parse = logReader(node, 0);
      for (const line of this.#readLines(node, log)) {
        const { at, text } = parse(line);
        const presumed = parseSuspicion(text);
        if (presumed === null || at > (this.#ends.get(`${presumed.suspect} ${presumed.life}`) ?? Infinity)) continue;
        const wasAlive = this.#cluster.incarnationOf(presumed.suspect) === presumed.life;
        const seenAt = instant(Math.min(at, this.#cluster.now()));
        this.#cluster.observe({ kind: 'false-suspicion', node, ...presumed, at: seenAt, wasAlive });
      }
    }
  }

  #readLines(node: NodeId, log: LogFollower): readonly string[] {
    try {
      return log.readLines();
    } catch (error) {
      if (!this.#hasFailed) this.#cluster.observe({ kind: 'unreadable-log', node, error: messageOf(error) });
      this.#hasFailed = true;
      return [];
    }
  }
}
