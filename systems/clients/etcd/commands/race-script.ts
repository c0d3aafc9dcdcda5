/**
 * Writes the part of a bug report's script that reproduces an etcd race. Like harness, the script finds the allowed
 * results by running the requests serially.
 */
import type { RaceFailure } from '../../../../src/core/race.ts';
import { defineNodeJudge, listRaceFields } from '../../node-judge.ts';
import { type RacingRequest, encodeBody } from './requests.ts';

const encode = ({ type, body }: RacingRequest) => ({
  type,
  body: encodeBody(body, { bytes: (bytes) => bytes.toString('base64'), revision: (offset) => `<revision+${offset}>` }),
});

/**
 * Returns the shell function `judge_race`. The request `reset` empties the store, and `dump` reads all keys of the race.
 */
export function defineRaceJudge(
  failure: RaceFailure<RacingRequest>,
  { reset, dump }: { readonly reset: RacingRequest; readonly dump: RacingRequest },
): string {
  const fields = {
    members: failure.nodes.map((node) => Number(node.slice(1))),
    reset: encode(reset),
    setup: failure.race.setup.map(encode),
    ...listRaceFields(failure, encode),
    dump: encode(dump),
  };
  return defineNodeJudge({ program: 'etcd-race.js', fields, runs: 1000 });
}
