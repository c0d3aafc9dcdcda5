/** Draws a combination of the flags of `harness test` for one of four reference systems. */
import { seeded } from '../../../src/core/random.ts';
import type { testFlags } from '../../../src/frontend/options/run-flags.ts';

type FlagName = keyof ReturnType<typeof testFlags> | 'verbose';

/** The drawn flags. A switch has the value `on`, or `off` for its `--no-` form. */
export type Combination = { readonly [Name in FlagName]?: string };

type Table = { readonly [name: string]: string };

const dataTypes = 'set counter queue lock';
const workloads: Table = {
  quorum: '- converge',
  'two-phase-commit': `- - converge insert coins txn-bank append wr ${dataTypes}`,
  raft: `- - converge append wr ${dataTypes}`,
  craq: `- - converge ${dataTypes}`,
};

const systemSettings: Table = {
  quorum: 'read=1,write=1 versions=wall-clock writeBack=off handoff=off,readRepair=off compactEvery=1,batch=1',
  'two-phase-commit': 'maxOpen=2 compactEvery=1,batch=1 timeout=200,resend=20',
  raft: 'reads=lease reads=local retry=once retry=blind snapshotEvery=5,snapshotChunk=2 maxSessions=2',
  craq: 'reads=tail reads=eventual retry=once compactEvery=1,maxBatch=1 maxSessions=2',
};

const workloadSettings: Table = {
  register: 'keys=1 operations-per-key=5 hot-key-fraction=1 workload.read=0',
  converge: 'keys=1 write-fraction=1',
  'txn-bank': 'accounts=2,balance=1',
  append: 'max-txn-length=1 read-fraction=0',
  wr: 'keys=1 max-txn-length=12',
  coins: '-',
};

const registerModels = 'linearizable sequential eventual causal pram regular read-your-writes causal-convergence';
const transactionModels = 'strict-serializable session-serializable serializable';
const models: Table = {
  register: registerModels,
  converge: `eventual ${registerModels}`,
  'txn-bank': transactionModels,
  append: transactionModels,
  wr: transactionModels,
  set: 'linearizable sequential eventual',
  counter: 'linearizable sequential eventual',
  queue: 'fifo-queue total-queue',
  coins: 'finality eventual',
};

/** The variants that every environment with the nemesis supports, and then those of the simulation alone. */
const variants: { readonly [nemesis: string]: readonly [everywhere: string, simulated?: string] } = {
  partition: ['one primary halves ring bridge one-way jepsen'],
  clock: ['bump strobe rewind drift'],
  kill: ['one minority majority all primary'],
  pause: ['one majority primary'],
  packets: ['-', 'delay loss duplicate reorder hold'],
  disk: ['-', 'torn sync-error full slow'],
};

const isSimulated = ({ env }: Combination): boolean => env === 'sim';
const onlyIf = (condition: boolean, values: string): string => (condition ? values : '-');

/** Picks one of the values, which are separated by spaces. Returns undefined for `-`. */
type Picker = (values: string) => string | undefined;

function drawNemesis(flags: Combination, pick: Picker): string {
  const { env, system } = flags;
  const nemesis = pick(
    [
      'all all partition partition kill pause packets partition,crash',
      onlyIf(env !== 'local', 'clock partition,kill,skew'),
      onlyIf(isSimulated(flags), '- disk'),
      onlyIf(system === 'raft' || system === 'craq', 'membership'),
    ].join(' '),
  );
  if (nemesis === undefined) return '-';
  const [everywhere = '-', simulated = '-'] = variants[nemesis] ?? [];
  const roles = onlyIf(system === 'craq' && ['kill', 'pause', 'partition'].includes(nemesis), 'head middle tail');
  const variant = pick(`- - ${everywhere} ${onlyIf(isSimulated(flags), simulated)} ${roles}`);
  return variant === undefined ? nemesis : `${nemesis}:${variant}`;
}

function listPatterns(flags: Combination): string {
  const { nemesis = '' } = flags;
  if (nemesis.includes(':') || !/all|partition|kill|pause/.test(nemesis)) return '- long';
  if (Number(flags['node-count']) < 3) return '- bursts';
  const simulated = `churn,timeout=1s,changes=4 ${onlyIf(/all|partition/.test(nemesis), 'failovers')}`;
  return `- bursts churn bursts,timeout=500ms ${isSimulated(flags) ? simulated : 'mixed'}`;
}

/**
 * The values of each flag, separated by spaces, where `-` omits the flag. A function receives the flags above it, so that
 * harness accepts most combinations. The files are created by the test.
 */
export const drawnFlags: { readonly [Name in FlagName]?: string | ((flags: Combination, pick: Picker) => string) } = {
  system: Object.keys(workloads).join(' '),
  workload: ({ system = '' }) => workloads[system] ?? '-',
  bug: ({ system, workload }) => onlyIf(system === 'raft' && workload === undefined, '- - stale-read'),
  set: ({ system = '', workload = 'register' }, pick) =>
    [systemSettings[system], workloadSettings[workload] ?? 'keys=1 operations-per-key=5']
      .flatMap((values) => pick(`- - ${values}`) ?? [])
      .join(',') || '-',
  // Every other seed has a claim, so that even the smallest sample has one.
  claim: ({ seed, workload = 'register' }) => onlyIf(Number(seed) % 2 === 1, models[workload] ?? 'linearizable'),
  'recovery-time': ({ claim }) => onlyIf(claim === 'eventual', '- 120 10m'),
  schedule: '- - - - - - - - - recorded/latest/schedule.json',
  'match-roles': ({ schedule }) => onlyIf(schedule !== undefined, '- on'),
  nemesis: (flags, pick) => onlyIf(flags.schedule === undefined, drawNemesis(flags, pick)),
  'node-count': (flags) => {
    if (!isSimulated(flags) || flags.schedule !== undefined) return '3';
    return /^(all|kill|clock|disk|pause|)$/.test(flags.nemesis ?? '') ? '- 1 2 3 4' : '- 3 4 7';
  },
  'fault-pattern': listPatterns,
  'nemesis-interval': (flags) => (isSimulated(flags) ? '- 500ms 1' : '500ms 1'),
  liveness: '- - - on',
  'time-limit': '4 4500ms 5s',
  concurrency: '- 3 1n 3n',
  rate: '- 20 50.5',
  'attempt-timeout': '- - 300ms 2',
  'operation-timeout': '- - 2 8s',
  network: (flags) => onlyIf(isSimulated(flags), '- - delay=1-20,loss=0.01 duplicate=0.1,slow=0.05 delay=30,client=5'),
  assertions: (flags) => onlyIf(isSimulated(flags), '- off'),
  'node-memory': ({ env }) => onlyIf(env === 'docker', '- 256m'),
  'node-cpus': ({ env }) => onlyIf(env === 'docker', '- 0.8'),
  pull: '- never',
  availability: '- - 0.01',
  // A correct node may crash after a disk error.
  'fail-on': ({ nemesis = '' }) =>
    /^(disk|all)/.test(nemesis) ? '- status' : '- - crash down status crash,down,status',
  'stop-early': '- on',
  'cut-at': '- - - - 3',
  'second-recovery': '- - - all restart',
  seeds: '- - - - - - - - 2',
  'keep-data': '- always never',
  failures: '- known',
  'past-results': '- recorded',
  config: '- empty.config.mjs',
  reporter: '- brief github console,junit=junit.xml',
  json: '- on record.json',
  verbose: '- on',
};

/** The flags that are not drawn, by reason. */
export const undrawnFlags: { readonly [reason: string]: readonly FlagName[] } = {
  'Every combination sets them.': ['env', 'seed', 'store'],
  'They are other spellings of drawn flags.': ['json-file'],
  'They need a store.': [
    'compose',
    'client',
    'services',
    'timing',
    'upgrade-from',
    'file-system',
    'nodes',
    'fault-script',
  ],
  'They need a node program.': [
    'bin',
    'bin-arg',
    'lab',
    'solution',
    'node-names',
    'topology',
    'log-stderr',
    'log-net-send',
    'log-net-recv',
  ],
  'The claims of a reference system determine this time.': ['stall-time'],
  'They need Kubernetes.': [
    'context',
    'namespace',
    'selector',
    'secret',
    'agent-image',
    'relay-image',
    'allow-data-loss',
  ],
};

export function drawFlags(env: string, seed: number): Combination {
  const flags: { [name: string]: string } = { env, seed: String(seed), store: `${env}-${seed}` };
  for (const [name, values] of Object.entries(drawnFlags)) {
    // Each flag has its own stream, so that adding a flag changes no other.
    const random = seeded(seed).fork(`${env} ${name}`);
    const pick: Picker = (list) => random.pick(list.split(' ').map((one) => (one === '-' ? [] : [one])))[0];
    const value = pick(typeof values === 'string' ? values : values(flags, pick));
    if (value !== undefined) flags[name] = value;
  }
  return flags;
}

export const toWords = (flags: Combination): readonly string[] =>
  Object.entries(flags).map(
    ([name, value]) => ({ on: `--${name}`, off: `--no-${name}` })[value] ?? `--${name}=${value}`,
  );

/** Whether a violation would be a correct verdict: a bug is planted, or `--claim` asks for more than the system claims. */
export function mayFail({ bug, claim, system, set = '', nemesis = '' }: Combination): boolean {
  const isWeak = /read=1,|wall-clock|writeBack=off|reads=local|reads=eventual|blind/.test(set);
  const breaksLeases = (system === 'craq' || set.includes('reads=lease')) && /^all|clock|skew/.test(nemesis);
  return bug !== undefined || (claim !== undefined && (isWeak || breaksLeases));
}
