/** The main process of the relay's pod. Like that of an agent, it exits once harness has stopped sending heartbeats. */
import { statSync } from 'node:fs';
import { heartbeatFile } from './heartbeat-file.ts';

const firstHeartbeatWithinMs = 300_000;
const nextHeartbeatWithinMs = 30_000;

const startedAt = Date.now();
process.on('SIGTERM', () => process.exit());

setInterval(() => {
  const last = statSync(heartbeatFile, { throwIfNoEntry: false })?.mtimeMs;
  const deadline = last === undefined ? startedAt + firstHeartbeatWithinMs : last + nextHeartbeatWithinMs;
  if (Date.now() > deadline) process.exit();
}, 1000);
