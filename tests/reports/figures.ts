/**
 * Computes the statistics of a report a second time, as simply as possible: those in its data, and those that only its
 * plots and their captions show.
 */
import { displayOutcome } from '../../reports/html/client/operations/details.ts';
import { withObservedEnds } from '../../reports/incidents.ts';
import { runOperations } from '../../reports/operations/run-operations.ts';
import { latencyCaption, quantilesCaption, rateCaption } from '../../reports/plots/captions.ts';
import { plottedRun } from '../../reports/plots/plotted-run.ts';
import { quantiles, quantilesIn, ratesIn } from '../../reports/plots/summary.ts';
import { summarizeRun } from '../../reports/rows/summary.ts';
import { formatPercent } from '../../src/core/format.ts';
import { formatDuration, formatElapsed, formatTime } from '../../src/core/time-format.ts';
import type { Interval } from '../../src/report/incident.ts';
import type { FaultReport } from '../../src/report/run-report.ts';
import { type Found, countIn, expectRange, isWithin, overlaps, sum } from './comparisons.ts';
import { type Call, type Facts, asksForWrite, isWrite } from './recorded-facts.ts';

const spanOf = ({ begunAt, endedAt }: FaultReport): Interval => ({ from: begunAt, to: endedAt ?? Infinity });

const confirmedTime = ({ confirmed }: FaultReport): readonly Interval[] =>
  confirmed === null ? [] : [{ from: confirmed.from, to: confirmed.to ?? Infinity }];

const rejectionOf = ({ f, type, output }: Call): string | undefined =>
  f === 'runCommand' && type === 'ok' ? (output as { readonly rejected?: string }).rejected : undefined;

const isRejected = (call: Call): boolean => rejectionOf(call) !== undefined;

/** Returns the latency in seconds that this fraction of the calls does not exceed. */
const latencyAt = (calls: readonly Call[], fraction: number): number | undefined =>
  calls.map(({ from, to }) => (to - from) / 1e9).toSorted((one, other) => one - other)[
    Math.ceil(fraction * calls.length) - 1
  ];

function* expectPhrase(caption: string, phrase: string): Found {
  if (!caption.includes(phrase)) yield `“${caption}” should say “${phrase}”`;
}

/** The run has one count of the operations that were served during faults, which the table of faults adds up to. */
function* checkServed({ report, successes }: Facts): Found {
  const spans = report.faults.flatMap(confirmedTime);
  const { okDuringFaults } = report.counts;
  const isDuring = (test: typeof isWithin) => (call: Call) => spans.some((span) => test(call, span));
  const min = countIn(successes, isDuring(isInside));
  yield* expectRange('counts.okDuringFaults', okDuringFaults, min, countIn(successes, isDuring(isWithin)));
  yield* expectRange('the served operations in the index', summarizeRun(report).figures.served.ok, okDuringFaults);
  const isShared = spans.some((one) => spans.some((other) => one !== other && overlaps(one, other)));
  for (const kind of ['reads', 'writes'] as const) {
    const { ok, all } = report.served[kind];
    const rows = report.faults.map(({ served }) => served[kind]);
    yield* expectRange(`the served ${kind} of all rows`, sum(rows.map((row) => row.ok)), ok, isShared ? Infinity : ok);
    yield* expectRange(`the ${kind} of all rows`, sum(rows.map((row) => row.all)), all, Infinity);
  }
}

/** Unlike `isWithin`, this leaves out a call at the very edge, whose order with the fault's mark the times do not show. */
const isInside = (call: Interval, span: Interval): boolean => call.from > span.from && call.to < span.to;

/** The counts in a fault's row cover the time in which the fault was confirmed. */
function* checkConfirmedTime({ report, calls, successes, faults }: Facts): Found {
  for (const row of report.faults) {
    const { id, served, recovery, endedAt } = row;
    const fault = faults.find((one) => one.id === id);
    const [span] = confirmedTime(row);
    if (fault === undefined || span === undefined) continue;
    yield* expectRange(`the confirmation of fault ${id}`, span.from, fault.confirmedAt);
    yield* expectRange(`the healing of fault ${id}`, span.to, fault.healingAt);
    for (const [kind, isOther] of [['reads', true] as const, ['writes', false] as const]) {
      const possible = calls.filter(
        (call) => asksForWrite(call) !== isOther && call.from <= span.to && call.to >= span.from,
      );
      const certain = possible.filter((call) => asksForWrite(call) !== undefined && isInside(call, span));
      const max = countIn(possible, (call) => call.type === 'ok' && isWithin(call, span));
      const min = countIn(certain, ({ type }) => type === 'ok');
      yield* expectRange(`the served ${kind} of fault ${id}`, served[kind].ok, min, max);
      yield* expectRange(`the ${kind} of fault ${id}`, served[kind].all, certain.length, possible.length);
    }
    if (endedAt === null || recovery === null) continue;
    const firstAfter = (test: (call: Call) => boolean): number =>
      successes.reduce((first, call) => (test(call) ? Math.min(first, call.to - endedAt) : first), Infinity);
    yield* expectRange(
      `the recovery time of fault ${id}`,
      recovery,
      firstAfter((call) => call.to >= endedAt && isWrite(call) !== false),
      firstAfter((call) => call.to > endedAt && isWrite(call) === true),
    );
  }
}

/** Checks the figures about the whole run, and its row in the index. */
function* checkRunFigures({ report, history, calls, successes, marks }: Facts): Found {
  const { availability, messages, staleness, convergence, leaderChanges, durations, incidents } = report;
  if (availability && calls.length > 0)
    yield* expectRange('availability.okFraction', availability.okFraction, successes.length / calls.length);
  if (messages) yield* expectRange('messages.all', messages.all, messages.servers + messages.clients);
  if (messages?.perOperation)
    yield* expectRange('the messages per operation', messages.perOperation.all, messages.all / calls.length);
  yield* expectRange('durations.run', durations.run, 0, (history.at(-1)?.time ?? 0) / 1e9 + 1e-3);
  const leaders = marks.flatMap(({ mark }) => (mark.mark === 'leader' ? mark : []));
  const successors = leaders.filter(({ group }, index) => leaders.slice(0, index).some((one) => one.group === group));
  yield* expectRange('leaderChanges', leaderChanges ?? 0, successors.length);
  if (convergence) yield* expectRange('convergence.agreed', convergence.agreed, 0, convergence.keys);
  if (staleness) {
    yield* expectRange('staleness.stale', staleness.stale, countPlainStaleReads(calls), staleness.reads);
    for (const { histogram, p50, p99, max } of [staleness.writes, staleness.age]) {
      yield* expectRange('the p99 of staleness', p99, p50, max);
      yield* expectRange('the reads in a histogram', sum(histogram.map(({ count }) => count)), 0, staleness.reads);
    }
  }
  const { failures, figures } = summarizeRun(report);
  yield* expectRange('the operations in the index', figures.operations, calls.length);
  yield* expectRange('the failures in the index', failures, 0, incidents.length);
}

/** Counts the reads of a register that returned a value which a completed write had replaced. */
function countPlainStaleReads(calls: readonly Call[]): number {
  const writes = calls.filter(({ f, type }) => f === 'write' && type === 'ok');
  return countIn(calls, ({ f, type, key, from, output }) => {
    if (f !== 'read' || type !== 'ok' || typeof output !== 'number') return false;
    const own = writes.filter((write) => write.key === key);
    const [source, ...others] = own.filter(({ input }) => input === output);
    return source !== undefined && others.length === 0 && own.some((one) => one.from > source.to && one.to < from);
  });
}

/** A command that the store rejected is counted and listed as rejected, with the store's error. */
function* checkRejections({ report, history, calls }: Facts): Found {
  yield* expectRange('counts.rejected', report.counts.rejected ?? 0, countIn(calls, isRejected));
  const parts = report.functions.map(({ rejected = 0 }) => rejected);
  yield* expectRange('the sum of functions[].rejected', sum(parts), countIn(calls, isRejected));
  const { operations } = runOperations(report, history);
  for (const [index, call] of calls.entries()) {
    if (!isRejected(call)) continue;
    if (displayOutcome(operations, index).mark === 'ok') yield `the rejected command ${call.id} is listed as ok`;
    if (operations.error(index) === '') yield `the rejected command ${call.id} is listed without its error`;
  }
  const accepted = countIn(calls, (call) => call.f === 'runCommand' && call.type === 'ok' && !isRejected(call));
  const tallied = Object.values(report.commandTally?.counts.accepted ?? {});
  yield* expectRange('the accepted commands', sum(tallied), 0, accepted);
}

const shownNames: { readonly [f: string]: string } = {
  describeCommands: 'the preparation',
  runCommand: 'commands',
  readDump: 'dumps',
};

function* checkCaptions({ report, history, calls, successes }: Facts): Found {
  if (successes.length === 0) return;
  const plotted = plottedRun(report, runOperations(report, history));
  const format = (some: readonly Call[], fraction: number): string =>
    formatDuration((latencyAt(some, fraction) ?? NaN) * 1e9);

  const names = [...new Set(successes.map(({ f }) => f))];
  // The caption has room for four functions.
  for (const name of names.length > 4 ? [] : names) {
    const own = successes.filter(({ f }) => f === name);
    yield* expectPhrase(latencyCaption(plotted), `${format(own, 0.5)} for ${shownNames[name] ?? name}`);
  }
  const unknown = countIn(calls, ({ type }) => type === 'info');
  if (unknown > 0) yield* expectPhrase(latencyCaption(plotted), `. ${unknown.toLocaleString('en-US')} operation`);

  const confirmed = report.faults.flatMap(confirmedTime);
  const whole = [...withObservedEnds(report.faults, report).map(spanOf), ...confirmed];
  const startsIn = (spans: readonly Interval[], { from }: Call): boolean =>
    spans.some((span) => span.from <= from && from < span.to);
  const faulty = successes.filter((call) => startsIn(confirmed, call));
  const healthy = successes.filter((call) => !startsIn(whole, call));
  yield* expectPhrase(
    quantilesCaption(plotted, report),
    faulty.length === 0 || healthy.length === 0
      ? `: ${format(successes, 0.99)}.`
      : `: ${format(healthy, 0.99)} without faults, ${format(faulty, 0.99)} during faults`,
  );

  const rates = [...new Set(report.faults.map(({ kind }) => kind))].flatMap((kind) => {
    const rows = report.faults.flatMap((fault) => (fault.kind === kind ? fault.served.writes : []));
    const all = sum(rows.map((row) => row.all));
    return all < 20 ? [] : { ok: sum(rows.map((row) => row.ok)), all };
  });
  const [worst] = rates.toSorted((one, other) => one.ok / one.all - other.ok / other.all);
  if (worst) yield* expectPhrase(rateCaption(report), `${formatPercent(worst.ok, worst.all)} of writes`);
  const outage = report.outages?.all;
  if (outage) yield* expectPhrase(rateCaption(report), formatElapsed(outage.to - outage.from));
}

/** The plots have every operation in the right bucket, and a crash at the time of its finding. */
function* checkPlots({ report, history, calls, successes }: Facts): Found {
  if (calls.length === 0) return;
  const plotted = plottedRun(report, runOperations(report, history));
  const whole = { from: 0, to: plotted.end };
  const { edges, latencies } = quantilesIn(plotted, whole);
  const { completed } = ratesIn(plotted, whole);
  for (const [bucket, to] of edges.slice(1).entries()) {
    const from = edges[bucket] as number;
    const invoked = successes.filter((call) => call.from / 1e9 >= from && call.from / 1e9 < to);
    for (const [index, fraction] of quantiles.entries())
      if ((latencies[index]?.[bucket] ?? undefined) !== latencyAt(invoked, fraction))
        yield `the quantile ${fraction} from ${from} s differs from the history`;
    // An operation that completed within rounding error of an edge may count on either side.
    const countEnded = (margin: number): number =>
      countIn(calls, (call) => call.to / 1e9 >= from - margin && call.to / 1e9 < to + margin);
    const drawn = sum(completed.flat().map((counts) => counts[bucket] ?? 0));
    yield* expectRange(`the operations that ended from ${from} s`, drawn, countEnded(-1e-6), countEnded(1e-6));
  }
  for (const { evidence, window } of report.incidents ?? []) {
    if (evidence.kind !== 'crash' || !report.findings.some(({ at }) => at === window.to)) continue;
    if (!plotted.incidents.some((one) => [one.from, one.to].every((time) => time === window.to / 1e9)))
      yield `the crash at ${formatTime(window.to)} is drawn at another time`;
  }
}

/** In the diagram, a reply comes from the node that received the request, unless the history names another. */
function* checkReplies({ messages = [], calls }: Facts): Found {
  const asked = new Map<string, string>();
  for (const { id, from, to, body, receivedAt } of messages) {
    const [, field, attempt] = /"(msg_id|in_reply_to)":(\d+)}$/.exec(body) ?? [];
    if (field === 'msg_id') asked.set(`${from} ${attempt}`, to);
    const node = field === 'in_reply_to' && /^c\d+$/.test(to) ? asked.get(`${to} ${attempt}`) : undefined;
    if (node !== undefined && node !== from && !calls.some((call) => call.to === receivedAt && call.node === from))
      yield `message ${id} is a reply of ${node}, but is drawn from ${from}`;
  }
}

export const figureChecks: { readonly [name: string]: (facts: Facts) => Found } = {
  served: checkServed,
  'confirmed time': checkConfirmedTime,
  'run figures': checkRunFigures,
  rejections: checkRejections,
  captions: checkCaptions,
  plots: checkPlots,
  replies: checkReplies,
};
