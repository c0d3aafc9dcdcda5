/** Rejects a plan whose parts contradict each other, or that its system does not support. */
import { traitsOf } from '../../core/environment-traits.ts';
import { UnsupportedError, UsageError } from '../../core/errors.ts';
import { inSeconds } from '../../core/time.ts';
import { affectedNodes } from '../../environments/faults.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { hasRealShortFaults } from '../schedule/real/pattern.ts';
import { areClaimsDecidable, listCheckableModels, onlyReads } from './checkable-claims.ts';
import {
  type Test,
  canPeek,
  isFaulty,
  supportsLargeValues,
  valueBytesOf,
  hasFixedFaults,
  nameScenarios,
  paceIn,
} from './plan.ts';
import { validateUpgrade } from './upgrade.ts';
import { supportedBy, unsupported } from './workload-support.ts';
import { loadOf } from './load.ts';

export function validate(test: Test): void {
  const { plan, system, workload } = test;
  const { isSupervised, alwaysSimulatesNetwork, hasClientLibrary } = capabilitiesOf(system);
  const { simulatesHardware, hasNodeAccess } = traitsOf(plan.environment);
  if (plan.assertions === false && !simulatesHardware && !isSupervised)
    throw new UsageError('For a protocol, --no-assertions works only in simulation. Add --env sim, or remove it.');
  if (plan.fileSystem !== undefined && (!simulatesHardware || !isSupervised))
    throw new UsageError('--file-system works only for stores and node programs, with --env sim.');
  validateUpgrade(test);
  loadOf(test).validate(test);
  if (plan.attemptTimeout > plan.operationTimeout)
    throw new UsageError(
      `--attempt-timeout ${inSeconds(plan.attemptTimeout)} must not be longer than --operation-timeout ` +
        `${inSeconds(plan.operationTimeout)}, or clients never try a second node. Lower --attempt-timeout.`,
    );
  if (system.kind !== 'store' && !hasNodeAccess)
    throw new UnsupportedError(
      `${system.name} runs only on nodes that harness starts. Remove --nodes, or choose a store with --system ./mystore.mjs.`,
    );
  if (!simulatesHardware && !alwaysSimulatesNetwork && Object.keys(plan.network).length > 0)
    throw new UsageError(
      '--network works only in simulation and for node programs. Add --env sim, or remove the flag.',
    );
  if (plan.network.repairLoss !== undefined && (system.kind !== 'protocol' || system.repair === undefined))
    throw new UnsupportedError(`${system.name} declares no repair messages. Remove repair-loss from --network.`);
  if (hasClientLibrary && plan.network.clientDelay !== undefined)
    throw new UnsupportedError('The clients of a store cannot be delayed. Remove client from --network.');
  validateClaim(test);
  if (valueBytesOf(plan) > 0 && !supportsLargeValues(test))
    throw new UnsupportedError('Only the values of a store can be padded. Remove value-bytes from --set.');
  validateFaultBursts(test);
  validateSchedule(test);
  validateOperations(test);
  workload.check?.(plan.workloadOptions);
  if (isFaulty(test) && paceIn(plan) === undefined && !hasFixedFaults(plan) && plan.nemesisInterval >= plan.timeLimit)
    throw new UsageError(
      `With --nemesis-interval ${inSeconds(plan.nemesisInterval)} and --time-limit ${inSeconds(plan.timeLimit)}, few ` +
        'or no faults would be injected. Shorten the interval or raise the time limit.',
    );
}

/** Throws a UsageError if the workload cannot check the model of `--claim`. */
export function validateClaim(test: Test): void {
  const { plan, system, workload } = test;
  if (plan.claim === undefined || areClaimsDecidable(test)) return;
  if (plan.claim === 'eventual' && system.kind === 'store' && !canPeek(system))
    throw new UsageError(
      `To check eventual with the workload ${workload.name}, harness must read each node's own copy. Add peek to the definition of ${system.name}, or test with --workload set or counter.`,
    );
  throw new UsageError(
    `The workload ${workload.name} cannot check ${plan.claim}. Choose another --workload, or ${workload.decides.length === 0 ? 'remove --claim' : `pass one of these to --claim: ${listCheckableModels(workload, canPeek(system)).join(', ')}`}.`,
  );
}

function validateOperations(test: Test): void {
  const { plan, system, workload } = test;
  const isRestricted = system.restrictOperations?.({ bug: plan.bug, values: plan.systemOptions }) !== undefined;
  if (isRestricted && onlyReads(test) && !system.operations.includes('write'))
    throw new UnsupportedError(
      `With these options, ${system.name} supports only ${supportedBy(system).join(', ')}, so the workload ${workload.name} would write nothing. Choose another --workload.`,
    );
  const missing = unsupported(workload, system, plan.workloadOptions);
  if (missing.length === 0) return;
  const weighted = workload.options.find(({ shareOf = '' }) => missing.includes(shareOf))?.shareOf;
  const cause = workload.options.find(
    ({ name, fallback }) => unsupported(workload, system, { ...plan.workloadOptions, [name]: fallback }).length === 0,
  );
  const otherwise = cause === undefined ? 'Choose another workload' : `Remove ${cause.name} from --set`;
  const advice = weighted === undefined ? otherwise : `Choose another workload, or set the weight of ${weighted} to 0`;
  const hasOwnClient =
    capabilitiesOf(system).discoversOperations && plan.source !== null && plan.source.client === undefined;
  const hint =
    hasOwnClient && weighted !== undefined ? ` To test ${weighted}, add that function to the store's client.` : '';
  throw new UnsupportedError(
    `The workload ${workload.name} uses ${missing.join(', ')}, which ${system.name} does not support${isRestricted ? ' with these options' : ''} ` +
      `(it supports ${supportedBy(system).join(', ')}). ${advice}.${hint}`,
  );
}

/** Throws a UsageError if fault bursts or quorum churn conflict with the rest of the plan. */
function validateFaultBursts({ plan, selections }: Test): void {
  const isSimulated = traitsOf(plan.environment).simulatesHardware;
  const { kind } = plan.pattern;
  const pattern = kind === 'rounds' ? plan.pattern.name : kind === 'failovers' ? nameScenarios(plan.pattern) : kind;
  if (pattern === 'long' || hasFixedFaults(plan)) return;
  const capable = selections
    .filter((one) => (isSimulated ? one.nemesis.shortFault !== undefined : hasRealShortFaults(one)))
    .map(({ nemesis }) => nemesis.name);
  if (capable.length === 0)
    throw new UsageError(
      'No selected nemesis supports short faults. Select partition, pause, kill or packets, for example.',
    );
  if (kind === 'failovers' && (plan.nodes.length < 3 || !capable.includes('partition')))
    throw new UsageError(`--fault-pattern ${pattern} needs at least 3 nodes and --nemesis partition.`);
  const hasChurn = pattern === 'churn';
  if (hasChurn && plan.nodes.length < 3)
    throw new UsageError(
      '--fault-pattern churn needs at least 3 nodes, so that the majority can change. Raise --node-count.',
    );
  if (hasChurn && !selections.some(({ nemesis }) => nemesis.churn?.sideline !== undefined))
    throw new UsageError(
      '--fault-pattern churn needs a nemesis that can remove nodes from the quorum. Add partition, pause, kill or packets.',
    );
  // With failovers, a named variant of any other nemesis keeps its periodic faults.
  const aimed = kind === 'failovers' ? ['partition'] : capable;
  const variant = plan.nemeses.find((name) => aimed.some((one) => name.startsWith(`${one}:`)));
  if (variant !== undefined)
    throw new UsageError(
      `--fault-pattern ${pattern} chooses its own targets. Use ${variant.replace(/:.*/, '')} instead of ${variant}.`,
    );
}

/** Throws a UsageError if the schedule conflicts with the rest of the plan. */
export function validateSchedule({ plan, selections }: Test): void {
  if (plan.pattern.kind !== 'schedule') return;
  const { file, faults } = plan.pattern.schedule;
  const names = selections.map(({ nemesis }) => nemesis.name);
  const unselected = faults.find(({ nemesis }) => !names.includes(nemesis));
  if (unselected !== undefined)
    throw new UsageError(
      `${file} contains faults of the nemesis ${unselected.nemesis}. Add it to --nemesis, or remove --nemesis.`,
    );
  const missing = faults.flatMap(({ fault }) => affectedNodes(fault)).find((node) => !plan.nodes.includes(node));
  if (missing !== undefined)
    throw new UsageError(
      `${file} targets node ${missing}, but the node count is ${plan.nodes.length}. Set --node-count.`,
    );
}
