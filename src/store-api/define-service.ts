/** The types with which users describe the operations and invariants of their own service. */
import type { Random } from '../core/random.ts';
import type { PastOperation, PastOperations } from '../protocol/invariants.ts';
import type { OwnInvariant, OwnOperation, StoreAddress, StoreClient, StoreDefinition } from './definition.ts';

type AnyOperation<Inputs> = { [Name in keyof Inputs & string]: PastOperation<Name, Inputs[Name]> }[keyof Inputs &
  string];

export interface ServiceDefinition<Client, Inputs, Values> extends Omit<
  StoreDefinition<Client & StoreClient>,
  'name' | 'client' | 'operations' | 'invariants' | 'idempotent'
> {
  /** Connects to one replica, and returns whatever the operations and the invariants need. */
  client(address: StoreAddress): Client | Promise<Client>;
  readonly operations: {
    readonly [Name in keyof Inputs]: {
      input?(random: Random): Inputs[Name];
      call(client: Client, input: Inputs[Name], id: string): ReturnType<OwnOperation<Client>['call']>;
    };
  };
  /** Required unless the service has `dump`. */
  readonly invariants?: {
    readonly [Name in keyof Values]: Pick<OwnInvariant<Client>, 'atomic'> & {
      read(client: Client): Promise<Values[Name]>;
      check(value: Values[Name], operations: PastOperations<AnyOperation<Inputs>>): boolean | string | void;
    };
  };
  readonly idempotent?: { readonly [Name in keyof NoInfer<Inputs>]?: number };
}

/** Returns its argument. Annotate the input of each `call` and the value of each `check`; the other types follow. */
export const defineService = <Client, Inputs, Values>(
  service: ServiceDefinition<Client, Inputs, Values>,
): Omit<StoreDefinition<Client & StoreClient>, 'name'> =>
  service as Omit<StoreDefinition<Client & StoreClient>, 'name'>;
