/**
 * The table of commands, in the order of `--help`. A command's code is loaded only when it runs, because loading all of it
 * takes longer than most commands do.
 *
 * The code of `harness NAME` is in `commands/NAME.ts` or, if the API has the command too, in `src/frontend/`.
 */
import { readFileSync } from 'node:fs';
import {
  type SharedCommand,
  checkCommand,
  diskSweepCommand,
  exploreCommand,
  networkSweepCommand,
  replayCommand,
  testCommand,
} from '../frontend/commands.ts';
import { type Choices, type Flags, type FlagValues, noChoices, readOptions } from '../frontend/options/flag.ts';
import { keepFlags, shrinkFlags } from '../frontend/options/saved-run-flags.ts';
import type { Terminal } from '../frontend/terminal.ts';
import {
  bugsFlags,
  cleanFlags,
  doctorFlags,
  exportFlags,
  imagesFlags,
  listFlags,
  logsFlags,
  mergeFlags,
  runsFlags,
  serveFlags,
} from './flag-definitions.ts';
import { readString } from './flag-values.ts';

export interface Command {
  readonly summary: string;
  readonly positional?: Positional;
  readonly flags: (choices: Choices) => Flags | Promise<Flags>;
  /** Set if the command has too many flags for `--help`. `--help-all` shows them all. */
  readonly shortHelp?: ShortHelp;
  /** Example command lines, without the program name. */
  readonly examples: readonly (readonly [line: string, comment: string])[];
  /** Resolves to the exit code. Commands that are shared with the API also pass their headline to `onHeadline`. */
  readonly run: (flags: FlagValues, terminal: Terminal, onHeadline?: (headline: string) => void) => Promise<number>;
}

interface ShortHelp {
  /** The names of the flags that most users need, separated by spaces. */
  readonly flags: string;
  /** Lines of up to 80 characters that say what the other flags are for. */
  readonly others: readonly string[];
}

interface Positional {
  /** The key under which the argument is stored in the parsed flags. */
  readonly name: string;
  readonly placeholder: string;
  readonly description: string;
  readonly isVariadic?: true;
}

type Commands = { readonly [name: string]: Command };

/** Reads the flags of a command that the API has too, and exits with the code of its result. */
const adapt = <Options>({ flags, run }: SharedCommand<Options>): Pick<Command, 'flags' | 'run'> => ({
  flags,
  async run(values, terminal, onHeadline) {
    const options = readOptions(await flags(noChoices), values);
    const { exitCode, headline } = await run(options, terminal, { path: readString(values, 'path'), flags: values });
    onHeadline?.(headline);
    return exitCode;
  },
});

const testing: Commands = {
  test: {
    summary: 'run a system under faults and check its history',
    shortHelp: {
      flags:
        'system compose client bin lab workload set bug claim nemesis time-limit concurrency rate env node-count seeds seed store json',
      others: [
        'fault timing and schedules, such as --nemesis-interval TIME or --liveness checks',
        'client timeouts: --attempt-timeout TIME and --operation-timeout TIME',
        'container limits: --node-memory SIZE and --node-cpus N',
        'the simulated network, running clusters, node programs and CI',
      ],
    },
    examples: [
      ['test --system raft --nemesis partition', 'One minute in containers, or in local processes without Docker'],
      ['test --system raft --nemesis partition,kill --env sim --seeds 500 --seed 1', '500 simulated runs'],
      ['test --system raft --bug stale-read --nemesis partition', 'Watch the checker find a planted bug'],
    ],
    ...adapt(testCommand),
  },
  explore: {
    summary: 'simulate many seeds, each with random faults, cluster size, network and load',
    shortHelp: {
      flags:
        'system compose client bin lab workload set bug claim nemesis node-count seeds for seed jobs keep-going store json',
      others: [
        'fixed faults, such as --nemesis-interval TIME, or no --liveness phase',
        'a fixed load: --time-limit TIME, --concurrency N and --rate N',
        'client timeouts: --attempt-timeout TIME and --operation-timeout TIME',
        '--check-determinism N, other searches, node programs, shards and CI',
      ],
    },
    examples: [
      ['explore --system raft --seeds 10000', 'Run until a seed fails, then shrink that run'],
      ['explore --system raft --for 8h --jobs 4', 'Search for a night, on four CPUs'],
      ['explore --system raft --nemesis kill --bug no-fsync --keep-going --seed 1', 'List failures by symptom'],
      ['explore --bin ./raft --workload lin-kv', 'Search for a bug in a node program'],
      ['explore --lab 6.5840 path/to/src', "Search for a bug in a solution of MIT's Raft lab"],
      ['explore --system etcd --nemesis all', 'Search for a bug in the installed etcd'],
      ['explore --system raft --seeds 100 --check-determinism 100', 'Run each seed twice and compare the steps'],
    ],
    ...adapt(exploreCommand),
  },
  'sweep disk': {
    summary: 'repeat one simulated run, each time with a crash or an error at another disk call',
    shortHelp: {
      flags: 'system compose client bin workload set claim stages site skip-site fail-on for seed jobs store json',
      others: ['the load, the number of nodes, the simulated network, node programs, shards and CI'],
    },
    examples: [
      ['sweep disk --system etcd --stages 1', 'Inject faults at every call site of the installed etcd'],
      ['sweep disk --system ./mystore.mjs --site rename', 'Only the renames of your own store, in all stages'],
      ['sweep disk --bin ./node --workload g-set --for 10m', 'A node program that keeps files, for ten minutes'],
    ],
    ...adapt(diskSweepCommand),
  },
  'sweep network': {
    summary: 'repeat one simulated run, each time with a reset, a kill or a delay at another message',
    shortHelp: {
      flags: 'system compose client workload set claim stages site skip-site fail-on hold for seed jobs store json',
      others: ['the load, the number of nodes, the simulated network, shards and CI'],
    },
    examples: [
      [
        'sweep network --compose compose.yaml --client ./client.mjs --stages 1',
        'Every kind of message in your project',
      ],
      ['sweep network --system ./shop.mjs --site INCRBY --hold 2m', 'One command, with delays of two minutes'],
    ],
    ...adapt(networkSweepCommand),
  },
  matrix: {
    summary: 'run every combination of systems, options and faults, and print one table',
    flags: async (choices) => (await import('../frontend/options/run-flags.ts')).matrixFlags(choices),
    shortHelp: {
      flags: 'system bin workload set claim nemesis time-limit env node-count seeds seed jobs resume store json',
      others: ['fault timing, load, the simulated network, running clusters, shards and CI'],
    },
    examples: [
      ['matrix --env sim', 'All systems under all faults, 20 seeds each'],
      ['matrix --system raft,quorum --nemesis partition,kill --env docker --time-limit 20', 'Four cells in containers'],
      ['matrix --resume', 'Continue after an interruption'],
    ],
    run: async (flags, terminal) => (await import('./commands/matrix.ts')).matrixCommand(flags, terminal),
  },
  bugs: {
    summary: 'verify that the harness finds every planted bug, with no false positives',
    flags: bugsFlags,
    examples: [
      ['bugs', 'All bugs'],
      ['bugs --system raft --bug stale-read --campaigns 1', 'One bug, once'],
    ],
    run: async (flags, terminal) => (await import('./commands/bugs.ts')).bugsCommand(flags, terminal),
  },
  maelstrom: {
    summary: "test a node program with Maelstrom's command line, defaults and exit codes",
    positional: {
      name: 'args',
      placeholder: 'COMMAND ARG...',
      description: 'test or serve, and the arguments of the program; put -- before any that start with a dash',
      isVariadic: true,
    },
    flags: async () => (await import('./commands/maelstrom-flags.ts')).maelstromFlags,
    shortHelp: {
      flags:
        'bin workload consistency-models availability nemesis time-limit concurrency rate env node-count latency topology test-count seed log-stderr',
      others: ['fault timing, transactions, node names, message logs and the results folder'],
    },
    examples: [
      ['maelstrom test -w echo --bin ./echo --node-count 1 --time-limit 10', 'The first Gossip Glomers challenge'],
      ['maelstrom test -w broadcast --bin ./node.py --nemesis partition --env sim', 'Partitions, on virtual time'],
      ['maelstrom serve', 'The same as harness serve'],
    ],
    run: async (flags, terminal) => (await import('./commands/maelstrom.ts')).maelstromCommand(flags, terminal),
  },
};

const results: Commands = {
  check: {
    summary: 'check a history file, or recheck a saved run',
    positional: {
      name: 'path',
      placeholder: 'PATH',
      description:
        'run folder, history file, folder with a history file, or - for standard input (default: the latest run)',
    },
    examples: [
      ['check', 'The latest run'],
      ['check history.edn', 'A Jepsen history; its data type is detected'],
      ['check history.edn --html history.html', 'The same, and a page that shows the history'],
      ['check history.edn --model cas-register --init 0', 'The same, with a data type and an initial value'],
      ['check history.edn --workload broadcast', 'A history that Maelstrom recorded'],
    ],
    ...adapt(checkCommand),
  },
  replay: {
    summary: 'repeat a saved run or a script: step for step in simulation, with the same faults on real nodes',
    positional: {
      name: 'path',
      placeholder: 'PATH',
      description: 'run folder, script file or folder of failures (default: the latest run)',
    },
    examples: [
      ['replay store/raft-register-kill/20261122T084501.210Z', 'Repeat this run with the current code'],
      ['replay tests/stale-read.json', 'A regression test: exit code 1 with the bug, 0 after the fix'],
      ['replay failures', 'Every entry of a folder of failures: exit code 1 for a regression'],
      ['replay --repeat 10', 'Count how often a failure on real nodes recurs'],
    ],
    ...adapt(replayCommand),
  },
  shrink: {
    summary: 'reduce a failed run to a smaller run with the same kind of failure',
    positional: {
      name: 'path',
      placeholder: 'PATH',
      description: 'run folder or script file (default: the latest run)',
    },
    flags: () => shrinkFlags,
    examples: [
      ['shrink', 'The latest run'],
      ['shrink store/etcd-register-kill/latest --for 30m', 'A run on real nodes, for up to half an hour'],
    ],
    run: async (flags, terminal) => (await import('./commands/shrink.ts')).shrinkCommand(flags, terminal),
  },
  keep: {
    summary: 'add a failed run to the folder of known failures',
    positional: { name: 'path', placeholder: 'PATH', description: 'run folder (default: the latest run)' },
    flags: () => keepFlags,
    examples: [
      [
        "keep --name stale-read --note 'ticket 42'",
        'The latest run, as a new entry or as a further symptom of that entry',
      ],
      ['keep --name stale-read --tolerate', 'The same, and let commands exit with 0 despite failures like it'],
    ],
    run: async (flags, terminal) => (await import('./commands/keep.ts')).keepCommand(flags, terminal),
  },
  logs: {
    summary: "print the nodes' merged logs around an incident",
    positional: { name: 'path', placeholder: 'PATH', description: 'run folder (default: the latest run)' },
    flags: () => logsFlags,
    examples: [
      ['logs', 'The first incident of the latest run'],
      ['logs --all', 'The whole run, with its faults and incidents'],
    ],
    run: async (flags, terminal) => (await import('./commands/logs.ts')).logsCommand(flags, terminal),
  },
  runs: {
    summary: 'list saved results, newest first',
    flags: () => runsFlags,
    examples: [
      ['runs --verdict failed', 'Recent failures'],
      ['runs --system raft --json', 'All results for Raft, as JSON'],
    ],
    run: async (flags, terminal) => (await import('./commands/runs.ts')).runsCommand(flags, terminal),
  },
  serve: {
    summary: 'show saved results and running tests in the browser',
    flags: () => serveFlags,
    examples: [['serve', 'Listen on http://127.0.0.1:8080, for this machine only']],
    run: async (flags, terminal) => (await import('./commands/serve.ts')).serveCommand(flags, terminal),
  },
  merge: {
    summary: 'combine the results folders of several shards into one verdict',
    positional: {
      name: 'stores',
      placeholder: 'DIR...',
      description: 'results folders to merge; they are not modified',
      isVariadic: true,
    },
    flags: () => mergeFlags,
    examples: [['merge shard-1 shard-2 --store all', 'The same result as one command without --shard']],
    run: async (flags, terminal) => (await import('./commands/merge.ts')).mergeCommand(flags, terminal),
  },
};

const setup: Commands = {
  list: {
    summary: 'list the systems, workloads, nemeses and reports, or describe one',
    positional: { name: 'name', placeholder: 'NAME', description: 'system, workload, nemesis or report to describe' },
    flags: () => listFlags,
    examples: [
      ['list raft', "Raft's claims, options and planted bugs"],
      ['list --json', 'All details, as JSON'],
      ['list --claims', 'The claims of each system under each option set'],
    ],
    run: async (flags, terminal) => (await import('./commands/list.ts')).listCommand(flags, terminal),
  },
  init: {
    summary: 'create a configuration for your Compose file or Dockerfile, or an example',
    flags: () => ({}),
    examples: [['init', 'Run this in the folder of your project']],
    run: async (_flags, terminal) => (await import('./commands/init.ts')).initCommand(terminal),
  },
  doctor: {
    summary: 'check which environments and faults work here, and how to fix the rest',
    flags: () => doctorFlags,
    examples: [
      ['doctor', 'All environments'],
      ['doctor --env docker --json', 'One environment, as JSON'],
      ['doctor --system etcd', 'Whether a store repeats in simulation'],
    ],
    run: async (flags, terminal) =>
      ['system', 'config', 'compose', 'client'].every((flag) => flags[flag] === undefined)
        ? (await import('./commands/doctor.ts')).doctorCommand(flags, terminal)
        : (await import('./commands/doctor-system.ts')).doctorSystemCommand(flags, terminal),
  },
  images: {
    summary: 'build the Docker images ahead of the first run',
    flags: () => imagesFlags,
    examples: [
      ['images', 'Build from the best available base image'],
      ['images --base node:26-bookworm-slim', 'Build from an image of your choice'],
    ],
    run: async (flags, terminal) => (await import('./commands/images.ts')).imagesCommand(flags, terminal),
  },
  export: {
    summary: "save a store's images and Compose project, to simulate it where there is no Docker",
    positional: { name: 'file', placeholder: 'FILE', description: 'tar archive to write; .tar.gz compresses it' },
    flags: () => exportFlags,
    examples: [
      ['export store.tar --compose compose.yaml --client ./client.mjs', 'Then set HARNESS_EXPORT=store.tar'],
      ['export store.tar.gz --system ./mystore.mjs', 'A definition with an image or a Dockerfile'],
    ],
    run: async (flags, terminal) => (await import('./commands/export.ts')).exportCommand(flags, terminal),
  },
  clean: {
    summary: 'remove the Docker leftovers of crashed runs, or delete old runs',
    flags: () => cleanFlags,
    examples: [
      ['clean', 'Remove leftover containers, networks and volumes; running tests are not affected'],
      ['clean --runs --older-than 14d', 'Delete old runs, except the newest run of each test'],
    ],
    run: async (flags, terminal) => (await import('./commands/clean.ts')).cleanCommand(flags, terminal),
  },
  completion: {
    summary: 'print the completion script for bash and zsh',
    flags: () => ({}),
    examples: [['completion >> ~/.bashrc', 'Enable completion in new shells; for zsh, use ~/.zshrc']],
    run: async (_flags, terminal) => {
      terminal.print(readFileSync(new URL('../../../bin/completion.sh', import.meta.url), 'utf8').trimEnd());
      return 0;
    },
  },
};

/** The commands, grouped by their heading in the help. */
export const commandGroups: { readonly [title: string]: Commands } = {
  'Run tests': testing,
  'Work with results': results,
  'Set up': setup,
};

export const commands: Commands = { ...testing, ...results, ...setup };

/** The first word of each command's name, without duplicates. `sweep disk` and `sweep network` both give `sweep`. */
export const firstWords: readonly string[] = [...new Set(Object.keys(commands).map((name) => name.replace(/ .*/, '')))];

/** Returns the kinds of a command, such as `disk` and `network` for `sweep`. Most commands have none. */
export const listKinds = (word: string | undefined): readonly string[] =>
  Object.keys(commands).flatMap((name) => (name.startsWith(`${word} `) ? name.replace(/.* /, '') : []));

/** Joins the word at `index` with the next word if that is one of its kinds, as in `sweep` and `disk`. */
export const joinKind = (words: readonly string[], index: number): readonly string[] =>
  listKinds(words[index]).includes(words[index + 1] ?? '')
    ? words.toSpliced(index, 2, `${words[index]} ${words[index + 1]}`)
    : words;

/** Returns the name and definition of the command with this name. */
export const findCommand = (word: string | undefined): readonly [name: string, command: Command] | undefined =>
  Object.entries(commands).find(([name]) => word === name);
