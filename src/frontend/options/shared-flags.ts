/** The flags that several commands have. */
import { programName } from '../../campaigns/installation.ts';
import type { KubernetesOptions } from '../../campaigns/options.ts';
import type { Selection } from '../../catalogue/selection.ts';
import { environmentNames } from '../../core/environment-traits.ts';
import { UsageError } from '../../core/errors.ts';
import { type Settings, splitSettings } from '../../core/options/settings.ts';
import { unknownName } from '../../core/suggest.ts';
import { type PullPolicy, resolvePullPolicy } from '../../environments/docker/images/pull-policy.ts';
import { defaultImages } from '../../environments/kubernetes/default-images.ts';
import type { KeepData } from '../../run/results/node-data.ts';
import { type Flag, type FlagsFor, hidden, inGroup, toggle, withPath, withReader, withValue } from './flag.ts';
import { asKeepData } from './run-values.ts';
import { asNames, asPath, asSettings, asText, asWords } from './values.ts';

export const store: Flag<string> = withPath('DIR', 'results folder (default ./store)');
export const json: Flag<boolean> = {
  ...toggle('--json prints the result as JSON; --json=FILE writes it to a file instead'),
  takesFile: true,
};
/** The flag of the commands that keep a record. They save it themselves, and still print their usual output. */
export const jsonOrFile: Flag<boolean> = {
  ...toggle(
    '--json prints the result as JSON; --json=FILE saves the record of the command in a file (docs/guides/ci.md)',
  ),
  takesFile: true,
};
/** Receives the file of `--json=FILE` in the commands that keep a record. */
export const jsonFile: Flag<string> = hidden(asPath, 'FILE');
export const pastResults: Flag<string> = withPath(
  'DIR',
  'folder that carries results from one CI job to the next, so that a job can report what changed (docs/guides/ci.md)',
);
export const failures: Flag<string> = withPath(
  'DIR',
  'folder of known failures, written by harness keep, with which each failure is compared',
);
export const reporter: Flag<readonly string[]> = withReader(
  asNames,
  'NAMES',
  'log format: console, brief or github; add junit to also write a JUnit file, as in brief,junit=out.xml (default console; in CI, github or brief)',
);
export const pull: Flag<PullPolicy> = withReader(
  (given, flag) => resolvePullPolicy(asText(given, flag)),
  'POLICY',
  'missing: pull the images that Docker lacks; never: do not contact a registry (default $HARNESS_PULL, or missing)',
);
export const keepData: Flag<KeepData> = withReader(
  asKeepData,
  'WHEN',
  "when to keep the nodes' data files: failed (unless the run passes without a warning), always or never; logs are always kept (default failed)",
);
export const config: Flag<string> = withPath(
  'FILE',
  'configuration with your own stores and defaults (default harness.config.ts, .mts, .js or .mjs)',
);
export const compose: FlagsFor<Pick<Selection, 'compose' | 'client' | 'services'>> = {
  compose: withReader(
    asNames,
    'FILE',
    'test the store in this Compose file; separate several files with commas (docs/guides/compose.md)',
  ),
  client: withReader(
    asPath,
    'NAME',
    'with --compose, --nodes or --env kubernetes: a built-in client (docs/reference/clients.md), or a file that exports a client and claim',
  ),
  services: withReader(
    asNames,
    'NAMES',
    'the Compose services or pods that are nodes, as in db1:5432,db2:5432,etcd:faults (default: try the client on each)',
  ),
};
export const kubernetes: FlagsFor<KubernetesOptions> = inGroup('Kubernetes', {
  context: withValue('NAME', 'with --env kubernetes: the context of kubectl (docs/guides/kubernetes.md)'),
  namespace: withValue('NAME', "the namespace of the store's pods"),
  selector: withValue('LABELS', "the store's pods, as in app=db (default: all pods of the namespace)"),
  secret: withValue('NAME', "the Secret with the clients' credentials (default: those that the pods use)"),
  'agent-image': withValue('IMAGE', `the image that injects the faults (default ${defaultImages.agent})`),
  'relay-image': withValue('IMAGE', `the image that relays the clients' connections (default ${defaultImages.relay})`),
  'allow-data-loss': toggle('inject faults after which a pod has lost its data, or does not return'),
});
/** The flags that select a node program. */
export const program: FlagsFor<Pick<Selection, 'bin' | 'binArg'>> = {
  bin: withPath(
    'FILE',
    "test this executable, which speaks Maelstrom's protocol, instead of a system (docs/guides/node-programs.md)",
  ),
  'bin-arg': {
    ...withReader(asWords, 'ARG', 'an argument for the program; write --bin-arg=-x for a flag'),
    isRepeatable: true,
  },
};
export const set: Flag<Settings> = {
  ...withReader(
    asSettings((given, flag) => splitSettings(asWords(given, flag))),
    'NAME=VALUE',
    "options of the system or workload, as in keys=10,lease=400; if both have an option NAME, use workload.NAME for the workload's option",
  ),
  isRepeatable: true,
};
export const failOnSkip: Flag<boolean> = toggle('exit with code 2 if a matrix cell is skipped as unsupported');

/** `--env` for the commands that run only in simulation. */
export const simulationOnly: Flag<'sim'> = hidden((given, flag) => {
  const name = asText(given, flag);
  if (name === 'sim') return name;
  if (!environmentNames.some((known) => known === name)) throw unknownName('environment', name, ['sim']);
  throw new UsageError(
    `This command runs only in simulation. Remove --env, or test real nodes with: ${programName()} test --env ${name}`,
  );
}, 'sim');
