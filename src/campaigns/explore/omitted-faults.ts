/** Names the nemeses that `--nemesis all` omits from a search, so that users do not assume that a pass covers them. */
import { UnsupportedError } from '../../core/errors.ts';
import { joinNames } from '../../core/format.ts';
import { includesAll, namesNemesis, namesVariant } from '../../core/options/nemesis-list.ts';
import { expandWidest } from './protocols/swarm.ts';
import { commandNemeses, searchesOnlyCommands } from './tables/command-seeds.ts';
import { type PlanRequest, nemesesFor } from '../../run/plan/expand.ts';
import { optInFaults } from '../../run/plan/fault-support.ts';
import { type Test, byNameRemarks, survivalRemarks } from '../../run/plan/plan.ts';
import { type Setup, planTest } from '../run-test.ts';

/** Returns null if the user did not select `all`, or if no fault is left out. */
export function describeOmittedFaults(
  setup: Pick<Setup, 'request' | 'chosen' | 'catalogue'>,
  added: readonly string[] = [],
): string | null {
  const { request, catalogue } = setup;
  if (!includesAll(request.nemesis)) return null;
  const expand = (one: PlanRequest): Test => planTest({ ...setup, request: one }, one.seed);
  const widest = expandWidest(request, expand);
  const { plan, system } = widest;
  if (widest.workload.hasRaces === true)
    return 'With the workload races, a search injects only the faults that you name in --nemesis.';
  if (searchesOnlyCommands(widest))
    return `With the workload ${plan.workload}, --nemesis all draws only from ${joinNames(commandNemeses)}. Add others by name.`;
  const isSupported = (nemesis: string): boolean => {
    try {
      expand({ ...request, nemesis: [nemesis], nodeCount: plan.nodes.length });
      return true;
    } catch (error) {
      return !(error instanceof UnsupportedError);
    }
  };
  const selected = [...plan.nemeses, ...added];
  const omitted = Object.values(nemesesFor(system, catalogue)).flatMap((nemesis) =>
    nemesis.variants.length === 0 || nemesis.byNameOnly === true || namesNemesis(selected, nemesis)
      ? []
      : [nemesis.name],
  );
  const unsupported = omitted.filter((name) => !isSupported(name));
  const optional = omitted.filter((name) => !unsupported.includes(name));
  const optIn: ReadonlySet<string> = optInFaults(system, plan.environment);
  const groups = [
    ...(system.kind === 'program'
      ? [
          {
            names: [...optional, ...['packets:duplicate'].filter((name) => !plan.nemeses.includes(name))],
            why: 'a node program need not tolerate them; add them by name',
          },
        ]
      : [
          { names: optional.filter((name) => !optIn.has(name)), why: "beyond the claims' assumptions" },
          { names: optional.filter((name) => optIn.has(name)), why: 'used only if named' },
        ]),
    { names: unsupported, why: 'not supported for this cluster in simulation' },
  ].flatMap(({ names, why }) => (names.length === 0 ? [] : [`${names.join(', ')} (${why})`]));
  const sentences = groups.length === 0 ? [] : [`--nemesis all leaves out ${groups.join(' and ')}.`];
  sentences.push(...byNameRemarks(widest, catalogue.nemeses), ...survivalRemarks(widest));
  if (namesVariant(request.nemesis))
    sentences.push('With a named variant, there are no fault bursts or quorum churn, so also search without it.');
  return sentences.length === 0 ? null : sentences.join(' ');
}
