/**
 * A bank, as in Jepsen's bank test: transfers between accounts, and reads of one account or all accounts. A transfer is
 * one transaction that compares the versions of both accounts and writes both balances. Every write therefore names the
 * version that it replaces, and a cycle search determines whether the history is strictly serializable (Kingsbury &
 * Alvaro, "Elle", VLDB 2020). The report also checks that the total never changes. That check is easy to understand but
 * not sufficient, because an invalid history can still have the right total. Balances carry ids, so that no two writes
 * are equal.
 */
import { type Operation, transactionModels } from 'knossos-ts';
import { pluralize } from '../src/core/format.ts';
import { type ProcessId, noKey } from '../src/core/ids.ts';
import type { Json } from '../src/core/json.ts';
import type { Random } from '../src/core/random.ts';
import { readEverywhere } from '../src/generators/final-reads.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from '../src/generators/generator.ts';
import { callsWith, integerInput, noInput, partsInput } from '../src/generators/inputs.ts';
import type { OptionValues, Workload } from '../src/generators/workload.ts';
import type { Call } from '../src/protocol/client.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';
import { countReaders } from './register.ts';
import { formatRatio } from './remarks.ts';

const owners = [
  'alice',
  'bob',
  'carol',
  'dave',
  'erin',
  'frank',
  'grace',
  'heidi',
  'ivan',
  'judy',
  'mallory',
  'olivia',
];

const options: readonly OptionDefinition[] = [
  {
    name: 'accounts',
    summary: 'Number of accounts. All are in use for the whole run.',
    fallback: 5,
    range: [2, owners.length],
  },
  { name: 'balance', summary: 'Initial balance of each account.', fallback: 100, range: [1, 1_000_000] },
  {
    name: 'read',
    summary: 'Relative weight of single-account reads, not counting read-only clients.',
    fallback: 20,
    range: [0, 1000],
  },
  { name: 'audit', summary: 'Relative weight of transactions that read all accounts.', fallback: 20, range: [0, 1000] },
  { name: 'transfer', summary: 'Relative weight of transfers between two accounts.', fallback: 60, range: [1, 1000] },
];

const operations = ['read', 'txn'];

const accountsOf = (values: OptionValues): readonly string[] => owners.slice(0, Number(values['accounts']));

/** The latest version of an account that the generator has seen, and the balance at that version (null if unknown). */
interface Account {
  readonly version: number;
  readonly balance: number | null;
}

interface Settings {
  readonly accounts: readonly string[];
  readonly initialBalance: number;
  readonly weights: { readonly read: number; readonly audit: number; readonly transfer: number };
  readonly readers: number;
}

interface State {
  /** The known state of each account. An account has no entry until some operation has shown that it is open. */
  readonly known: ReadonlyMap<string, Account>;
  /** The process that is opening the accounts. */
  readonly opener: ProcessId | null;
  /** The last id issued for a balance. */
  readonly issued: number;
}

type Part = readonly [f: 'r' | 'w' | 'c', key: string, value: Json];

const isBalance = (value: Json): boolean =>
  typeof value === 'object' &&
  value !== null &&
  'balance' in value &&
  integerInput(value['balance'] ?? null) &&
  integerInput(value['id'] ?? null);

const txn = (parts: readonly Part[]): Call => ({ f: 'txn', key: noKey, value: parts });
const read = (key: string): Call => ({ f: 'read', key, value: null });
const readAll = (keys: readonly string[]): Call => txn(keys.map((key): Part => ['r', key, null]));

class BankCalls implements Generator {
  readonly #settings: Settings;
  readonly #state: State;

  constructor(settings: Settings, state: State) {
    this.#settings = settings;
    this.#state = state;
  }

  next({ free, random }: GeneratorContext): GeneratorStep {
    const { accounts, readers, weights } = this.#settings;
    const { process, index } = random.pick(free);
    const call = (chosen: Call, state: State = this.#state): GeneratorStep => ({
      kind: 'call',
      process,
      call: chosen,
      rest: state === this.#state ? this : new BankCalls(this.#settings, state),
    });
    if (this.#state.known.size === 0 && this.#state.opener === null && index >= readers)
      return call(...this.#open(process));
    const { read: reading, audit, transfer } = weights;
    const drawn = random.unit() * (reading + audit + (index < readers ? 0 : transfer));
    if (drawn >= reading + audit && this.#state.known.size > 0) return call(...this.#transfer(random));
    return call(drawn < reading ? read(random.pick(accounts)) : readAll(accounts));
  }

  update(event: GeneratorEvent): Generator {
    if (event.kind !== 'complete') return this;
    const opener = event.process === this.#state.opener ? null : this.#state.opener;
    const known = new Map(this.#state.known);
    for (const [key, account] of observedAccounts(event)) {
      const before = known.get(key);
      if (before === undefined || account.version > before.version || addsBalance(account, before))
        known.set(key, account);
    }
    return new BankCalls(this.#settings, { ...this.#state, known, opener });
  }

  /** Opens all accounts. A second attempt does not commit, because the versions are no longer 0. */
  #open(process: ProcessId): [Call, State] {
    const { accounts, initialBalance } = this.#settings;
    const { issued } = this.#state;
    const compares = accounts.map((key): Part => ['c', key, 0]);
    const writes = accounts.map((key, position): Part => [
      'w',
      key,
      { balance: initialBalance, id: issued + position + 1 },
    ]);
    return [txn([...compares, ...writes]), { ...this.#state, opener: process, issued: issued + accounts.length }];
  }

  /** Transfers money between two random accounts. Reads both instead if a balance is unknown or the source is empty. */
  #transfer(random: Random): [Call, State] {
    const [from = '', to = ''] = random.shuffle(this.#settings.accounts);
    const [source, target] = [from, to].map((key) => this.#state.known.get(key));
    if (source?.balance == null || target?.balance == null || source.balance === 0)
      return [readAll([from, to]), this.#state];
    const amount = 1 + random.below(Math.min(source.balance, 20));
    const { issued } = this.#state;
    const parts: readonly Part[] = [
      ['c', from, source.version],
      ['c', to, target.version],
      ['w', from, { balance: source.balance - amount, id: issued + 1 }],
      ['w', to, { balance: target.balance + amount, id: issued + 2 }],
    ];
    return [txn(parts), { ...this.#state, issued: issued + 2 }];
  }
}

const addsBalance = (one: Account, other: Account): boolean =>
  one.version === other.version && one.balance !== null && other.balance === null;

interface Balance {
  readonly balance: number;
}

/** Returns the account states that a completed transaction reveals. */
function observedAccounts({ call, ...event }: GeneratorEvent): readonly (readonly [key: string, Account])[] {
  if (event.kind !== 'complete' || event.outcome.type !== 'ok' || call.f !== 'txn') return [];
  const result = event.outcome.value as {
    readonly committed: boolean;
    readonly parts?: readonly Part[];
    readonly current?: readonly Part[];
  };
  if (!result.committed)
    return (result.current ?? []).map(([, key, version]) => [key, { version: Number(version), balance: null }]);
  const parts = result.parts ?? [];
  return parts.flatMap(([f, key, value]): (readonly [string, Account])[] => {
    if (f === 'c') return [];
    if (f === 'w') {
      const over = parts.find(([what, of]) => what === 'c' && of === key)?.[2];
      return [[key, { version: Number(over) + 1, balance: (value as unknown as Balance).balance }]];
    }
    const seen = value as unknown as { readonly value: Balance | null; readonly version: number };
    return seen.value === null ? [] : [[key, { version: seen.version, balance: seen.value.balance }]];
  });
}

export const txnBank: Workload = {
  name: 'txn-bank',
  summary: 'Transfers between accounts, as two-key transactions, and reads of one account or all accounts.',
  options,
  readOption: 'read',
  functions: () => operations,
  accepts: callsWith({ read: noInput, txn: partsInput({ r: noInput, c: integerInput, w: isBalance }) }),
  decides: transactionModels.map((model) => ({ model, dataModel: 'versioned-registers', operations })),
  remarks: (history, values) => checkTotals(history, accountsOf(values).length, Number(values['balance'])),
  generator(plan) {
    const { values } = plan;
    const number = (name: string): number => Number(values[name]);
    const weights = { read: number('read'), audit: number('audit'), transfer: number('transfer') };
    const settings = {
      accounts: accountsOf(values),
      initialBalance: number('balance'),
      weights,
      readers: weights.read + weights.audit === 0 ? 0 : countReaders(plan),
    };
    return new BankCalls(settings, { known: new Map(), opener: null, issued: 0 });
  },
  hasRepeatableFinal: true,
  final({ values }) {
    const accounts = accountsOf(values);
    return readEverywhere([...accounts.map(read), readAll(accounts)], 10);
  },
};

/** Checks that every read of all accounts, once they are open, sees the same total. */
function checkTotals(history: readonly Operation[], accounts: number, initialBalance: number): readonly string[] {
  const expected = accounts * initialBalance;
  const sums = history.flatMap((operation) => {
    const sum = operation.f === 'txn' && operation.type === 'ok' ? sumBalances(operation, accounts) : null;
    return sum === null ? [] : [{ sum, operation }];
  });
  if (sums.length === 0) return ['No transaction read all accounts.'];
  const wrong = sums.filter(({ sum }) => sum !== expected);
  const [example] = wrong;
  if (example === undefined)
    return [
      `The total balance was ${expected} in ${sums.length === 1 ? 'the only read' : `all ${pluralize(sums.length, 'read')}`} of all accounts.`,
    ];
  const { process, invokedAt } = example.operation;
  return [
    `The total balance should be ${expected}, but ${formatRatio(wrong.length, sums.length, 'read')} of all accounts saw a different total: ` +
      `process ${process} read ${example.sum} at ${(invokedAt / 1e9).toFixed(2)} s.`,
  ];
}

/** Returns the sum of the balances, or null if the operation did not read all accounts or none was open. */
function sumBalances({ output }: Operation, accounts: number): number | null {
  const { parts = [] } = output as unknown as { readonly parts?: readonly Part[] };
  const balances = parts.flatMap(([f, , seen]) =>
    f === 'r' ? [(seen as { value: Balance | null } | null)?.value ?? null] : [],
  );
  if (balances.length < accounts || balances.every((one) => one === null)) return null;
  return balances.reduce((sum, one) => sum + (one?.balance ?? 0), 0);
}
