#!/usr/bin/env node
// A node for the workload "echo". It reads one JSON message per line from stdin, and writes its replies to stdout.
// Logs belong on stderr.
//
//     harness test --bin ./echo.mjs --workload echo
import { createInterface } from 'node:readline';

function reply(request, body) {
  const message = { src: request.dest, dest: request.src, body: { ...body, in_reply_to: request.body.msg_id } };
  console.log(JSON.stringify(message));
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  switch (request.body.type) {
    case 'init':
      console.error(`started as ${request.body.node_id}`);
      reply(request, { type: 'init_ok' });
      break;
    case 'echo':
      reply(request, { type: 'echo_ok', echo: request.body.echo });
      break;
    default:
      reply(request, { type: 'error', code: 10, text: `${request.body.type} is not supported` });
  }
}
