import { found, runs, watchdog } from './race-process.js';
import { explains } from './race-rule.js';

const format = ({ replies, data }) => `${Array.from(replies, (reply) => reply ?? 'refused').join(' | ')} | ${data}`;

/** Sends each session's commands one after another. The last command is sent `copies` times, and each reply counts. */
async function sendAtOnce({ commands, owners, copies, isLinearizable }, store, run) {
  const replies = [];
  const spans = [];
  let tick = 0;
  const sessions = [...new Set(owners)];
  await Promise.all(
    (run % 2 === 0 ? sessions : sessions.toReversed()).map(async (session) => {
      for (const [index, command] of commands.entries()) {
        if (owners[index] !== session) continue;
        const sent = tick++;
        const length = index === commands.length - 1 ? copies : 1;
        replies[index] = await Promise.all(Array.from({ length }, () => store.send(command, session + run)));
        spans[index] = [sent, tick++];
      }
    }),
  );
  const shared = { data: await store.readData(), spans: isLinearizable ? spans : undefined };
  return replies.at(-1).map((last) => ({ ...shared, replies: [...replies.slice(0, -1).flat(), last] }));
}

/** Learns the allowed results from serial runs, and then repeats the race. */
export async function repeatRace(race, store) {
  const serialRuns = [];
  for (const order of race.orders) {
    watchdog.refresh();
    await store.prepare(0);
    const replies = [];
    for (const index of order) replies[index] = await store.send(race.commands[index], 0);
    serialRuns.push({ order, replies, data: await store.readData() });
  }
  const complete = serialRuns.filter(({ order }) => order.length === race.commands.length);
  const allowed = complete.map((serial) => `  ${serial.order.join(', ')}: ${format(serial)}`);
  for (let run = 1; run <= runs; run++) {
    watchdog.refresh();
    await store.prepare(run);
    for (const result of await sendAtOnce(race, store, run)) {
      if (serialRuns.some((serial) => explains(serial, result))) continue;
      const times = result.spans ? [`They were sent and answered at the steps ${JSON.stringify(result.spans)}.`] : [];
      found(
        `Run ${run} gave these replies and data:`,
        `  ${format(result)}`,
        ...times,
        'The serial orders give:',
        ...allowed,
      );
    }
  }
}
