/** Draws the requests of one run. etcd does not describe its requests, so their shapes are written here. */
import type { Json } from '../../../../src/core/json.ts';
import type { Random } from '../../../../src/core/random.ts';
import type { Body, EtcdCommand, RequestType } from './requests.ts';

/** No lease may expire during a run. In seconds. */
const leaseTimes = [100_000, 200_000, 9_000_000_000];
const oddKeys = ['', '\0', '\u00FF'];
const oddLeases = ['0', '-1', '9223372036854775807'];
const maxDepth = 2;

class Draws {
  readonly #random: Random;
  readonly #keyCount: number;
  readonly #hasLargeValues: boolean;
  readonly #hasOddValues: boolean;
  /** The probability of each optional field. */
  readonly #optionShare: number;

  constructor(random: Random) {
    this.#random = random;
    this.#keyCount = random.pick([2, 5, 20]);
    this.#hasLargeValues = random.chance(0.3);
    this.#hasOddValues = random.chance(0.5);
    this.#optionShare = random.pick([0.05, 0.3]);
  }

  /** Authentication is never enabled, because that would change the login of harness's own clients. */
  readonly requests: { readonly [Type in RequestType]: () => Body } = {
    'kv/put': () => this.#put(),
    'kv/deleterange': () => this.#delete(),
    'kv/txn': () => this.#transaction(0),
    'kv/compaction': () => ({ revision: this.#revision(), physical: this.#random.chance(0.5) }),
    'lease/grant': () => ({ ID: this.#lease(), TTL: this.#random.pick(leaseTimes) }),
    'lease/revoke': () => ({ ID: this.#lease() }),
    // Hashing a password would take most of the run's CPU time.
    'auth/user/add': () => ({ name: this.#name('user'), options: { no_password: true } }),
    'auth/user/delete': () => ({ name: this.#name('user') }),
    'auth/user/grant': () => ({ user: this.#name('user'), role: this.#name('role') }),
    'auth/user/revoke': () => ({ name: this.#name('user'), role: this.#name('role') }),
    'auth/role/add': () => ({ name: this.#name('role') }),
    'auth/role/delete': () => ({ role: this.#name('role') }),
    'auth/role/grant': () => ({ name: this.#name('role'), perm: { permType: this.#random.below(3), ...this.#keys() } }),
    'auth/role/revoke': () => ({ role: this.#name('role'), ...this.#keys() }),
  };

  #name(kind: string): string {
    return `${kind}${this.#random.below(2)}`;
  }

  #isOdd(): boolean {
    return this.#hasOddValues && this.#random.chance(0.15);
  }

  #key(): string {
    return this.#isOdd() ? this.#random.pick(oddKeys) : `k${this.#random.below(this.#keyCount)}`;
  }

  /** Draws a key or a range of keys. */
  #keys(): Body {
    return { key: this.#key(), ...this.#some({ range_end: this.#random.pick([this.#key(), 'l', '\0']) }) };
  }

  #value(): string {
    const random = this.#random;
    return this.#hasLargeValues && random.chance(0.1) ? `<x*${random.pick([5000, 70_000])}>` : `v${random.below(4)}`;
  }

  #lease(): string {
    return this.#isOdd() ? this.#random.pick(oddLeases) : String(1 + this.#random.below(3));
  }

  #revision(): string {
    return `<revision${this.#random.pick(['+0', '+0', '-1', '-3', '-20', '+1'])}>`;
  }

  #some(fields: Body): Body {
    return Object.fromEntries(Object.entries(fields).filter(() => this.#random.chance(this.#optionShare)));
  }

  #put(): Body {
    const options = this.#some({ lease: this.#lease(), prev_kv: true, ignore_lease: true, ignore_value: true });
    return { key: this.#key(), ...(!('ignore_value' in options) && { value: this.#value() }), ...options };
  }

  #delete(): Body {
    return { ...this.#keys(), ...this.#some({ prev_kv: true }) };
  }

  #range(): Body {
    const sorting = { sort_order: 2, sort_target: this.#random.below(5) };
    return { ...this.#keys(), ...this.#some({ revision: this.#revision(), limit: 1, count_only: true, ...sorting }) };
  }

  #comparison(): Body {
    const target = this.#random.pick<Body>([
      { target: 0, version: this.#random.below(3) },
      { target: 1, create_revision: this.#revision() },
      { target: 2, mod_revision: this.#revision() },
      { target: 3, value: this.#value() },
      { target: 4, lease: this.#lease() },
    ]);
    return { ...this.#keys(), result: this.#random.below(4), ...target };
  }

  #transaction(depth: number): Body {
    const random = this.#random;
    const few = (draw: () => Json): Json => Array.from({ length: random.below(4) }, draw);
    const part = (): Json =>
      depth < maxDepth && random.chance(0.1)
        ? { request_txn: this.#transaction(depth + 1) }
        : random.pick<Body>([
            { request_put: this.#put() },
            { request_range: this.#range() },
            { request_delete_range: this.#delete() },
          ]);
    return { compare: few(() => this.#comparison()), success: few(part), failure: few(part) };
  }
}

/** Each run picks some types of request, and weights for them. */
export function generator(random: Random): () => EtcdCommand {
  const { requests } = new Draws(random);
  const picked = (Object.keys(requests) as RequestType[]).filter((type) => type === 'kv/put' || random.chance(0.65));
  const weighted = picked.flatMap((type) =>
    Array.from({ length: random.pick([1, 2, 6]) * (type.startsWith('kv/') ? 3 : 1) }, () => type),
  );
  return () => {
    const type = random.pick(weighted);
    return { type, body: requests[type]() };
  };
}
