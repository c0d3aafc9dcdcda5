/**
 * The bank workload of Jepsen (`jepsen.tests.bank`): transfers move money between accounts, and every read of all
 * accounts must show the same total, with no balance missing or negative. Reads may be stale, so the inputs of transfers
 * are not examined.
 */
import { sum, wholeNumber, type Count } from '../data-types/counter.ts';
import { InvalidInitialValue, malformed } from '../data-types/malformed.ts';
import { describeLocation } from '../data-types/phrase.ts';
import { count } from '../text/format.ts';
import { reportsNoEffect } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { isList, sameValue, showKey, showValue } from '../history/value.ts';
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
  readonly #accounts: ReadonlySet<string> | undefined;
  #total: Count | undefined;
  /** The read from which the expected total was taken, if no initial total was given. */
  #firstRead: Operation | undefined;
  #wrong: WrongTotal | undefined;
  #wrongReads = 0;
  #reads = 0;
  #hasBalances = false;
  #lastReadReturned = -1;
  #firstTransferCalled = Infinity;
  /** The first read with an invalid balance, whether or not the total was correct. */
  #badBalance: { readonly read: Operation; readonly what: string } | undefined;

  constructor({ initial, allowNegativeBalances }: InvariantOptions) {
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
    if (type !== 'ok') return;
    if (f === 'transfer') {
      if (!reportsNoEffect(output)) this.#firstTransferCalled = Math.min(this.#firstTransferCalled, called);
      return;
    }
    const balances = parseBalances(output ?? []);
    if (balances === undefined)
      throw malformed(operation, 'the result of a read', 'a map or a list of whole numbers', output);
    // Ignore an early empty read, because the accounts may not have been created yet.
    if (balances.length === 0 && called < (this.#firstRead?.returned ?? (this.#total === undefined ? Infinity : -1)))
      return;
    this.#reads++;
    this.#lastReadReturned = returned;
    this.#hasBalances ||= balances.length > 0;
    const what = this.#badBalance === undefined ? this.#problemIn(balances) : undefined;
    if (what !== undefined) this.#badBalance = { read: operation, what };
    const total = sumBalances(balances);
    if (this.#total === undefined) [this.#total, this.#firstRead] = [total, operation];
    if (total === this.#total) return;
    this.#wrongReads++;
    this.#wrong ??= { read: operation, total };
  }

  #problemIn(balances: Balances): string | undefined {
    for (const [account, balance] of balances) {
      if (this.#accounts?.has(account) === false) return `account ${showKey(account)} is not an initial account`;
      if (balance === null) return `account ${showKey(account)} has no balance`;
      if (balance < 0 && !this.#allowsNegative)
        return `account ${showKey(account)} has the negative balance ${balance}. If transfers may overdraw an account, use --allow-negative-balances`;
    }
    return undefined;
  }

  verdict(): Verdict {
    const [bad, wrong] = [this.#badBalance, this.#wrong];
    if (bad !== undefined && (wrong === undefined || bad.read.returned <= wrong.read.returned))
      return violation('wrong-total', `${describeRead(bad.read)}, in which ${bad.what}.`, bad.read);
    if (wrong !== undefined) return this.#wrongTotal(wrong);
    if (!this.#hasBalances) return undecided('no read returned a balance, so no total was checked');
    if (this.#firstTransferCalled === Infinity)
      return undecided('no transfer succeeded, so the invariant was not tested');
    if (this.#lastReadReturned < this.#firstTransferCalled) return undecided('no read succeeded after a transfer');
    if (this.#firstRead !== undefined && this.#reads === 1)
      return undecided('only one read succeeded, and the total is unknown; specify it with --init');
    return { valid: true };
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
    balances.push([(typeof account === 'string' ? account : showValue(account)).replace(/^:/, ''), balance]);
  }
  return balances;
}

const sumBalances = (balances: Balances): Count => balances.reduce<Count>((total, [, one]) => sum(total, one ?? 0), 0);
