/** Creates the watches of a run, and passes every inspection and every mark to those that need it. */
import { UsageError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import { isLeading } from '../../../core/inspection.ts';
import type { Instant } from '../../../core/time.ts';
import type { Cluster, World } from '../../../environments/environment.ts';
import type { Faults } from '../../../environments/faults.ts';
import type { Phase } from '../../history/phase.ts';
import { describeWriters } from '../../judge/coverage/fault-coverage.ts';
import { ViolationWatch } from './violation-watch.ts';
import { byzantineNodes, honestNodes } from '../../plan/byzantine.ts';
import { type Test, primaryTargets } from '../../plan/plan.ts';
import type { Journal } from '../../history/journal.ts';
import type { Mark } from '../../history/marks.ts';
import { FaultInjector } from '../fault-injector.ts';
import { DiskRecoveryWatch, mayEndDiskExcuses } from './disk-recovery-watch.ts';
import { GroupWatch } from './group-watch.ts';
import { LeaderWatch, MajorityWatch } from './leader-watch.ts';
import { isRealStore } from '../../plan/recovery.ts';
import { watchRoles } from './role-watch.ts';
import { TermWatch } from './term-watch.ts';
import { TimingWatch } from './timing-watch.ts';
import { VersionWatch } from './version-watch.ts';
import { WriterWatch } from './writer-watch.ts';

interface WatchedRun {
  readonly test: Test;
  readonly cluster: Cluster;
  readonly world: World;
  readonly faults: Faults;
  readonly journal: Journal;
  readonly phase: Phase;
  readonly injector: Pick<FaultInjector, 'active'>;
  readonly mark: (mark: Mark) => Instant;
}

export class Watches {
  readonly #run: WatchedRun;
  readonly violations: ViolationWatch;
  readonly groups: GroupWatch;
  readonly terms: TermWatch;
  readonly versions: VersionWatch;
  readonly leaders: LeaderWatch;
  /** Undefined unless the system is a store. */
  readonly timing: TimingWatch | undefined;
  /** Detects whether the store has several writers and no leader. Undefined unless the system is a store. */
  readonly writers: WriterWatch | undefined;
  /** Undefined unless the excuse for a disk error can end. */
  readonly disks: DiskRecoveryWatch | undefined;
  /** One mark for each member id that a node of a store has reported. */
  readonly members: Map<string, Mark> = new Map();

  constructor(run: WatchedRun) {
    const { test, cluster, world, faults, journal, mark } = run;
    this.#run = run;
    this.groups = new GroupWatch(mark);
    this.violations = new ViolationWatch(test, () => journal.events);
    this.timing = cluster.world.timing && new TimingWatch(test, cluster.world.timing, world.now());
    this.terms = new TermWatch(test.system.kind, honestNodes(test), test.system.vocabulary?.term);
    const versioned = test.plan.upgradeFrom === undefined ? [] : cluster.nodes;
    this.versions = new VersionWatch(versioned, faults, (one) => run.phase === 'end' || mark(one));
    if (test.system.kind === 'store')
      this.writers = new WriterWatch(test.system, world, (writers, group) => this.#declareLeaderless(writers, group));
    if (cluster.simulation !== undefined && mayEndDiskExcuses(test))
      this.disks = new DiskRecoveryWatch(test, cluster.simulation, (observation) =>
        mark({ mark: 'observation', observation }),
      );
    this.leaders = this.#watchLeaders(run);
  }

  marked(now: Instant, mark: Mark): void {
    this.terms.marked(mark);
    this.versions.marked(mark);
    this.writers?.marked(mark);
    this.timing?.marked(now, mark);
    this.disks?.marked(now, mark);
  }

  #watchLeaders({ test, cluster: { nodes }, world, faults, mark }: WatchedRun): LeaderWatch {
    // A majority is not enough for progress if some of its nodes are Byzantine.
    const areAllHonest = byzantineNodes(test).length === 0;
    const majority = new MajorityWatch({
      nodes,
      servers: nodes.filter((node) => test.system.servesClients?.(node) !== false),
      groups: this.groups,
      operationTimeout: test.plan.operationTimeout,
      active: () => (this.#run.phase === 'main' && areAllHonest ? this.#run.injector.active : []),
      mark,
    });
    const recordRole = isRealStore(test) ? watchRoles(mark) : undefined;
    return new LeaderWatch(
      nodes,
      faults,
      (leader) => mark({ mark: 'leader', ...leader }),
      (node, inspection) => {
        this.groups.inspected(node, inspection);
        recordRole?.(node, inspection);
        this.timing?.inspected(node, inspection);
        if (inspection !== null) this.writers?.inspected(node, inspection);
        const id = inspection?.memberId;
        if (id !== undefined) this.members.set(`${node} ${id}`, { mark: 'member', node, id });
        this.terms.inspected(world.now(), node, inspection);
        majority.inspected(world.now(), node, inspection !== null && isLeading(inspection));
      },
    );
  }

  #declareLeaderless(writers: readonly NodeId[], group: string | undefined): void {
    const { test, cluster, mark } = this.#run;
    const { leaderless } = this.leaders;
    if (leaderless.has(group)) return;
    leaderless.add(group);
    cluster.store?.declareLeaderless(group);
    mark({ mark: 'leaderless', writers, ...(group === undefined ? {} : { group }) });
    const [target] = this.writers?.isBeforeFaults === true ? primaryTargets(test) : [];
    if (target !== undefined && this.groups.names.every((name) => leaderless.has(name)))
      throw new UsageError(
        `${target} cannot apply, because the store has no leader: ${describeWriters(writers)}. Choose a target other than primary.`,
      );
  }
}
