/**
 * The bank workload of Jepsen (`jepsen.tests.bank`): transfers move money between accounts, and every read of all
 * accounts must show the same total, with no balance missing or negative. Reads may be stale, so the amounts of
 * transfers are not examined.
 */
import { sum, wholeNumber, type Count } from '../data-types/counter.ts';
import { InvalidInitialValue, malformed } from '../data-types/malformed.ts';
import { describeLocation } from '../data-types/phrase.ts';
import { count } from '../wording.ts';
import { reportsNoEffect } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { fieldOf, isList, sameValue, showKey, showValue } from '../history/value.ts';
import type { Verdict } from '../verdict.ts';
import { undecided, violation, type Invariant, type InvariantOptions, type KeyChecker } from './invariant.ts';

/** The bank invariant. Its initial value may be null, the total of all accounts, or their balances. */
export const bank: Invariant = {
  vocabulary: { read: ['get'], transfer: [] },
  rule: 'every read must show the same total, and may be stale',
  checker: (options) => new Bank(options),
};

type Balances = readonly (readonly [account: string, balance: Count | null])[];

interface WrongTotal {
  readonly read: Operation;
  readonly total: Count;
}

class Bank implements KeyChecker {
  readonly #allowsNegative: boolean;
  readonly #precedes: InvariantOptions['precedes'];
  readonly #accounts: ReadonlySet<string> | undefined;
  #total: Count | undefined;
  /** The read from which the expected total was taken, if no initial total was given. */
  #firstRead: Operation | undefined;
  #wrong: WrongTotal | undefined;
  #wrongReads = 0;
  #reads = 0;
  #hasBalances = false;
  #lastReadReturned = -1;
  /** The transfer that was called first, whatever its outcome. Even a failed one may lose money in a faulty store. */
  #firstAttempt: Operation | undefined;
  /** The earliest call of a successful transfer. */
  #firstTransferCalled = Infinity;
  /** The earliest acknowledgment of a transfer. */
  #firstTransferReturned = Infinity;
  /** The first read that found no accounts, although it started after a transfer had been acknowledged. */
  #emptyRead: Operation | undefined;
  /** For each account, the number of reads that list it, and the first read in which it holds money. */
  readonly #listed = new Map<string, { reads: number; funded?: Operation }>();
  /** The accounts that transfers name. Undefined if some transfer does not name both of its accounts. */
  #named: Set<string> | undefined = new Set();
  /** The first read with an invalid balance, whether or not the total was correct. */
  #badBalance: { readonly read: Operation; readonly what: string } | undefined;

  constructor({ initial, allowNegativeBalances, precedes }: InvariantOptions) {
    this.#precedes = precedes;
    this.#allowsNegative = allowNegativeBalances;
    this.#total = wholeNumber(initial);
    if (initial === null || this.#total !== undefined) return;
    const balances = parseBalances(initial);
    if (balances === undefined)
      throw new InvalidInitialValue(
        `The initial value of a bank must be its total or its balances; got ${showValue(initial)}`,
      );
    this.#total = sumBalances(balances);
    this.#accounts = new Set(balances.map(([account]) => account));
  }

  add(operation: Operation): void {
    const { f, type, output, called, returned } = operation;
    if (f === 'transfer') return this.#addTransfer(operation);
    if (type !== 'ok') return;
    const balances = parseBalances(output ?? []);
    if (balances === undefined)
      throw malformed(operation, 'the result of a read', 'a map or a list of whole numbers', output);
    // Ignore an early empty read, because the accounts may not have been created yet.
    if (balances.length === 0 && called < (this.#firstRead?.returned ?? (this.#total === undefined ? Infinity : -1))) {
      if (called > this.#firstTransferReturned) this.#emptyRead ??= operation;
      return;
    }
    this.#listAccounts(operation, balances);
    this.#reads++;
    this.#lastReadReturned = returned;
    this.#hasBalances ||= balances.length > 0;
    const what = this.#badBalance === undefined ? this.#problemIn(balances) : undefined;
    if (what !== undefined) this.#badBalance = { read: operation, what };
    const total = sumBalances(balances);
    if (this.#total === undefined) {
      this.#total = total;
      this.#firstRead = operation;
    }
    if (total === this.#total) return;
    this.#wrongReads++;
    this.#wrong ??= { read: operation, total };
  }

  #addTransfer(transfer: Operation): void {
    const { type, input, output, called, returned } = transfer;
    if (called < (this.#firstAttempt?.called ?? Infinity)) this.#firstAttempt = transfer;
    for (const account of [fieldOf(input, 'from'), fieldOf(input, 'to')])
      if (account === undefined) this.#named = undefined;
      else this.#named?.add(nameAccount(account));
    if (type !== 'ok' || reportsNoEffect(output)) return;
    this.#firstTransferCalled = Math.min(this.#firstTransferCalled, called);
    this.#firstTransferReturned = Math.min(this.#firstTransferReturned, returned);
  }

  #listAccounts(read: Operation, balances: Balances): void {
    for (const [account, balance] of balances) {
      const listed = this.#listed.get(account) ?? { reads: 0 };
      if (listed.reads++ === 0) this.#listed.set(account, listed);
      if (balance !== 0) listed.funded ??= read;
    }
  }

  #problemIn(balances: Balances): string | undefined {
    if (new Set(balances.map(([account]) => account)).size < balances.length) return 'an account is listed twice';
    for (const [account, balance] of balances) {
      if (this.#accounts === undefined && (account === 'nil' || account === 'null')) return 'a balance has no account';
      if (this.#accounts?.has(account) === false) return `account ${showKey(account)} is not an initial account`;
      if (balance === null) return `account ${showKey(account)} has no balance`;
      if (balance < 0 && !this.#allowsNegative)
        return `account ${showKey(account)} has the negative balance ${balance}. If transfers may overdraw an account, use --allow-negative-balances`;
    }
    return undefined;
  }

  verdict(): Verdict {
    const bad = this.#badBalance;
    const wrong = this.#wrong;
    if (bad !== undefined && (wrong === undefined || bad.read.returned <= wrong.read.returned))
      return violation('wrong-total', `${describeRead(bad.read)}, in which ${bad.what}.`, bad.read);
    if (wrong !== undefined) return this.#wrongTotal(wrong);
    if (!this.#hasBalances) return undecided('no read returned a balance, so no total was checked');
    const doubt = this.#findDoubt();
    return doubt === undefined ? { valid: true } : undecided(doubt);
  }

  /** Returns why reads with equal totals do not show that the bank is correct, or undefined if they do. */
  #findDoubt(): string | undefined {
    if (this.#firstTransferCalled === Infinity) return 'no transfer succeeded, so the invariant was not tested';
    if (this.#lastReadReturned < this.#firstTransferCalled) return 'no read succeeded after a transfer';
    if (this.#firstRead !== undefined && this.#reads === 1)
      return 'only one read succeeded, and the total is unknown; specify it with --init';
    if (this.#emptyRead !== undefined)
      return `${describeRead(this.#emptyRead)}, an empty result, after a transfer was acknowledged. The read may be older than the accounts; if they existed from the start, specify their total with --init`;
    if (this.#firstRead && this.#firstAttempt && !this.#precedes(this.#firstRead, this.#firstAttempt))
      return `a transfer started before the first read of the balances had completed, and may have lost money, so the total of ${this.#total} is only assumed; specify the initial total with --init`;
    // A store may create an account with its first transfer, and delete it when it is empty.
    for (const [account, { reads, funded }] of this.#accounts === undefined ? this.#listed : [])
      if (funded !== undefined && reads < this.#reads && this.#named?.has(account) === false)
        return `${describeRead(funded)}, but other reads lack the account ${showKey(account)}, and no transfer names it; specify the initial balances with --init`;
    return undefined;
  }

  #wrongTotal({ read, total }: WrongTotal): Verdict {
    const first = this.#firstRead;
    if (first !== undefined && [first, read].some(namesAccounts) && !sameValue(first.input, read.input))
      return undecided('the reads cover different accounts, so their totals cannot be compared; read all accounts');
    const instead =
      first === undefined
        ? `the accounts started with ${this.#total}`
        : `process ${first.process}'s first read showed a total of ${this.#total}`;
    const others =
      this.#wrongReads > 1 ? ` ${count(this.#wrongReads)} of ${count(this.#reads)} reads show a different total.` : '';
    const sentence = `${describeRead(read)}, a total of ${total}, but ${instead}, and transfers do not change the total.${others}`;
    return violation('wrong-total', sentence, read, first === undefined ? [] : [first]);
  }
}

const namesAccounts = ({ input, output }: Operation): boolean => isList(input) && !sameValue(input, output);

const describeRead = (read: Operation): string =>
  `Process ${read.process} read ${showValue(read.output)}${describeLocation(read)}`;

/**
 * Parses balances from a map keyed by account, a list of `[account, balance]` pairs, or a plain list. Returns undefined
 * for any other value.
 */
function parseBalances(value: Value): Balances | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const balances: [string, Count | null][] = [];
  for (const [name, entry] of Object.entries(value)) {
    const isPair = isList(value) && isList(entry) && entry.length === 2;
    const [account = null, amount = null] = isPair ? entry : [name, entry];
    const balance = amount === null ? null : wholeNumber(amount);
    if (balance === undefined) return undefined;
    balances.push([nameAccount(account), balance]);
  }
  return balances;
}

const nameAccount = (account: Value): string =>
  (typeof account === 'string' ? account : showValue(account)).replace(/^:/, '');

const sumBalances = (balances: Balances): Count => balances.reduce<Count>((total, [, one]) => sum(total, one ?? 0), 0);
