/** docs/reference.md: everything that the command line can choose, as the registries describe it. */
import { stores } from '../../stores/index.ts';
import { catalogue } from '../../src/cli/catalogue.ts';
import { commands } from '../../src/cli/commands.ts';
import { partNames, testFlags } from '../../src/cli/flags.ts';
import { reporters } from '../../src/cli/reporters.ts';
import { UsageError } from '../../src/core/errors.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { dockerFaultKinds, dockerLimitations } from '../../src/environments/docker/docker.ts';
import { localFaultSupport } from '../../src/environments/local/local.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { table } from '../../src/explore/table.ts';
import { type EnvironmentChoice, expand, type PlanRequest } from '../../src/harness/plan/expand.ts';
import { defaultsOf } from '../../src/harness/plan/plan.ts';
import type { OptionDefinition, System } from '../../src/protocol/system.ts';

/** What the page says about itself, and the test says when the page is stale. */
export const renew = 'npm run reference';

const reason = 'this page asks';
const simulated = { ...simulation(), reason };
const environments: readonly EnvironmentChoice[] = [
  simulated,
  { name: 'local', ...localFaultSupport, reason },
  { name: 'docker', faults: dockerFaultKinds, limitations: dockerLimitations, reason },
];

const systems = Object.values(catalogue.systems);
const existing = Object.values(stores);
const workloads = Object.values(catalogue.workloads);
const nemeses = Object.values(catalogue.nemeses);

/** Markdown, as the formatter of the project leaves it. */
export async function referencePage(): Promise<string> {
  const flags = testFlags(await partNames(true));
  return [
    '# Reference',
    `<!-- Generated from the registries by \`${renew}\`: do not edit. -->`,
    'Everything that the command line can choose. `./bin/harness list` prints the same for the version that you have.',
    '## Commands',
    rows(['command', 'what it does'], Object.entries(commands), ([name, { summary }]) => [code(name), summary]),
    [
      '`./bin/harness COMMAND --help` shows the options and examples of each. After',
      '`./bin/harness completion >> ~/.bashrc`, or `~/.zshrc`, new shells complete commands, options and names.',
    ].join(' '),
    '## Options of `harness test`',
    rows(['option', 'meaning'], Object.entries(flags), ([name, { describe }]) => [
      code(`--${name}`),
      typeof describe === 'string' ? describe : '',
    ]),
    [
      'Durations are seconds, or have units: `250ms`, `30s`, `1.5m`, `1h30m`. The environment variables `NO_COLOR` and',
      '`FORCE_COLOR` switch colours off and on.',
    ].join(' '),
    '## Systems',
    rows(['system', 'what it is', 'operations', 'promises by default'], systems, (system) => [
      `[${code(system.name)}](../systems/${system.name}/README.md)`,
      system.summary,
      system.operations.join(', '),
      promises(system),
    ]),
    '[consistency.md](consistency.md) lists what each system promises under other options, and what was measured.',
    ...systems.flatMap(aboutSystem),
    '## Existing stores',
    rows(['store', 'what it is', 'promises by default'], existing, (store) => [
      `[${code(store.name)}](../stores/${store.name}/README.md)`,
      store.summary,
      promises(store),
    ]),
    '[real-stores.md](real-stores.md) says what each needs, and how it did.',
    ...existing.filter(({ options }) => options.length > 0).flatMap(optionsOfPart),
    '## Workloads',
    rows(['workload', 'what clients do', 'decides', 'systems'], workloads, ({ name, summary, decides }) => [
      code(name),
      summary,
      decides.map(({ model }) => model).join(', '),
      possible(systems, (system) => ({ system: system.name, workload: name })),
    ]),
    'A workload that asks for an operation which the system does not understand is refused before anything starts.',
    ...workloads.flatMap(optionsOfPart),
    '## Nemeses',
    rows(['nemesis', 'what it breaks', 'environments'], nemeses, ({ name, summary }) => [
      code(name),
      summary,
      environmentsOf(name),
    ]),
    [
      '- `--nemesis partition,kill` combines several.',
      '- `--nemesis partition:ring` takes one variant.',
      '- `--nemesis all` takes everything that the environment and the system can do, within what the system assumes.',
      `- Where a system names roles, as craq does, faults can be aimed at them: \`kill:tail\`, \`partition:head\`.`,
      '- In containers, `packets` also needs support by the kernel; `./bin/harness doctor` tries it.',
    ].join('\n'),
    '### Variants',
    rows(
      ['variant', 'what it does', 'nodes', 'environments'],
      nemeses.flatMap(({ name, variants }) =>
        variants.map((variant) => ({ ...variant, name: `${name}:${variant.name}` })),
      ),
      ({ name, summary, minimumNodes }) => [code(name), summary, `${minimumNodes} or more`, environmentsOf(name)],
    ),
    '## Reports',
    rows(['report', 'what it writes'], Object.values(reporters), ({ name, summary }) => [code(name), summary]),
    '',
  ]
    .join('\n\n')
    .replace(/\n+$/, '\n');
}

const optionsOfPart = ({ name, options }: Pick<System, 'name' | 'options'>): readonly string[] => [
  `### Options of \`${name}\``,
  optionTable(options),
];

const aboutSystem = ({ name, options, bugs }: System): readonly string[] => [
  ...optionsOfPart({ name, options }),
  `### Planted bugs of \`${name}\``,
  rows(['bug', 'what is wrong', 'found under'], bugs, (bug) => [
    code(bug.name),
    bug.summary,
    [...bug.nemeses.map(code), ...(bug.workload === undefined ? [] : [`with \`--workload ${bug.workload}\``])].join(
      ', ',
    ),
  ]),
];

const optionTable = (options: readonly OptionDefinition[]): string =>
  rows(['`--set`', 'meaning', 'values'], options, ({ name, summary, fallback, choices, range }) => [
    code(`${name}=${fallback}`),
    summary,
    choices?.join(', ') ?? range?.join(' to ') ?? 'true, false',
  ]);

function promises(system: System): string {
  const values = Object.fromEntries(system.options.map(({ name, fallback }) => [name, fallback]));
  const claimed = system.claims({ bug: null, values }, nodeNames(defaultsOf('sim').nodeCount));
  return [...new Set(claimed.map(({ model }) => model))].join(', ');
}

const environmentsOf = (nemesis: string): string => {
  const able = environments.filter((environment) =>
    [...systems, ...existing].some(({ name }) => isPossible({ system: name, nemesis }, environment)),
  );
  return able.length === environments.length ? 'all' : able.map(({ name }) => name).join(', ');
};

function possible(all: readonly System[], request: (system: System) => Omit<PlanRequest, 'seed'>): string {
  const able = all.filter((system) => isPossible(request(system), simulated));
  return able.length === all.length ? 'all' : able.map(({ name }) => code(name)).join(', ');
}

/** Asks what decides it for a run, too. */
function isPossible(request: Omit<PlanRequest, 'seed'>, environment: EnvironmentChoice): boolean {
  try {
    expand({ ...request, seed: 1 }, environment, { ...catalogue, systems: { ...catalogue.systems, ...stores } });
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

const code = (text: string): string => `\`${text}\``;

const rows = <T>(header: readonly string[], all: readonly T[], row: (one: T) => readonly string[]): string =>
  table([header, ...all.map((one) => row(one).map((cell) => cell.replaceAll('|', '\\|')))]).join('\n');
