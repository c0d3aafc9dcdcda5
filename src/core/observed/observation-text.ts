/** The wording of observations. */
import { describeBlocked } from './blocked.ts';
import { describeCircumstance } from './exits.ts';
import { capitalize, formatCount, pluralize, withPeriod } from '../format.ts';
import type { Observation, ObservationOf } from './observations.ts';
import { formatElapsed } from '../time-format.ts';

export const connectionAdvice = 'Connect to the address that the client function receives.';

const texts: { readonly [Kind in Observation['kind']]: (observation: ObservationOf<Kind>) => string } = {
  'refused-call': ({ node, call, at }) => `The simulation refused ${call}, first on ${node} at ${formatElapsed(at)}.`,
  'false-suspicion': ({ node, suspect, at }) => `${node} falsely presumed ${suspect} dead at ${formatElapsed(at)}.`,
  'node-warning': ({ warning }) => warning.text,
  unstarted: ({ state }) => state,
  'pending-restart': ({ node, since, error }) =>
    `${node} restarted at ${formatElapsed(since)}, and afterRestart has not succeeded since: ${error}. Check the function and the log of ${node}.`,
  'half-open': ({ node, peer, port, since, keepalive }) =>
    `${node} had a half-open connection with ${peer} (port ${port}), silent since ${formatElapsed(since)}, ${keepalive === 0 ? 'without TCP keepalive' : `with a TCP keepalive time of ${formatElapsed(keepalive)}`}.`,
  'silent-node': ({ state }) => state,
  'ignored-requests': ({ node, partialLine, isFlooding }) => {
    const silence = `${node} sent no message after its first request`;
    if (partialLine !== '') return `${silence}; end each message with a newline. The line was: ${partialLine}`;
    if (isFlooding) return `${silence}, and flooded standard error; look for an endless loop.`;
    return `${silence}; check that it handles this workload's requests, and flushes standard output after each message.`;
  },
  exit: ({ text, exit }) => `${capitalize(describeCircumstance(exit))}, ${withPeriod(text.split('\n', 1).join())}`,
  'assertion-after-stall': ({ node, line }) =>
    `If ${node} does this on purpose, add to the store's definition: intendedExits: [${JSON.stringify(line)}]`,
  'failed-assertion': ({ node, type, message, position, details }) =>
    `${node} ${type === 'unreachable' ? 'reached the unreachable' : 'failed the assertion'} "${message}"${position === undefined ? '' : ` at ${position}`}.${details === undefined ? '' : `\n${details}`}`,
  properties: ({ properties }) => `The program has ${pluralize(properties.length, 'assertion')}.`,
  'unread-assertions': describeUnread,
  'cut-assertion': ({ node }) => `${node} went down while it was writing an assertion, so that line was ignored.`,
  'repeated-call': ({ process, f, node, when }) =>
    `Process ${process} repeated its ${f} with the same id, ${when}, at ${node}.`,
  'ended-attempt': ({ process, attempt, node, error }) =>
    `Attempt ${attempt} of process ${process} at ${node} ${error === undefined ? 'succeeded.' : `failed: ${error}`}`,
  'store-remark': ({ text }) => text,
  'pod-restarts': ({ node, count, cause }) =>
    `Kubernetes restarted ${node} ${pluralize(count, 'time')} without a kill: ${cause}.`,
  'relay-outages': ({ count, length }) =>
    `harness lost its connection to the cluster ${pluralize(count, 'time')}, for ${formatElapsed(length)}. The calls that failed then do not count against the store.`,
  'failed-service': ({ exit }) => exit,

  'environment-error': ({ message }) => message,
  blocked: ({ attempts }) => describeBlocked(attempts),
  spin: ({ message }) => message,
  'external-pause': ({ node, at }) =>
    `${node} was paused by something other than harness (${(at / 1e9).toFixed(1)} s into the run).`,
  'unreadable-log': ({ node, error }) =>
    `The log of ${node}, which records the nodes that it presumes dead, could not be read: ${error}.`,

  'fell-behind': ({ lag }) =>
    `The harness fell ${formatCount(Math.round(lag / 1e9))} s behind the real clock, so the nodes saw longer delays than the history shows. Latencies and message counts may be distorted. Use a less busy machine, a lower --rate, or --env sim.`,
  'unconnected-nodes': ({ nodes }) =>
    `No client connected to ${nodes.join(', ')}, so stale reads there may have been missed. ${connectionAdvice}`,
  'skipped-services': ({ services }) => `The simulation left out ${services.join(', ')} (skipServices).`,
  'spared-dependency': ({ service }) =>
    `The nodes depend on ${service}, which gets no faults. To test it too, list it in services.`,
  'unfinished-job': ({ state }) => state,
  'outside-file': ({ node, path, wasSynced, volumes }) => {
    const quoted = volumes?.map((volume) => JSON.stringify(volume));
    const disk = quoted === undefined ? 'me.folder' : `its volumes (${quoted.join(', ') || 'it has none'})`;
    return `${node} ${wasSynced ? 'synced' : 'wrote'} ${JSON.stringify(path)}, which is outside ${disk}. Power losses and disk faults do not affect that file.`;
  },
  'shared-file': ({ node, path }) =>
    `${node} wrote ${JSON.stringify(path)}, which is in a volume that it shares with another service. The simulation cannot apply power losses and disk faults to a shared volume.`,
  'untracked-file': ({ path }) =>
    `Power losses kept all writes to large memory-mapped files, such as ${path}, because the simulation cannot track them.`,
  'unused-volumes': (unused) =>
    `Disk faults and power losses may have tested nothing, because ${describeVolumeUse(unused)}. ${unused.use === 'shared' ? 'Give each node a volume of its own' : 'Put the data in a volume or list its folder in data'}, or choose other faults with --nemesis.`,

  interruption: ({ message }) => message,
  'unsaved-history': ({ error }) => `The saved history is incomplete. ${error}`,
  'not-ready': ({ phase, limit, why, hint }) =>
    `The cluster ${phase === 'setup' ? 'was not ready when the run started' : 'did not recover in time'}${describeLimit(limit)}: ${why}.${hint}`,
  'late-healing': () => 'The faults were not healed in time.',
  'no-more-writes': ({ waited }) =>
    `No write succeeded for ${formatElapsed(waited)} after the recovery, so the second recovery is incomplete. The errors of the last operations show why.`,
  'skipped-second-recovery': ({ why }) => `The run did not complete its second recovery, because ${why}.`,
  'ext4-control': ({ outcome, headline }) =>
    outcome === 'passed'
      ? 'The same run passes on ext4, so this failure seems to need --file-system posix. Look for a file that is created, renamed or removed without a sync of its directory.'
      : outcome === 'failed'
        ? `The same run fails on ext4 too, without --file-system posix: ${withPeriod(headline)}`
        : `It is unknown whether this failure needs --file-system posix, because the same run on ext4 had no verdict: ${withPeriod(headline)}`,
  'recovered-disk': ({ node }) => `${node} has restarted after a disk error, and has stored a write since.`,
  'late-final-reads': ({ limit }) => `The final reads did not finish in time${describeLimit(limit)}.`,
  'unowned-keys': ({ count, example }) =>
    `peek threw Redirect on every node for ${pluralize(count, 'key')}, such as ${example}, so convergence is undecided. On the nodes that own a key, return its value, or null if it is absent.`,
  'differing-replicas': ({ keys, nodes, waited }) =>
    `${nodes.join(', ')} still differed on ${pluralize(keys.length, 'key')}, such as ${keys[0]}, ${formatElapsed(waited)} after the last operation.`,
  'unserving-majority': ({ leader, waited }) =>
    `The other nodes did not serve within ${formatElapsed(waited)} after the leader ${leader} was cut off.`,
  'unserving-group': ({ group, calls, down, waited, error }) =>
    `With ${down.length === 0 ? 'all nodes healthy' : `${down.join(', ')} down`} for ${formatElapsed(waited)}, the group ${group} served no ${calls.join(' and no ')}, although another group did. Last error: ${withPeriod(error)}`,
  'clock-control': ({ outcome, headline }) =>
    `A control run with the same seed and no clock faults ${{ passed: 'passed.', late: 'missed a deadline too.', failed: `failed in another way: ${headline}`, other: `did not pass: ${headline}` }[outcome]}`,
  'finished-tour': ({ cuts }) => `The check of anyMajorityServes was complete after ${pluralize(cuts, 'cut')}.`,
  'abandoned-tour': ({ because, cuts }) =>
    `The check of anyMajorityServes stopped ${cuts === 0 ? 'before its first cut' : `after ${pluralize(cuts, 'cut')}`}, because ${because === 'no-leader' ? 'status showed no single leader although the store served' : 'the store needed more than half of the recovery time to serve'}.`,
  'uncompared-replicas': ({ nodes }) =>
    `The check of converges left out ${nodes.join(', ')}, because peek kept failing there.`,
  'step-budget': ({ steps }) =>
    `The run was stopped after more than ${formatCount(steps)} steps, far more than its quorum changes and operations should need.`,
  'message-loop': ({ steps, elapsed }) =>
    `The healthy nodes took ${formatCount(steps)} steps in ${formatElapsed(elapsed)} without recovering, so the run was stopped. Look for a message that is rejected and resent without end.`,
  'skipped-liveness': ({ because }) =>
    because === 'no-claim'
      ? 'The liveness phase was skipped because no claim guarantees progress.'
      : 'Not every fault was healed, so the healthy nodes were not required to make progress.',
  'undecided-liveness': ({ text }) => text,
};

/** Describes an observation in whole sentences. If the text has several lines, the later ones quote a node's log. */
export const describeObservation = (observation: Observation): string =>
  (texts[observation.kind] as (one: Observation) => string)(observation);

const describeLimit = (limit: number | undefined): string => (limit === undefined ? '' : ` (${formatElapsed(limit)})`);

function describeUnread(unread: ObservationOf<'unread-assertions'>): string {
  const { node } = unread;
  if (unread.because === 'malformed')
    return `${node} wrote ${pluralize(unread.count, 'malformed line')} among its assertions. ${unread.count === 1 ? 'It' : 'The first'} was ignored, because ${unread.problem}: ${unread.example}`;
  if (unread.because === 'flood')
    return `${node} wrote more than ${unread.limit / 2 ** 20} MiB of assertions, and the rest was ignored. Report only the first true and the first false evaluation of each.`;
  if (unread.because === 'many-failures')
    return `Assertions failed so often that the later failures of ${node} were ignored.`;
  if (unread.because === 'lost-connection') return `The container engine did not deliver all assertions of ${node}.`;
  if (unread.because === 'buffering-sdk')
    return `${node} uses an SDK for C++ that buffers its assertions, so the last ones were lost. Upgrade that SDK to version 0.5 or later, or add --no-assertions.`;
  return unread.because === 'unfinished-line'
    ? `The assertions of ${node} have an unfinished line. Write each in one call, with its newline, and do not buffer them.`
    : `${node} has /usr/lib/libvoidstar.so, so its SDK gives the assertions to that library instead of harness. Test a build without the library, or add --no-assertions.`;
}

function describeVolumeUse(unused: ObservationOf<'unused-volumes'>): string {
  if (unused.use === 'unwritten') return 'no node wrote to a volume';
  if (unused.use === 'shared')
    return `the simulation cannot apply them to a volume that several services share, such as the one with ${JSON.stringify(unused.path)}`;
  const use = unused.use === 'unsynced' ? 'synced no data in their volumes' : 'wrote to their volumes only at startup';
  return `the nodes ${use}, and wrote other files, such as ${JSON.stringify(unused.path)}`;
}
