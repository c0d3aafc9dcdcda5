/**
 * The client API of a node program in one workload: the requests that it receives and the replies that it must send
 * (Maelstrom's doc/workloads.md).
 */
import type { Json } from '../../core/json.ts';
import type { Call } from '../client.ts';
import type { Claim } from '../system.ts';
import type { RequestBody, ResponseBody } from '../wire.ts';

export interface ProgramApi {
  /** What a correct program guarantees. `operations` lists every function of the workload. */
  readonly claim: Claim;
  /** Whether each node gets a `topology` request after `init`. */
  readonly hasTopology?: true;
  /** Returns the request for a call, without `msg_id`. */
  request(call: Call): RequestBody;
  /** Whether the call changes nothing, so that it can count as failed after a timeout. */
  isReadOnly(call: Call): boolean;
  /**
   * Checks the fields of a reply of the type `<request type>_ok`. Returns null if they are valid, and otherwise a clause
   * such as `the field "messages" must be an array, but is null`.
   */
  checkReply(request: RequestBody, reply: ResponseBody): string | null;
  /** Returns the result of a call from a reply that has passed `checkReply`. */
  result(call: Call, reply: ResponseBody): Json;
  /**
   * Returns the result that the error code 20, 21 or 22 reveals. If there is none, the call counts as failed.
   */
  observation?(call: Call, code: number): Json | undefined;
}
