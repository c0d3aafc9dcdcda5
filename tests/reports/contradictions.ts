/**
 * Checks a report's data against the history and the node logs of its run. The checks follow the doc comments in
 * src/report/. Where those leave a choice, such as whether an operation at the edge of a period counts, a check accepts
 * the range of all choices.
 */
import { isDeepStrictEqual } from 'node:util';
import { runOperations } from '../../reports/operations/run-operations.ts';
import { listFaultRows } from '../../reports/fault-impact.ts';
import type { Interval, RoleChange } from '../../src/report/incident.ts';
import type { LongestOutages, Outage } from '../../src/report/run-report.ts';
import { visibleRoles } from '../../src/report/timeline.ts';
import { type Found, countIn, expectRange, isWithin, overlaps, period, seconds, sum } from './comparisons.ts';
import { figureChecks } from './figures.ts';
import {
  type Call,
  type Facts,
  type RecordedRun,
  type Statement,
  asksForWrite,
  collectFacts,
  divideByGroup,
  groupsOf,
  isWrite,
  listStatements,
  logPrecision,
  shownValue,
} from './recorded-facts.ts';

const describe = (call: Call): string => `${call.f} ${call.id} (${period(call)})`;
const trimmed = ({ from, to }: Interval): Interval => ({ from: from + logPrecision, to: to - logPrecision });

/** Returns the periods in which a node is drawn in each role. */
function drawnRoles({ report }: Facts, node: string): readonly (RoleChange & Interval)[] {
  const changes = visibleRoles(report).filter((change) => change.node === node);
  return changes.map((change, index) => ({ ...change, from: change.at, to: changes[index + 1]?.at ?? Infinity }));
}

/**
 * A node that is down or paused answers no operation that starts and ends in that time. Only the node that answered
 * counts, because a proxy or a redirect may take an operation away from the node that the client contacted first.
 */
function* checkSilence(facts: Facts): Found {
  const { report, successes } = facts;
  const silences = [
    ...(report.disruptions ?? []).map((one) => ({ ...one, to: one.to ?? Infinity })),
    ...report.plan.nodes
      .flatMap((node) => drawnRoles(facts, node))
      .map((span) => ({ ...span, state: span.role === '' ? 'down' : span.role })),
  ].filter(({ state }) => state === 'down' || state === 'paused');
  for (const silence of silences) {
    const answered = successes.find((call) => call.node === silence.node && isWithin(call, silence));
    if (answered) yield `${silence.node} is ${silence.state} ${period(silence)}, but answered ${describe(answered)}`;
  }
}

/** Every confirmed kill or pause is on the timeline, within the time of its fault, and the roles and logs agree. */
function* checkDowntime(facts: Facts): Found {
  const { report, faults, roleLines } = facts;
  const disruptions = (report.disruptions ?? []).map((one) => ({ ...one, to: one.to ?? Infinity }));
  for (const { id, fault, confirmedAt } of faults) {
    const isWholeNode = fault.kind === 'kill' || (fault.kind === 'pause' && fault.thread === undefined);
    if (!isWholeNode || confirmedAt === Infinity) continue;
    for (const node of fault.nodes)
      if (!disruptions.some((one) => one.fault === id && one.node === node))
        yield `the confirmed ${fault.kind} ${id} of ${node} is not on the timeline`;
  }
  for (const one of disruptions) {
    const name = `${one.node} is ${one.state} ${period(one)}`;
    const fault = faults.find(({ id }) => id === one.fault);
    if (!fault || one.to < one.from || !isWithin(trimmed(one), { from: fault.requestedAt, to: fault.healedAt + 1 }))
      if (one.to !== Infinity || fault?.healedAt !== Infinity) yield `${name}, outside the time of fault ${one.fault}`;
    const running = drawnRoles(facts, one.node).find((span) => span.role !== '' && overlaps(span, trimmed(one)));
    if (one.state === 'down' && running) yield `${name}, but is drawn as ${running.role} ${period(running)}`;
  }
  for (const node of report.plan.nodes) {
    const lines = roleLines.filter((line) => line.node === node);
    const drawn = drawnRoles(facts, node);
    for (const [index, { at, role }] of lines.entries()) {
      const logged = { from: at, to: lines[index + 1]?.at ?? Infinity };
      const running = drawn.find((span) => span.role !== '' && overlaps(span, trimmed(logged)));
      if (role?.role === 'down' && running)
        yield `${node} logged that it was down ${period(logged)}, but is drawn as ${running.role} ${period(running)}`;
    }
  }
}

/** A node is drawn as leader only while it claimed to be. So two leaders overlap only while both claimed it. */
function* checkLeaders(facts: Facts): Found {
  const { report, history, faults, marks } = facts;
  for (const { node, group, ...drawn } of runOperations(report, history).leaders) {
    const span = trimmed({ from: drawn.from * 1e9, to: (drawn.to ?? Infinity) * 1e9 });
    if (span.to <= span.from) continue;
    const name = `${node} is drawn as ${drawn.role} ${period(span)}`;
    // A log does not name groups, and the marks that do are polled later. So either may support the leader of a group.
    const sources = group === undefined ? [facts] : [facts, { ...facts, roleLines: [] }];
    const objections = sources.map((source) => findObjection(listStatements(source, node, group), span));
    if (!objections.includes(null)) yield `${name}, but ${objections[0]}`;
    const leadsGroup = marks.some(
      ({ mark }) =>
        mark.mark === 'groups' && mark.node === node && mark.groups.some((one) => one.name === group && one.leads),
    );
    if (group !== undefined && !leadsGroup) yield `${name}, but never claimed to lead that group`;
    for (const { id, fault, confirmedAt, healingAt } of faults) {
      const isPaused = fault.kind === 'pause' && fault.thread === undefined && fault.nodes.some((one) => one === node);
      if (isPaused && overlaps(span, { from: confirmedAt, to: healingAt })) yield `${name}, during its pause ${id}`;
    }
  }
}

/** Returns why a node's statements do not show that it led throughout a period, or null if they do. */
function findObjection(statements: readonly Statement[], { from, to }: Interval): string | null {
  if (statements.findLast(({ at }) => at <= from)?.leads !== true) return 'had not claimed that';
  const denial = statements.find(({ at, leads }) => !leads && at > from && at < to);
  return denial ? `its claim ended at ${seconds(denial.at)}` : null;
}

/** After a restart, a node has a role only once the new incarnation has stated one. */
function* checkRestarts(facts: Facts): Found {
  const { faults, marks, roleLines } = facts;
  // Each node went down at some time in the interval.
  const exits = [
    ...faults.flatMap(({ fault, requestedAt: from, confirmedAt: to }) =>
      fault.kind === 'kill' ? fault.nodes.map((node) => ({ node, from, to })) : [],
    ),
    ...roleLines.flatMap(({ node, at, role }) => (role?.role === 'down' ? { node, from: at, to: at } : [])),
    ...marks.flatMap(({ at, mark }) =>
      mark.mark === 'finding' && mark.kind === 'exit' ? { node: mark.node, from: mark.at, to: at } : [],
    ),
  ];
  for (const { node, from, to } of exits) {
    const next = drawnRoles(facts, node).find(
      (span) => span.to > to + logPrecision && !['', 'up', 'paused'].includes(span.role),
    );
    if (next === undefined) continue;
    const isStated = listStatements(facts, node).some(
      ({ at, leads }) => at >= from && at <= next.from + logPrecision && leads === next.leads,
    );
    if (!isStated)
      yield `${node} went down at ${seconds(from)}, and is drawn as ${next.role} ${period(next)} without saying so again`;
  }
}

/** Totals equal the sum of their parts. */
function* checkTotals({ report }: Facts): Found {
  const { counts, functions, operationErrors, losses, convergence, incidents, faults } = report;
  yield* expectRange('counts.operations', counts.operations, counts.ok + counts.fail + counts.info);
  for (const name of ['operations', 'ok', 'fail', 'info'] as const)
    yield* expectRange(`the sum of functions[].${name}`, sum(functions.map((one) => one[name])), counts[name]);
  for (const type of ['fail', 'info'] as const) {
    const errors = (operationErrors ?? []).filter((error) => error.type === type);
    yield* expectRange(`the sum of the ${type} errors`, sum(errors.map(({ count }) => count)), 0, counts[type]);
  }
  const total = losses?.count ?? 0;
  if (losses?.byGroup)
    yield* expectRange('the sum of losses.byGroup', sum(losses.byGroup.map(({ count }) => count)), total);
  if (convergence?.lostByGroup) {
    const parts = convergence.lostByGroup.map(({ count }) => count);
    yield* expectRange('the sum of convergence.lostByGroup', sum(parts), convergence.lost);
  }
  yield* expectRange('convergence.lost', convergence?.lost ?? 0, 0, total);
  // A run may lose writes that belong to no incident, for example if the system claims only eventual consistency.
  const shares = incidents.flatMap(({ lostWrites }) => lostWrites ?? []);
  yield* expectRange("the sum of the incidents' lost writes", sum(shares.map(({ count }) => count)), 0, total);
  for (const { count, operations } of shares)
    yield* expectRange('the number of listed lost writes', operations.length, Math.min(count, 20));
  const ids = shares.flatMap(({ operations }) => operations.map(({ id }) => id));
  for (const id of ids.filter((one, index) => ids.indexOf(one) !== index)) yield `write ${id} is listed as lost twice`;
  for (const { id, impact } of faults)
    yield* expectRange(`the lost writes of fault ${id}`, impact?.lostWrites ?? 0, 0, total);
}

/** The counts of operations, and the operations that incidents quote, are those of the history. */
function* checkCounts({ report, calls, faults }: Facts): Found {
  yield* expectRange('counts.operations', report.counts.operations, calls.length);
  yield* expectRange('the number of faults', report.faults.length, faults.length);
  for (const type of ['ok', 'fail', 'info'] as const) {
    const ofType = calls.filter((call) => call.type === type);
    yield* expectRange(`counts.${type}`, report.counts[type], ofType.length);
    for (const { f, [type]: count } of report.functions)
      yield* expectRange(
        `the ${type} count of ${f}`,
        count,
        countIn(ofType, (call) => call.f === f),
      );
  }
  // A checker may rename a function for its model, such as `increment` to `add`, so the names are not compared.
  const byId = new Map(calls.map((call) => [call.id, call]));
  for (const { evidence } of report.incidents ?? [])
    for (const { id, type, invokedAt, node } of 'operations' in evidence ? evidence.operations : []) {
      const call = byId.get(id);
      if (!isDeepStrictEqual([type, invokedAt, node], [call?.type, call?.from, call?.node]))
        yield `an incident quotes operation ${id} differently from the history`;
    }
}

/** The write outage in a fault's row agrees with the history, and with the outages of the whole run. */
function* checkFaultRows(facts: Facts): Found {
  const { report } = facts;
  const groups = divideByGroup(facts);
  for (const { id, begunAt: from, impact } of report.faults) {
    if (!impact?.writeGap) continue;
    const measured = { from, to: impact.until ?? facts.history.at(-1)?.time ?? from };
    const gaps = (impact.groups?.map((group) => groups.get(group) ?? facts) ?? [facts]).flatMap((own) =>
      listGaps(
        own.successes.filter((call) => isWrite(call) === true),
        measured,
      ),
    );
    const longest = Math.max(...gaps.map((gap) => gap.to - gap.from));
    // The row must also agree with the longest outages of writes that the report gives for the same calls.
    const own = report.outages?.byGroup?.filter(({ group }) => impact.groups?.includes(group)) ?? [report.outages];
    const reported = Math.max(
      0,
      ...own.flatMap((one) =>
        one?.writes ? Math.min(one.writes.to, measured.to) - Math.max(one.writes.from, from) : [],
      ),
    );
    yield* expectRange(`the write gap of fault ${id} (${period(measured)})`, impact.writeGap.length, reported, longest);
  }
}

/** A fault that hit only some groups is not charged with the lost writes or the new leaders of the others. */
function* checkFaultGroups(facts: Facts): Found {
  const { report } = facts;
  const groups = divideByGroup(facts);
  for (const { id, nodes, impact, begunAt } of report.faults) {
    const hit = nodes.flatMap((node) => groupsOf(facts, node, begunAt));
    if (!impact || hit.length === 0 || nodes.some((node) => groupsOf(facts, node, begunAt).length === 0)) continue;
    for (const leader of impact.newLeaders ?? [])
      if (!groupsOf(facts, leader, begunAt).some((group) => hit.includes(group)))
        yield `fault ${id} is credited with the leader ${leader} of another group`;
    if (!hit.every((group) => groups.has(group))) continue;
    if (!isDeepStrictEqual(new Set(impact.groups), new Set(hit)))
      yield `fault ${id} is not counted in the groups it hit`;
    const lost = (report.losses?.byGroup ?? []).filter(({ group }) => hit.includes(group));
    yield* expectRange(
      `the lost writes of fault ${id}`,
      impact.lostWrites ?? 0,
      0,
      sum(lost.map(({ count }) => count)),
    );
    const parts = impact.lostByGroup?.map(({ count }) => count);
    if (parts) yield* expectRange(`the sum of lostByGroup of fault ${id}`, sum(parts), impact.lostWrites ?? 0);
  }
}

/** Splits a period at the completions of `successes`. */
function listGaps(successes: readonly Call[], { from, to }: Interval): readonly Interval[] {
  const inside = successes.map((call) => call.to).filter((time) => time > from && time < to);
  const starts = [from, ...inside.toSorted((one, other) => one - other)];
  return starts.map((start, index) => ({ from: start, to: starts[index + 1] ?? to }));
}

/** No call succeeded during an outage, and no longer outage was left out, in the cluster or in any of its groups. */
function* checkOutages(facts: Facts): Found {
  const { outages } = facts.report;
  const groups = divideByGroup(facts);
  if (outages === undefined) return;
  yield* checkLongestOutages(facts, 'outages', outages);
  for (const [group, own] of groups)
    yield* checkLongestOutages(own, `outages.${group}`, outages.byGroup?.find((one) => one.group === group) ?? {});
  for (const [index, outage] of (outages.list ?? []).entries()) {
    const own = outage.group === undefined ? facts : groups.get(outage.group);
    if (own) yield* checkOutage(own, `outages.list[${index}]`, outage, outage.onlyWrites ? isWrite : () => true);
  }
}

function* checkLongestOutages(facts: Facts, name: string, outages: LongestOutages): Found {
  for (const [kind, counts] of [['all', (): boolean => true] as const, ['writes', isWrite] as const]) {
    const longest = outages[kind];
    const open = outages.open?.[kind];
    if (longest) yield* checkOutage(facts, `${name}.${kind}`, longest, counts);
    if (open) yield* checkOutage(facts, `${name}.open.${kind}`, open, counts);
    yield* checkLongest(facts, `${name}.${kind}`, longest ?? { from: 0, to: 0 }, counts);
  }
}

/** Whether more than half of the nodes can reach each other, directly or not, if these faults are all in effect. */
function leavesMajority(nodes: readonly string[], faults: Facts['faults']): boolean {
  const cut = faults.flatMap(({ fault }) => (fault.kind === 'partition' ? fault.cut : []));
  const halted = faults.flatMap(({ fault }): readonly string[] =>
    fault.kind === 'kill' || (fault.kind === 'pause' && fault.thread === undefined) ? fault.nodes : [],
  );
  const up = nodes.filter((node) => !halted.includes(node));
  return up.some((first) => {
    const side = new Set([first]);
    for (const one of side)
      for (const other of up)
        if (!cut.some((link) => link.every((end) => end === one || end === other))) side.add(other);
    return 2 * side.size > nodes.length;
  });
}

/** An outage has a majority only if the faults left one, and loses it only to faults that could take it away. */
function* checkMajority(facts: Facts, name: string, { from, group, majority, majorityLoss: loss }: Outage): Found {
  const nodes = facts.report.plan.nodes.filter(
    (node) => group === undefined || groupsOf(facts, node, from).includes(group),
  );
  const active = listFaultRows(facts.report).filter((row) => (row.endedAt ?? Infinity) > from);
  const certain = facts.faults.filter(
    ({ id, confirmedAt, healingAt }) => confirmedAt <= from && from < healingAt && active.some((row) => row.id === id),
  );
  if (majority && !leavesMajority(nodes, certain)) yield `${name} has a majority, but the faults left none`;
  if (loss === undefined) return;
  const named = facts.faults.filter(({ id }) => id === loss.fault || loss.otherFaults.includes(id));
  if (leavesMajority(nodes, named)) yield `${name} lost its majority to faults that leave one`;
  const own = named.find(({ id }) => id === loss.fault);
  if (!own || loss.at < own.requestedAt - logPrecision || loss.at > own.healedAt)
    yield `${name} lost its majority outside the time of fault ${loss.fault}`;
}

/** A rejected write ends an outage too, unless writes keep failing. */
const mayEnd = (call: Call, counts: typeof isWrite): boolean => counts(call) !== false || asksForWrite(call) === true;

function* checkOutage(facts: Facts, name: string, outage: Outage, counts: typeof isWrite): Found {
  yield* checkMajority(facts, name, outage);
  const certain = facts.successes.filter((call) => counts(call) === true);
  const possible = facts.successes.filter((call) => mayEnd(call, counts));
  const inside = certain.find(({ to }) => to > outage.from && to < outage.to);
  if (inside) yield `${name} lasts ${period(outage)}, but ${describe(inside)} succeeded`;
  const isLater = ({ to }: Call): boolean => to >= outage.to && to > outage.from;
  if (outage.to > outage.from && (outage.hasEnded ? !possible.some(isLater) : certain.some(isLater)))
    yield `${name}.hasEnded is ${outage.hasEnded}, which the calls after ${seconds(outage.to)} contradict`;

  const unsuccessful = facts.calls.filter(({ type }) => type !== 'ok');
  const attempts = unsuccessful.filter((call) => counts(call) === true);
  yield* expectRange(
    `${name}.failed`,
    outage.failed,
    countIn(attempts, ({ from }) => from > outage.from && from < outage.to),
    countIn(unsuccessful, (call) => counts(call) !== false && call.from >= outage.from && call.from <= outage.to),
  );
}

/** If no call of a kind is in progress for longer than this, the clients have not kept calling. */
const maxIdleTime = 0.5e9;

/** No period of the main phase in which the clients kept calling without success is longer than `outage`. */
function* checkLongest(facts: Facts, name: string, outage: Interval, counts: typeof isWrite): Found {
  const possible = facts.successes.filter((call) => mayEnd(call, counts));
  const attempts = facts.calls.filter((call) => counts(call) === true || asksForWrite(call) === true);
  const [start, end] = facts.marks.filter(({ mark }) => mark.mark === 'phase');
  const main = { from: start?.at ?? 0, to: end?.at ?? facts.history.at(-1)?.time ?? 0 };
  const length = outage.to - outage.from;
  for (const gap of listGaps(possible, main).filter(({ from, to }) => to - from > length)) {
    let from = gap.from;
    let busyUntil = -Infinity;
    for (const call of attempts.filter((one) => overlaps(one, gap))) {
      if (call.from - busyUntil > maxIdleTime) from = Math.max(gap.from, call.from);
      busyUntil = Math.max(busyUntil, call.to);
      const to = Math.min(gap.to, call.type === 'ok' ? call.to : call.from);
      if (to - from <= length) continue;
      yield `${name} lasts ${period(outage)}, but the calls ${period({ from, to })} had no success for longer`;
      break;
    }
  }
}

/** A lost write was acknowledged, and the reads of a register agree with the time of its loss. */
function* checkLostWrites(facts: Facts): Found {
  const { report, successes } = facts;
  const writes = successes.filter((call) => isWrite(call) !== false);
  yield* expectRange('losses.count', report.losses?.count ?? 0, 0, writes.length);
  for (const { lostWrites, keys, group } of report.incidents ?? []) {
    if (lostWrites === undefined) continue;
    for (const { id } of lostWrites.operations) {
      const write = writes.find((call) => call.id === id);
      if (write === undefined) yield `operation ${id} is listed as lost, but is not an acknowledged write`;
    }
    const { between, wipe } = lostWrites;
    if (between) yield* checkLossInterval(facts, keys[0], { ...between, group }, wipe !== undefined);
    if (wipe === undefined) continue;
    const emptied = successes.filter(
      (read) => shownValue(read) === null && writes.some(({ key, to }) => key === read.key && to < read.from),
    );
    yield* expectRange('wipe.keys', wipe.keys, wipe.emptyKeys, new Set(writes.map(({ key }) => key)).size);
    yield* expectRange('wipe.emptyKeys', wipe.emptyKeys, 0, new Set(emptied.map(({ key }) => key)).size);
  }
}

/** Checks `LostWrites.between`. In a wipe, its two ends may come from any key. */
function* checkLossInterval(
  facts: Facts,
  key: unknown,
  between: Interval & { readonly group: string | undefined },
  isWipe: boolean,
): Found {
  const { report, successes, faults } = facts;
  const name = `the loss on key ${JSON.stringify(key)} is dated ${period(between)}`;
  const calls = successes.filter((call) => isDeepStrictEqual(call.key, key));
  const [sighting, miss] = [between.from, between.to].map((time) =>
    (isWipe ? successes : calls).find((call) => call.from === time || call.to === time),
  );
  if (between.to < between.from) yield `${name}, which is backward`;
  if (!sighting || !miss) yield `${name}, but no operation on the key succeeded at one of these times`;
  else if (shownValue(sighting) !== undefined) {
    // A read in between either showed the data, or was an earlier miss.
    const read = calls.find((call) => call.f === 'read' && call.from > sighting.to && call.to < miss.from);
    if (read) yield `${name}, but ${describe(read)} returned ${JSON.stringify(read.output)} in between`;
  }
  for (const { id, begunAt, endedAt, impact } of listFaultRows(report)) {
    const isConfirmed = faults.some((fault) => fault.id === id && fault.confirmedAt < between.to);
    const isCounted = impact?.groups?.includes(between.group ?? '') ?? true;
    if (
      isConfirmed &&
      isCounted &&
      impact?.lostWrites === 0 &&
      overlaps({ from: begunAt, to: endedAt ?? Infinity }, between)
    )
      yield `${name}, but no lost write counts for fault ${id}, which was active then`;
  }
}

const checks = {
  silence: checkSilence,
  downtime: checkDowntime,
  leaders: checkLeaders,
  restarts: checkRestarts,
  totals: checkTotals,
  counts: checkCounts,
  'fault rows': checkFaultRows,
  'fault groups': checkFaultGroups,
  outages: checkOutages,
  'lost writes': checkLostWrites,
  ...figureChecks,
};

/** Returns everything in a report that its run contradicts. Each entry starts with the name of its check. */
export function findContradictions(run: RecordedRun): readonly string[] {
  const facts = collectFacts(run);
  return Object.entries(checks).flatMap(([name, check]) => [...new Set(check(facts))].map((one) => `${name}: ${one}`));
}
