/** Summarizes the context of an incident: the nodes involved, the faults at the time, and the store's hint. */
import { printable } from 'knossos-ts';
import { formatDuration, formatTime } from '../../../src/core/time-format.ts';
import { pluralize } from '../../../src/core/format.ts';
import { isLifecycleLine, reportsLostRecords } from '../../../src/core/logs/log-lines.ts';
import {
  type Evidence,
  type Incident,
  type LogLine,
  type RoleChange,
  describePresumption,
  rolesInGroup,
  nameRole,
} from '../../../src/report/incident.ts';
import type { FaultReport, RunReport } from '../../../src/report/run-report.ts';
import { describeClockError, formatOffsets } from '../../clock-error.ts';
import { groupName, lostWriteLines, groupSuffix } from '../../groups.ts';
import { endedBefore, getIncidentFaults, incidentTime, isNeeded } from '../../incidents.ts';
import {
  formatOperation,
  abridge,
  clip,
  countCalls,
  tally,
  faultName,
  serviceNamer,
  describeLeaderChanges,
  describeSettings,
} from '../../wording.ts';
import { faultClass } from '../marks.ts';
import { type Content, type Markup, html } from '../markup.ts';

const limits = { faults: 3, nodes: 9, lostWrites: 4 } as const;

export function incidentContext(incident: Incident, run: RunReport, hint: string | undefined): Markup {
  const { nodes, group } = incident;
  const change = describeLastChange(incident, rolesInGroup(run.roles, group));
  const other = describePrevious(incident);
  const faults = getIncidentFaults(incident, run);
  const others = faults.length - limits.faults;
  return contextList(
    html`<dt>${nodesTitle(incident)}</dt>
      <dd>
        ${formatNodes(nodes.length > 0 ? nodes : run.plan.nodes, run)}${group !== undefined && ` in ${groupName(group)}`}<small
          >${formatIncidentTime(incident)}</small
        >
      </dd>
      ${other !== null && html`<dd class="more"><small>${other}</small></dd>`}
      ${change !== null && html`<dd class="more" data-context="change"><small>${change}</small></dd>`}`,
    html`<dt>${faultsTitle(incident, faults)}</dt>
      ${faults.length === 0 && html`<dd>${describeNoFaults(incident, run)}</dd>`}
      ${faults.slice(0, limits.faults).map((fault) => html`<dd>${faultLabel(fault)}<small>${formatFaultTime(fault, incident)}</small></dd>`)}
      ${others > 0 && html`<dd class="more"><small>and ${pluralize(others, 'more fault')}</small></dd>`}`,
    run,
    incident,
    hint,
  );
}

function formatIncidentTime(incident: Incident): string {
  const { window, deposed, count } = incident;
  const at = incidentTime(incident);
  const end = formatTime(window.to);
  if (at < window.to) return `stalled since ${formatTime(at)}, detected at ${end}`;
  if (count !== undefined) return `${pluralize(count, 'time')}, first at ${end}`;
  return `${deposed === undefined ? 'at' : 'detected at'} ${end}`;
}

/**
 * Returns the heading for an incident's faults: `Needed` if the failure depends on all of them, `During` if any was
 * active at the time, and `After` otherwise.
 */
function faultsTitle(incident: Incident, faults: readonly FaultReport[]): string {
  const noun = faults.length === 1 ? 'fault' : 'faults';
  if (faults.length === 0) return 'Faults';
  if (faults.every((fault) => isNeeded(incident, fault))) return `Needed ${noun}`;
  return faults.some((fault) => endedBefore(incident, fault) === null) ? 'During' : 'After';
}

function describeNoFaults({ evidence }: Incident, { faults }: RunReport): string {
  if (faults.length === 0) return 'No fault was injected.';
  return `No fault was active or had recently ended when ${onsets[evidence.kind]}.`;
}

const onsets: { readonly [kind in Evidence['kind']]: string } = {
  key: 'the operation was invoked',
  cycle: 'the operation was invoked',
  replicas: 'the key was last written',
  crash: 'the failure occurred',
  progress: 'the stall started',
};

/**
 * Returns the heading for an incident's nodes. The wording allows for the fact that a node may return an impossible
 * result without having caused it.
 */
function nodesTitle({ nodes, evidence, deposed }: Incident): string {
  if ('operations' in evidence && deposed === undefined) return 'Observed on';
  return nodes.length === 1 ? 'Node' : 'Nodes';
}

/** Describes the last successful operation before the impossible one, if a different node served it. */
function describePrevious({ evidence, deposed }: Incident): string | null {
  if (evidence.kind !== 'key') return null;
  const wrong = evidence.operations.find(({ id }) => id === evidence.impossible);
  const before = evidence.operations.findLast((one) => one.type === 'ok' && one.completedAt <= (wrong?.invokedAt ?? 0));
  if (before?.node === undefined || before.node === wrong?.node) return null;
  if (deposed !== undefined)
    return before.node === deposed.node
      ? `had served ${formatOperation(before, 24)} at ${formatTime(before.completedAt)}`
      : null;
  return `after ${formatOperation(before, 24)} on ${clip(printable(before.node), 40)}`;
}

/** Renders the nodes and faults of a run without an incident. */
export function runContext(run: RunReport): Markup {
  const { plan, faults } = run;
  const confirmed = faults.filter(({ proof }) => proof.held).length;
  const healed = faults.filter((fault) => fault.healed.held).length;
  const changes = describeLeaderChanges(run);
  const faultSummary =
    confirmed === faults.length && healed === faults.length
      ? `${faults.length} injected, ${faults.length === 1 ? '' : 'all '}confirmed and healed`
      : `${faults.length} injected, ${confirmed} confirmed, ${healed} healed`;
  return contextList(
    html`<dt>Nodes</dt>
      <dd>${formatNodes(plan.nodes, run)}<small>${countCalls(run)}, environment ${plan.environment}</small></dd>`,
    html`<dt>Faults</dt>
      <dd>
        ${faults.length === 0 ? 'No fault was injected.' : html`${tally(faults.map(({ nemesis }) => nemesis))}<small>${faultSummary}${changes && `; ${changes}`}</small>`}
      </dd>`,
    run,
  );
}

const contextList = (
  nodes: Markup,
  fault: Markup,
  run: RunReport,
  { falseSuspicion, clockOffsets, ...incident }: Partial<Incident> = {},
  hint?: string,
): Markup =>
  html`<dl class="context">
    <div data-context="nodes">${nodes}</div>
    <div data-context="fault">${fault}</div>
    ${settingsContext(describeSettings(run))} ${lostContext(incident)} ${byzantineContext(run)}
    ${clockContext(run, clockOffsets)}
    ${
      falseSuspicion !== undefined &&
      html`<div data-context="suspicion">
        <dt>False suspicion</dt>
        <dd>
          ${clip(printable(`${falseSuspicion.node} ${describePresumption(falseSuspicion)}`), 240)}<small
            >at ${formatTime(falseSuspicion.at)}</small
          >
        </dd>
      </div>`
    }
    ${
      hint !== undefined &&
      html`<div class="hint" data-context="hint">
        <dt>Unverified hint</dt>
        <dd>${abridge(printable(hint), 600)}</dd>
      </div>`
    }
  </dl>`;

function lostContext(incident: Partial<Incident>): Content {
  const [summary, ...writes] = lostWriteLines(incident, limits.lostWrites);
  if (summary === undefined) return null;
  return html`<div data-context="lost">
    <dt>Lost writes</dt>
    <dd>${summary}</dd>
    ${writes.map((write) => html`<dd class="more"><small>${write}</small></dd>`)}
  </div>`;
}

const settingsContext = (settings: string | undefined): Content =>
  settings !== undefined &&
  html`<div data-context="settings">
    <dt>Settings</dt>
    <dd>${clip(printable(settings), 600)}</dd>
  </div>`;

const byzantineContext = ({ byzantine, plan }: RunReport): Content =>
  byzantine !== undefined &&
  html`<div data-context="byzantine">
    <dt>Byzantine</dt>
    <dd>${formatNodes(byzantine)}<small>${byzantine.length} of ${pluralize(plan.nodes.length, 'node')}</small></dd>
  </div>`;

function clockContext({ clockError }: RunReport, offsets: Incident['clockOffsets']): Content {
  if (clockError === undefined) return null;
  const overall = printable(describeClockError(clockError));
  return html`<div data-context="clocks">
    <dt>${offsets === undefined ? 'Clocks' : 'Clock error during the anomaly'}</dt>
    <dd>
      ${offsets === undefined ? overall : html`${printable(formatOffsets(offsets))}<small>whole run: ${overall}</small>`}
    </dd>
  </div>`;
}

/** With `run`, the names include the Compose services. */
export function formatNodes(nodes: readonly string[], run: Pick<RunReport, 'services'> = {}): Content {
  const left = nodes.length - limits.nodes;
  const names = nodes.slice(0, limits.nodes).map((node) => clip(printable(node), 40));
  return `${serviceNamer(run)(names.join(' '))}${left > 0 ? ` and ${left} more` : ''}`;
}

const faultLabel = (fault: FaultReport): Markup =>
  html`<span class="swatch ${faultClass(fault.kind)}" aria-hidden="true"></span> ${clip(faultName(fault), 180)}`;

function formatFaultTime(fault: FaultReport, incident: Incident): string {
  const { begunAt, endedAt } = fault;
  const period =
    endedAt === null
      ? `since ${formatTime(begunAt)}, not healed`
      : `at ${formatTime(begunAt)}${endedAt > begunAt ? ` for ${formatDuration(endedAt - begunAt)}` : ''}`;
  if (isNeeded(incident, fault)) return incident.faults.every(({ needed }) => needed) ? period : `${period}, needed`;
  const gap = endedBefore(incident, fault);
  return gap === null ? period : `${period}, ended ${formatDuration(gap)} earlier`;
}

/**
 * Describes the last change in the cluster before an incident: lost records, a new leader, or a restarted node. If
 * there was none, falls back to the last relevant log line of an offending node, unless the incident already has a
 * cause or a hint, or is a stall, whose sentence quotes the relevant lines.
 */
export function describeLastChange(incident: Incident, roles: readonly RoleChange[]): string | null {
  const { window, nodes, log, deposed, likelyCause, onset = window.to } = incident;
  const time = incidentTime(incident);
  if (deposed !== undefined) {
    const [node, successor] = [deposed.node, deposed.successor].map((name) => clip(printable(name), 40));
    const role = nameRole(roles.find((change) => change.node === deposed.node && change.leads) ?? { role: 'leader' });
    return `${node} still served as ${clip(printable(role), 30)} after ${successor} had taken over at ${formatTime(deposed.since)}`;
  }
  const loss = log.findLast(({ node, text }) => nodes.includes(node) && reportsLostRecords(text));
  if (loss !== undefined) return formatLogLine(loss);
  // The role `up` only means that the node is running but did not report a role when inspected. It counts as a change
  // only if the node was down before.
  const isChange = ({ node, role }: RoleChange, index: number): boolean =>
    role !== 'up' || roles.slice(0, index).findLast((change) => change.node === node)?.role === '';
  // After `onset`, the earliest time at which the state may have been wrong, only a new leader counts. Other role
  // changes may stem from later faults.
  const isInTime = ({ at, leads }: RoleChange): boolean => at >= window.from && at < time && (leads || at <= onset);
  const inWindow = roles.filter((one, index) => isInTime(one) && isChange(one, index));
  const change =
    inWindow.findLast(({ leads }) => leads) ?? inWindow.findLast(({ node }) => nodes.includes(node)) ?? inWindow.at(-1);
  if (change !== undefined)
    return `${clip(printable(change.node), 40)}: ${formatRole(change)}, since ${formatTime(change.at)}`;
  if (likelyCause !== undefined || incident.cause !== undefined || incident.evidence.kind === 'progress') return null;
  const earlier = log.filter(({ at, text }) => at <= onset && isAbout(incident, text));
  const line = earlier.findLast(({ node }) => nodes.includes(node)) ?? earlier.at(-1);
  return line === undefined ? null : formatLogLine(line);
}

/**
 * Whether a log line mentions the incident's first key or a change of the node's state. Always true if the incident has
 * no key.
 */
function isAbout({ keys: [key] }: Incident, text: string): boolean {
  if (key === undefined || isLifecycleLine(text)) return true;
  return typeof key === 'string' && text.split(/[^\w-]+/).includes(key);
}

const formatLogLine = ({ node, at, text }: LogLine): string =>
  `${clip(printable(node), 40)} at ${formatTime(at)}: ${clip(text, 100)}`;

/** Formats a role: `leader, term 3` or `down`. */
export const formatRole = (change: RoleChange): string => listRoleParts(change).join(', ');

/**
 * Returns the parts of a role's label, such as `leader of shard1` and `term 3`. The term is left out if there is none.
 */
export function listRoleParts(change: RoleChange): readonly string[] {
  const { role, term, termName = 'term' } = change;
  if (role === '') return ['down'];
  const name = `${clip(printable(nameRole(change)), 30)}${groupSuffix(change)}`;
  return term === null ? [name] : [name, `${clip(printable(termName), 30)} ${term}`];
}
