/**
 * Signs that a node broke a rule of its protocol or lost a thread. Most come from guessed message fields, polled status
 * and logs, so they only explain a failure. `--fail-on` can make those from a status, and an exit after a stall, fail
 * the run. The guessed ones never do.
 */

/** Causes come before their consequences. */
export const warningKinds = [
  'dead-thread',
  'term-regression',
  'double-vote',
  'minority-election',
  'multiple-leaders',
  'lost-entry',
  'outdated-candidate',
  'minority-commit',
  'early-decision',
  'outdated-leader',
  'discarded-commit',
  'replaced-commit',
  'conflicting-decision',
  'exit-after-stall',
] as const;

export interface NodeWarning {
  readonly kind: (typeof warningKinds)[number];
  /** When the problem started, as far as is known, in nanoseconds since the start of the run. */
  readonly at: number;
  readonly nodes: readonly string[];
  /** 0 if the warning concerns no term. */
  readonly term: number;
  readonly group?: string;
  readonly text: string;
  /** Set if the nodes' own status has shown the broken rule, so that nothing was guessed. */
  readonly isFromStatus?: true;
}

/** A term that a node must remember, and what it did in that term. */
export interface DurableTerm {
  readonly term: number;
  readonly by: 'leading' | 'voting in' | 'following in';
}

/** What a node was seen to do. `group` is undefined in a cluster without groups. */
interface NodeAction {
  readonly at: number;
  readonly node: string;
  readonly term: number;
  readonly group?: string | undefined;
}

const maxWarnings = 50;

/** Collects warnings, and has the rules that apply to both messages and status. */
export class NodeWarnings {
  readonly #warnings = new Map<string, NodeWarning>();
  /** The first leader of each term and group. */
  readonly #leaders = new Map<string, string>();
  readonly #termName: string;

  constructor(termName = 'term') {
    this.#termName = termName;
  }

  get all(): readonly NodeWarning[] {
    return [...this.#warnings.values()];
  }

  /** Returns whether the node is the first leader of its term. Otherwise adds a warning that ends with `advice`. */
  addLeader(seen: NodeAction, advice = ''): boolean {
    const { node, term, group } = seen;
    const first = this.#leaders.get(`${term} ${group}`) ?? node;
    this.#leaders.set(`${term} ${group}`, first);
    if (first !== node)
      this.add(
        'multiple-leaders',
        seen,
        `${first} and ${node} both led ${this.#termName} ${term}${ofGroup(group)}.${advice}`,
        [first, node],
      );
    return first === node;
  }

  addRegression(seen: NodeAction, before: DurableTerm, hasRestarted: boolean): void {
    const now = `${hasRestarted ? 'restarted in' : 'went back to'} ${this.#termName} ${seen.term}${ofGroup(seen.group)}`;
    this.add('term-regression', seen, `${seen.node} ${now} after ${before.by} ${this.#termName} ${before.term}.`);
  }

  /** Keeps one warning of each kind per node and term, except that each regression counts. */
  add(kind: NodeWarning['kind'], seen: NodeAction, text: string, nodes: readonly string[] = [seen.node]): void {
    const { at, node, term, group } = seen;
    const key = kind === 'term-regression' ? text : `${kind} ${node} ${term} ${group}`;
    if (this.#warnings.size < maxWarnings && !this.#warnings.has(key))
      this.#warnings.set(key, { kind, at, nodes, term, text, ...(group === undefined ? {} : { group }) });
  }
}

const ofGroup = (group: string | undefined): string => (group === undefined ? '' : ` of ${group}`);
