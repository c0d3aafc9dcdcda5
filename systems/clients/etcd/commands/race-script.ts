/**
 * Writes the part of a bug report's script that reproduces an etcd race. Like harness, the script finds the allowed
 * results by running the requests serially.
 */
import { type RaceFailure, listOwners } from '../../../../src/core/race.ts';
import { defineNodeJudge } from '../../node-judge.ts';
import { type RacingRequest, encodeBody } from './requests.ts';

const program = String.raw`let base = 0;
// Revisions are counted from the reset.
async function post(member, { type, body }) {
  const json = JSON.stringify(body).replace(/"<revision\+(\d+)>"/g, (_, offset) => base + Number(offset));
  const response = await fetch('http://127.0.0.1:' + (port + members[member % members.length]) + '/v3/' + type, { method: 'POST', body: json });
  if (!response.ok) undecided(await response.text());
  return JSON.parse(await response.text(), (field, value) =>
    field === 'header' ? value.revision : field.endsWith('revision') ? value - base : value);
}
async function prepare() {
  watchdog.refresh();
  base += (await post(0, reset)).header;
  for (const request of setup) await post(0, request);
}
const describe = async (replies) => JSON.stringify({ replies, data: (await post(0, dump)).kvs });
const serialResults = [];
for (const order of orders) {
  await prepare();
  const replies = [];
  for (const index of order) replies[index] = await post(0, commands[index].request);
  serialResults.push(await describe(replies));
}
for (let run = 1; run <= runs; run++) {
  await prepare();
  const replies = [], sent = [], answered = [];
  let tick = 0;
  await Promise.all([...new Set(commands.map(({ session }) => session))].map(async (own) => {
    for (const [index, { session, request }] of commands.entries()) {
      if (session !== own) continue;
      sent[index] = tick++;
      replies[index] = await post(session + run, request);
      answered[index] = tick++;
    }
  }));
  const result = await describe(replies);
  const respectsTime = (order) => order.every((one, at) => order.slice(at).every((later) => answered[later] > sent[one]));
  const allowed = serialResults.filter((_, index) => respectsTime(orders[index]));
  if (!allowed.includes(result)) found('Run ' + run + ' gave:', result, 'The serial orders that respect real time give:', ...allowed);
}`;

const encode = ({ type, body }: RacingRequest) => ({
  type,
  body: encodeBody(body, { bytes: (bytes) => bytes.toString('base64'), revision: (offset) => `<revision+${offset}>` }),
});

/**
 * Returns the shell function `judge_race`. The request `reset` empties the store, and `dump` reads all keys of the race.
 */
export function defineRaceJudge(
  { race, orders, nodes }: RaceFailure<RacingRequest>,
  { reset, dump }: { readonly reset: RacingRequest; readonly dump: RacingRequest },
): string {
  const owners = listOwners(race);
  const constants = {
    members: nodes.map((node) => Number(node.slice(1))),
    reset: encode(reset),
    setup: race.setup.map(encode),
    commands: race.sessions.flat().map((request, index) => ({ session: owners[index], request: encode(request) })),
    orders,
    dump: encode(dump),
  };
  return defineNodeJudge({ constants, program, runs: 1000 });
}
