import { port, undecided } from './race-process.js';
import { repeatRace } from './repeat-race.js';

export async function judge({ members, reset, setup, dump, ...race }) {
  // Revisions are counted from the reset.
  let base = 0;
  const relative = (field, value) =>
    field === 'header' ? value.revision : field.endsWith('revision') ? value - base : value;
  async function send({ type, body }, member = 0) {
    const json = JSON.stringify(body).replaceAll(/"<revision\+(\d+)>"/g, (_, offset) => base + Number(offset));
    const url = `http://127.0.0.1:${port + members[member % members.length]}/v3/${type}`;
    const response = await fetch(url, { method: 'POST', body: json });
    const text = await response.text();
    if (response.status === 400) return null;
    if (!response.ok) undecided(text);
    return JSON.stringify(JSON.parse(text, relative));
  }
  await repeatRace(race, {
    send,
    async prepare() {
      const { header } = JSON.parse(await send(reset));
      base += header;
      for (const request of setup) await send(request);
    },
    readData: async () => JSON.stringify(JSON.parse(await send(dump)).kvs ?? []),
  });
}
