/** Maps the field names of operation records to their roles. Case, spaces and punctuation in a name are ignored. */
import type { Value } from '../history/operation.ts';

/** The field names for each role, in order of precedence. The usual name comes first. */
const names = {
  client: 'client clientid process processid session sessionid thread threadid worker workerid',
  f: 'op operation f function optype operationtype method command cmd action kind',
  type: 'type',
  key: 'key k',
  value: 'value val v arg argument amount delta element',
  from: 'from expected expectedvalue expect old oldvalue',
  to: 'to new newvalue',
  input: 'input request',
  output: 'output response',
  result: 'result returnvalue returnedvalue readvalue',
  status: 'status outcome state ok success succeeded',
  swapped: 'swapped applied',
  found: 'found exists',
  unknown: 'unknown timeout timedout indeterminate',
  error: 'error err',
  node: 'node server',
  final: 'final isfinal',
  /** Fields that are known not to affect the verdict. */
  remark: 'id opid index seq n duration latency comment note description metadata',
} as const;

export type Role = keyof typeof names | 'call' | 'return';

/** A record as written. A field whose value is `undefined` is an empty cell. */
export type Written = { readonly [name: string]: Value | undefined };

/** Fields of a record that its operation does not use. */
export type Unused = (readonly [name: string, value: Value | undefined])[];

export type OperationFields = { [role in Role]?: Value | undefined } & {
  /** The unit of each time, as the power of ten that converts it to nanoseconds. */
  readonly exponents: { call: number; return: number };
};

interface Meaning {
  readonly role: Role;
  readonly rank: number;
  readonly exponent: number;
}

const meanings: ReadonlyMap<string, Meaning> = new Map(
  Object.entries(names).flatMap(([role, all]) =>
    all.split(' ').map((name, rank) => [name, { role: role as Role, rank, exponent: 0 }] as const),
  ),
);

const calls = 'call|called|start|started|invoke|invoked|invocation|begin';
const returns = 'return|returned|ret|end|ended|finish|finished|complete|completed|completion|stop';
const time = new RegExp(
  `^(?:t|ts|time)?(?:(${calls})|${returns})(?:time|timestamp|at|ts)?(?:ns|nanos|(us|micros)|(ms|millis)|(s|sec|seconds))?$`,
);

function classifyField(written: string): Meaning | undefined {
  const name = written
    .toLowerCase()
    .replaceAll('µ', 'u')
    .replaceAll(/[^\p{L}\d]/gu, '');
  const [whole, call, ...units] = time.exec(name) ?? [];
  if (whole === undefined) return meanings.get(name.replace(/^(duration|latency).*/, '$1') || 'index');
  const exponent = 3 * (units.findIndex((unit) => unit !== undefined) + 1);
  return { role: call === undefined ? 'return' : 'call', rank: 0, exponent };
}

/** Returns the unit at the end of a time's name, as the power of ten that converts it to nanoseconds. */
export const exponentOf = (name: string): number =>
  classifyField(`start${/(?:us|µs|micros|ms|millis|[_-]s|sec|seconds)$/i.exec(name)?.[0] ?? ''}`)?.exponent ?? 0;

export const roleOf = (name: string): Role | undefined => classifyField(name)?.role;

/**
 * The maximum number of field names to remember. It bounds memory use for files whose field names contain data and
 * therefore keep changing.
 */
const maxNames = 1_000;

export class FieldNames {
  readonly #meanings = new Map<string, Meaning | null>();

  /** Whether some field of the record has one of the roles. */
  hasAny(record: Written, roles: readonly Role[]): boolean {
    return Object.keys(record).some((name) => roles.some((role) => role === this.#classify(name)?.role));
  }

  /**
   * Returns the record's fields by role. Adds a field to `unused` if it has no role, or if another field takes its
   * role.
   */
  extractFields(record: Written, unused: Unused): OperationFields {
    const fields: OperationFields = { exponents: { call: 0, return: 0 } };
    for (const name in record) {
      const meaning = this.#classify(name);
      if (meaning?.role === 'remark') continue;
      if (meaning === null || (meaning.role in fields && !this.#replaces(record, name, meaning, unused))) {
        unused.push([name, record[name]]);
        continue;
      }
      fields[meaning.role] = record[name];
      if (meaning.role === 'call' || meaning.role === 'return') fields.exponents[meaning.role] = meaning.exponent;
    }
    return fields;
  }

  /** Returns the fields of the record that have the role. */
  withRole(record: Written, role: Role): Unused {
    return Object.entries(record).filter(([name]) => this.#classify(name)?.role === role);
  }

  /** Whether a field takes precedence over all others with its role. */
  #replaces(record: Written, name: string, { role, rank }: Meaning, unused: Unused): boolean {
    const rivals = this.withRole(record, role).filter(([other]) => other !== name);
    if (rivals.some(([other]) => (this.#classify(other)?.rank ?? 0) <= rank)) return false;
    unused.push(...rivals);
    return true;
  }

  #classify(name: string): Meaning | null {
    let meaning = this.#meanings.get(name);
    if (meaning !== undefined) return meaning;
    meaning = classifyField(name) ?? null;
    if (this.#meanings.size < maxNames) this.#meanings.set(name, meaning);
    return meaning;
  }
}
