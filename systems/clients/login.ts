/**
 * Finds the credentials for a node: in the options, in the variables of the Compose services or pods, or in the
 * defaults.
 */
import { UsageError, asLoginRejection, clauseOf } from '../../src/core/errors.ts';
import { addSecrets, redact } from '../../src/core/secrets.ts';
import type { Login } from '../../src/protocol/store-node.ts';
import type { DescribedOption, NodeSettings, StoreAddress } from '../../src/store-api/definition.ts';
import { type TlsSettings, explainCertificateError, tlsSettings } from './tls.ts';

type Settings = Required<Pick<NodeSettings, 'environment' | 'command'>>;

export const loginOptions: { readonly user: DescribedOption; readonly password: DescribedOption } = {
  user: { value: '', summary: 'User name. Default: from the variables of the Compose service.' },
  password: { value: '', secret: true, summary: 'Password. Default: from the variables of the Compose service.' },
};

export const databaseOption: DescribedOption = {
  value: '',
  summary: 'An existing database. Default: from the variables of the Compose service.',
};

/** The time after which a client stops connecting, so that a port that never answers does not keep a socket open. */
export const connectTimeoutMs = 10_000;

export interface Authentication<T> {
  /** Returns the logins that a service's settings describe, the most likely first. */
  find(settings: Settings): readonly Login[];
  /** The protocol's default login, which is tried last. */
  readonly fallback: Login;
  /** Opens a connection with the given login. `tls` is undefined if TLS is off. */
  open(login: Login, address: StoreAddress, tls: TlsSettings | undefined): Promise<T>;
  /** Whether the server has rejected the credentials. */
  isDenied(error: unknown): boolean;
  /** If a denial shows that the server rejects the client's address, returns what the user must change. */
  adviseAddress?(denial: unknown): string | null;
  /** A sentence for servers that may report a rejected address exactly like a wrong password. */
  readonly addressCaveat?: string;
}

/**
 * Returns a function that connects with the first login that the node accepts. The other nodes' settings count too,
 * because a replica or a proxy often has no credentials of its own.
 */
export function authenticate<T>(method: Authentication<T>): (address: StoreAddress) => Promise<T> {
  /** The login that each node last accepted. It is tried first, because servers may delay or log failed attempts. */
  const accepted = new Map<string, string>();
  /** The last run in which any node has accepted a login. */
  let acceptedIn: string | undefined | null = null;
  return async (address) => {
    const logins = listLogins(method, address);
    const known = accepted.get(address.url);
    const tls = tlsSettings(address);
    // `addresses` is missing if the cluster was already running. A rejected login is then a usage error, which fails
    // the run at once. If the harness started the cluster, a rejection is an ordinary error, because a new node may not
    // have its accounts and certificates yet.
    const Rejection = address.addresses === undefined ? UsageError : Error;
    let denial: unknown;
    for (const login of logins.toSorted((one, other) => Number(other === known) - Number(one === known)))
      try {
        const connection = await method.open(JSON.parse(login) as Login, address, tls);
        accepted.set(address.url, login);
        acceptedIn = address.run;
        return connection;
      } catch (error) {
        const explained = explainCertificateError(error, address);
        if (explained !== null) throw new Rejection(explained);
        if (!method.isDenied(error)) throw error;
        denial ??= error;
      }
    const server = address.service ?? address.node;
    const reason = redact(clauseOf(denial));
    const change = method.adviseAddress?.(denial) ?? null;
    // Redis continues its error with a page of advice.
    const unwelcome = `${server} does not accept connections from harness's address (${reason.split('. ')[0]}). ${change}`;
    if (change !== null) throw asLoginRejection(new Rejection(unwelcome), reason);
    const names = ['user', 'password', 'database'].filter((name) => name in address.options);
    const settings = names.map((name) => `${name}=${name === 'password' ? 'TEXT' : 'NAME'}`).join();
    // Suggest --secret only on Kubernetes, where `logins` is set. The flag is needed because an operator such as
    // CloudNativePG keeps the login in a Secret that no pod mounts.
    const secret = address.logins === undefined ? '' : '--secret NAME (a Secret in the namespace) or ';
    const advice = names.length === 0 ? '' : ` Set the right one with ${secret}--set ${settings}`;
    // MariaDB reports a lack of TLS or of a client certificate as a wrong login.
    const lacking =
      tls === undefined ? 'tls=true if it demands TLS' : 'tlsCert=FILE,tlsKey=FILE if it demands a certificate';
    const orTls = tls?.cert === undefined && 'tls' in address.options ? `, or add --set ${lacking}` : '';
    const caveat = method.addressCaveat === undefined ? '' : `. ${method.addressCaveat}`;
    const isAlone = acceptedIn === address.run && !accepted.has(address.url);
    const remedy = isAlone ? ' Another node has accepted it, so check the users of this one' : advice + orTls;
    throw asLoginRejection(new Rejection(`${server} rejected the login (${reason}).${remedy}${caveat}`), reason);
  };
}

/**
 * Returns the distinct logins as JSON. Each option that is set replaces its field in all of them. The order is the same
 * for every node, so that all nodes use the same database.
 */
function listLogins(method: Authentication<unknown>, address: StoreAddress): readonly string[] {
  const found = [...(address.nodes ?? []), address].flatMap(({ environment = {}, command = [] }) =>
    method.find({ environment, command }),
  );
  addSecrets(found.map(({ password }) => password));
  const fromSecrets = (address.logins ?? []).map((login) => ({ ...method.fallback, ...login }));
  const logins = [...found, ...fromSecrets, method.fallback].map((login) => {
    const field = (name: keyof Login): string | undefined =>
      String(address.options[name] ?? '') || login[name] || undefined;
    return JSON.stringify({ user: field('user'), password: field('password'), database: field('database') });
  });
  return [...new Set(logins)];
}

/** The names of the variables that hold a user, a password and a database, separated by `|` if there are several. */
type LoginVariables = readonly [user: string, password: string, database?: string];

/** Returns a `find` function. A row of variables counts if its user or its password is set. */
export const fromVariables =
  (rows: readonly LoginVariables[], defaults: Login = {}): Authentication<unknown>['find'] =>
  ({ environment }) =>
    rows.flatMap((row) => {
      const [user, password, database] = row.map((names = '') =>
        names
          .split('|')
          .map((name) => environment[name])
          .find(Boolean),
      );
      if (user === undefined && password === undefined) return [];
      return { user: user ?? defaults.user, password, database: database ?? defaults.database };
    });

/** Returns the value of `--name` in the service's command, or in a variable such as REDIS_ARGS. */
export function findFlag({ environment, command }: Settings, name: string): string | undefined {
  const at = command.indexOf(`--${name}`);
  if (at >= 0) return command[at + 1];
  // The flag may be part of a shell script.
  const flag = new RegExp(`(?:^|\\s)(?:--)?${name}[= ]+(?:"([^"]*)"|'([^']*)'|([^\\s;]+))`);
  const texts = [
    ...command,
    ...Object.entries(environment).flatMap(([key, text]) => (/_(?:ARGS|FLAGS)$/.test(key) ? text : [])),
  ];
  const [, doubleQuoted, singleQuoted, plain] = texts.map((text) => flag.exec(text)).find(Boolean) ?? [];
  return (
    (doubleQuoted ?? plain)?.replaceAll(/\$+\{?(\w+)\}?/g, (text, key: string) => environment[key] ?? text) ??
    singleQuoted
  );
}
