/**
 * Takes a quiet point: polls the dumps of all nodes until they agree and stay the same, or until waiting longer cannot
 * help. All polls form one operation, so that shrinking cannot shorten the wait.
 */
import { groupBy } from '../../core/group-by.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import { type Duration, type Instant, inSeconds, milliseconds, nanoseconds, seconds } from '../../core/time.ts';
import type { Attempts } from '../../protocol/attempts.ts';
import type { Attempt, ClientContext, ClientEffects, ClientInput } from '../../protocol/client.ts';
import {
  type Absence,
  type Difference,
  type DumpRequest,
  type QuietPoint,
  identifyError,
  nameChange,
  pollTimeout,
  readDump,
} from '../../core/store-commands.ts';
import { classifyCode } from '../../protocol/outcomes.ts';
import type { NodeDump } from './command-calls.ts';
import { type CanonicalDump, compareDumps, toDigests, withoutExpiring } from './dumps.ts';

/** How long unexpected dumps must persist although the replicas report the same position, and how long an internal error must. */
const confirmationTime = seconds(1);
/** The pause between two polls is a quarter of the time that has passed, within these bounds. */
const pauses = { min: milliseconds(20), max: seconds(5) };
/**
 * While some nodes give no dump, for example during a restart, the other nodes are polled only this often. Dumping them
 * again and again would be most of the cost of a restart.
 */
const fullPollInterval = seconds(1);
/** Unexpected dumps count as final at the deadline only if they have not changed for this fraction of the wait. */
const minStableFraction = 1 / 3;
/** Only the first `maxDifferences` differences between dumps affect the verdict. Reports show up to `maxRecorded`. */
const maxDifferences = 5;
const maxRecorded = 50;
/**
 * Objects with a shorter TTL are not compared, because they may expire before the other nodes or the next poll read them.
 */
const minLifetime = pollTimeout + pauses.max;

type Failure = Omit<Absence, 'node'>;
type Answer = NodeDump | Failure | { readonly problem: string | null };
type Dumped = Extract<NodeDump, { readonly objects: unknown }> & { readonly node: NodeId };

/** The dumps of one poll, and how they compare. */
interface Poll extends Pick<QuietPoint, 'nodes' | 'abstained' | 'absent' | 'groups' | 'differences'> {
  readonly dumps: readonly Dumped[];
  /** The objects of one node of each group. */
  readonly objects: CanonicalDump;
  /** Whether the nodes of each group have reported the same position. Undefined if the store reports none. */
  readonly isCaughtUp: boolean | undefined;
}

/** A dump that was the same on all replicas, and the time at which it was requested. */
export interface AgreedDump {
  readonly objects: CanonicalDump;
  readonly askedAt: Instant;
  /** The replication position of each group, such as a Raft index, if the store has the hook `position`. */
  readonly positions?: ReadonlyMap<string, Json | undefined>;
}

export interface QuietPointOptions {
  readonly request: DumpRequest;
  readonly nodes: readonly NodeId[];
  readonly attempts: Attempts;
  /** The dump of the previous quiet point, if no command can have changed it since. */
  readonly expected: AgreedDump | undefined;
  /** Returns how far a clock fault may have moved any node's clock ahead. Objects with a TTL expire that much earlier. */
  readonly clockLead?: (() => Duration) | undefined;
  readonly showDifference?: ClientContext['showDifference'];
}

export class QuietPointCall {
  /** The dump on which all nodes have agreed. Set when the call ends. */
  agreed: AgreedDump | undefined;
  readonly #options: QuietPointOptions;
  readonly #startedAt: Instant;
  readonly #pending = new Map<Attempt, NodeId>();
  #answers = new Map<NodeId, Answer>();
  #last: Poll | undefined;
  #since: Instant;
  #askedAt: Instant;
  /** When the replicas were first seen to have caught up since their dumps last changed. */
  #caughtUpAt: Instant | undefined;
  #changing: Difference | undefined;
  /** The internal error of the last poll, and when it was first seen. */
  #internal: (NonNullable<QuietPoint['internal']> & { readonly since: Instant }) | undefined;
  /** Set while the nodes verify their data. */
  #result: QuietPoint | undefined;
  #isDone = false;

  constructor(options: QuietPointOptions, now: Instant) {
    this.#options = options;
    this.#startedAt = now;
    this.#since = now;
    this.#askedAt = now;
  }

  step(now: Instant, input: ClientInput, effects: ClientEffects): void {
    if (this.#isDone) return;
    if (input.kind === 'invoke' || (input.kind === 'timer' && this.#pending.size === 0)) {
      const absent = now - this.#askedAt < fullPollInterval ? (this.#last?.absent ?? []) : [];
      if (absent.length === 0 || absent.length === this.#options.nodes.length) return this.#pollAll(now, effects);
      return this.#ask(
        absent.map(({ node }) => node as NodeId),
        null,
        effects,
      );
    }
    if (input.kind === 'timer') {
      for (const node of this.#pending.values())
        this.#answers.set(node, { error: 'no response in time', isRefused: false });
      this.#pending.clear();
    } else {
      const node = this.#pending.get(input.attempt);
      if (node === undefined) return;
      this.#pending.delete(input.attempt);
      this.#answers.set(node, readAnswer(input));
    }
    if (this.#pending.size > 0) return;
    if (this.#result !== undefined) this.#end({ ...this.#result, ...this.#readVerification() }, effects);
    else if (this.#answers.size === this.#options.nodes.length) this.#judgePoll(now, effects);
    else if (this.#answers.values().some((answer) => 'error' in answer)) this.#pause(now, effects);
    else this.#pollAll(now, effects);
  }

  #pollAll(now: Instant, effects: ClientEffects): void {
    this.#askedAt = now;
    this.#ask(this.#options.nodes, null, effects);
  }

  #pause(now: Instant, effects: ClientEffects, time?: number): void {
    const backoff = Math.min(pauses.max, Math.max(pauses.min, (now - this.#startedAt) / 4));
    effects.setTimer('answer', nanoseconds(Math.ceil(Math.max(1, time ?? backoff))));
  }

  #ask(nodes: readonly NodeId[], value: Json, effects: ClientEffects): void {
    this.#answers = new Map();
    effects.setTimer('answer', pollTimeout);
    for (const node of nodes) this.#pending.set(this.#options.attempts.open(node, 'harmless'), node);
    for (const [attempt, node] of this.#pending) effects.request(attempt, node, { type: readDump, value });
  }

  #judgePoll(now: Instant, effects: ClientEffects): void {
    const { request, nodes } = this.#options;
    const expected = this.#findExpected(now);
    const poll = comparePoll(nodes, this.#answers, maxDifferences);
    const isRepeated = this.#follow(now, poll);
    const changes =
      isAgreed(poll) && expected !== undefined ? compareDumps(expected, poll.objects, maxDifferences) : [];
    const isExpected = isAgreed(poll) && changes.length === 0;
    const error = { ...this.#findMistake(), ...this.#followInternalError(now) };
    const end = Object.keys(error).length > 0 ? 'unsettled' : this.#findEnd(now, poll, changes, isRepeated);
    this.#options.showDifference?.(end === undefined ? (poll.differences[0] ?? changes[0])?.object : undefined);
    if (end === undefined) {
      const settling = isExpected && this.#isInStep(poll) ? this.#since + request.settlesFor - now : undefined;
      return this.#pause(now, effects, settling);
    }
    const { dumps, objects, isCaughtUp: _, ...compared } = poll;
    const changing = end === 'unsettled' && this.#changing !== undefined ? { changing: this.#changing } : {};
    const result = {
      since: this.#since,
      end,
      ...compared,
      // The checker compares these digests with the previous ones, so objects that may have expired are recorded as null.
      digests: toDigests({ ...objects, ...listExpired(this.#options.expected?.objects, expected) }),
      ...(dumps.length > 0 && dumps.every(({ isSmall }) => isSmall) && { isSmall: true as const }),
      changes,
      ...this.#findFurther(poll, changes, expected),
      ...changing,
      ...error,
    };
    if (isAgreed(poll) && end !== 'unsettled')
      this.agreed = {
        objects,
        askedAt: this.#askedAt,
        positions: new Map(dumps.map(({ group, position }) => [group, position])),
      };
    if (request.verifies !== true || end !== 'agreed' || dumps.length === 0) return this.#end(result, effects);
    this.#result = result;
    this.#ask(
      dumps.map(({ node }) => node),
      'verify',
      effects,
    );
  }

  #findFurther(
    { differences, objects }: Poll,
    changes: readonly Difference[],
    expected: CanonicalDump = {},
  ): Pick<QuietPoint, 'further' | 'hasMoreDifferences'> {
    if (differences.length + changes.length < maxDifferences) return {};
    const all =
      changes.length > 0
        ? compareDumps(expected, objects, maxRecorded + 1)
        : comparePoll(this.#options.nodes, this.#answers, maxRecorded + 1).differences;
    return {
      further: all.slice(maxDifferences, maxRecorded),
      ...(all.length > maxRecorded && { hasMoreDifferences: true }),
    };
  }

  /** Returns the previous dump, without the objects that may have expired since then on some node's clock. */
  #findExpected(now: Instant): CanonicalDump | undefined {
    const { expected, clockLead } = this.#options;
    if (expected === undefined) return undefined;
    return withoutExpiring(expected.objects, inSeconds(nanoseconds(now - expected.askedAt + (clockLead?.() ?? 0))));
  }

  /** Compares a poll with the previous one. Returns whether every node has given the same answer. */
  #follow(now: Instant, poll: Poll): boolean {
    const last = this.#last;
    this.#last = poll;
    const hasSameNodes = last?.nodes.join() === poll.nodes.join();
    const [change] = hasSameNodes
      ? poll.dumps.flatMap(({ objects }, index) => compareDumps(last.dumps[index]!.objects, objects, 1))
      : [];
    const isRepeated = hasSameNodes && change === undefined;
    if (!isRepeated) {
      this.#since = now;
      this.#caughtUpAt = undefined;
      this.#changing = change;
    }
    if (poll.isCaughtUp === true && poll.absent.length === 0) this.#caughtUpAt ??= now;
    return isRepeated;
  }

  /** Whether no replica is known to lag. Equal dumps alone do not show that, because later writes may cancel out. */
  #isInStep(poll: Poll): boolean {
    return poll.isCaughtUp === undefined || this.#caughtUpAt !== undefined;
  }

  #findEnd(
    now: Instant,
    poll: Poll,
    [change]: readonly Difference[],
    isRepeated: boolean,
  ): QuietPoint['end'] | undefined {
    const { request } = this.#options;
    // The search has already reported a known change. If this one is only late data, any failure that follows from it
    // is cleared by a control run.
    const isKnown = change !== undefined && request.known?.includes(nameChange(change)) === true;
    const { settlesFor, within, givesUpAfter = isKnown ? confirmationTime : Infinity } = request;
    const isExpected = isAgreed(poll) && change === undefined;
    const stableFor = now - this.#since;
    const hasSettled = isRepeated && stableFor >= settlesFor;
    if (isExpected && hasSettled && this.#isInStep(poll)) return 'agreed';
    const hasGivenUp = hasSettled && stableFor >= givesUpAfter && poll.absent.length === 0 && poll.isCaughtUp !== false;
    // In a trial of shrinking, stop early if a node does not answer at all, because a hung node may keep a core busy.
    // The final run of the shrunk script waits longer.
    const isSilent = givesUpAfter < Infinity && stableFor >= pollTimeout && poll.absent.some((one) => !one.isRefused);
    if (isSilent) return 'unsettled';
    const isLate = hasGivenUp || now - this.#startedAt >= within + settlesFor;
    const isConfirmed = poll.isCaughtUp === true && now - (this.#caughtUpAt ?? now) >= confirmationTime;
    if (hasSettled && isConfirmed && (isLate || !this.#mayBeLoading(poll))) return 'caught-up';
    if (!isLate) return undefined;
    return !isExpected && hasSettled && (hasGivenUp || stableFor >= minStableFraction * within)
      ? 'deadline'
      : 'unsettled';
  }

  /**
   * Whether the nodes may still be replaying their logs after a restart. They can then have equal positions and equal
   * dumps that both lack data. Missing data is therefore reported before the deadline only if the position has reached
   * that of the previous dump.
   */
  #mayBeLoading({ dumps, differences }: Poll): boolean {
    const earlier = this.#options.expected?.positions;
    return (
      differences.length === 0 &&
      dumps.some(({ group, position }) => !hasReached(position, earlier?.get(group) ?? position))
    );
  }

  #findMistake(): Pick<QuietPoint, 'mistake' | 'isTooLarge'> {
    return [...this.#answers.values()].find((answer) => 'mistake' in answer) ?? {};
  }

  /**
   * Returns an internal error that has persisted. A single one proves nothing: a replica that is still applying a schema
   * change may fail to read its catalog.
   */
  #followInternalError(now: Instant): Pick<QuietPoint, 'internal'> {
    const [internal] = [...this.#answers].flatMap(([node, answer]) =>
      'isInternal' in answer ? { node, error: answer.error } : [],
    );
    const [current, previous] = [internal, this.#internal].map((one) => one && identifyError(one.error));
    if (current !== previous) this.#internal = internal && { ...internal, since: now };
    return internal !== undefined && now - (this.#internal?.since ?? now) >= confirmationTime ? { internal } : {};
  }

  #readVerification(): Pick<QuietPoint, 'verified' | 'verifyError' | 'mistake'> {
    const results = [...this.#answers].flatMap(([node, answer]) =>
      'problem' in answer ? [[node, answer.problem] as const] : [],
    );
    const failure = [...this.#answers.values()].find((answer) => 'error' in answer);
    return {
      verified: Object.fromEntries(results),
      ...(failure && { verifyError: failure.error }),
      ...this.#findMistake(),
    };
  }

  #end(value: QuietPoint, effects: ClientEffects): void {
    this.#isDone = true;
    effects.clearTimer('answer');
    effects.complete({ type: 'ok', value });
  }
}

const isAgreed = ({ absent, differences }: Poll): boolean => absent.length + differences.length === 0;

function readAnswer(input: Extract<ClientInput, { readonly attempt: Attempt }>): Answer {
  if (input.kind === 'undeliverable') return { error: input.why, isRefused: input.when === 'before' };
  const { result, text, code } = input.body;
  if (result !== undefined) return result as Answer;
  return { error: typeof text === 'string' ? text : 'an error', isRefused: classifyCode(Number(code)) === 'definite' };
}

/** Returns the objects that may have expired since the previous dump, each with the value null. */
const listExpired = (previous: CanonicalDump = {}, expected: CanonicalDump = {}): CanonicalDump =>
  Object.fromEntries(Object.entries(expected).filter(([name, facets]) => facets === null && previous[name] !== null));

/** Whether a replication position is at or past an earlier one. Positions that are not numeric must be equal. */
const hasReached = (position: Json | undefined, earlier: Json | undefined): boolean =>
  JSON.stringify(position) === JSON.stringify(earlier) || Number(position) >= Number(earlier);

const haveSamePosition = (members: readonly Dumped[]): boolean =>
  new Set(members.map(({ position }) => JSON.stringify(position))).size === 1;

function comparePoll(nodes: readonly NodeId[], answers: ReadonlyMap<NodeId, Answer>, limit: number): Poll {
  const all = nodes.map((node) => ({ node, ...(answers.get(node) as Answer) }));
  const dumps = all
    .filter((one): one is Dumped => 'objects' in one)
    .map((one) => ({ ...one, objects: withoutExpiring(one.objects, inSeconds(nanoseconds(minLifetime))) }));
  // The leader's dump comes first, because reports show the others as deviations from it.
  const leadersFirst = dumps.toSorted((one, other) => Number(other.leads) - Number(one.leads));
  const groups = [...groupBy(leadersFirst, ({ group }) => group).values()];
  const differences = groups.flatMap(([first, ...others]) =>
    others.flatMap(({ node, objects }) =>
      compareDumps(first.objects, objects, limit).map((one) => ({
        ...one,
        nodes: [first.node, node] as const,
      })),
    ),
  );
  const objects = groups.flatMap(([{ group, objects: own }]) =>
    Object.entries(own).map(([name, facets]) => [groups.length > 1 ? `${name} (${group})` : name, facets] as const),
  );
  const hasPositions = dumps.length > 0 && dumps.every(({ position }) => position !== undefined);
  return {
    dumps,
    objects: Object.fromEntries(objects),
    nodes: dumps.map(({ node }) => node),
    abstained: all.filter((one) => 'abstains' in one).map(({ node }) => node),
    absent: all.filter((one) => 'error' in one),
    groups: groups.filter(({ length }) => length > 1).length,
    differences: differences.slice(0, limit),
    isCaughtUp: hasPositions ? groups.every(haveSamePosition) : undefined,
  };
}
