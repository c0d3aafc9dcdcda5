/**
 * The baseline for `files.ts`: calls `JSON.parse` on each line of a file and does nothing else. Using `readline` would
 * take 20% longer.
 */
import { openSync, readSync } from 'node:fs';

const file = openSync(process.argv[2] ?? '', 'r');
const bytes = Buffer.allocUnsafe(2 ** 20);
let rest = '';
for (let length = readSync(file, bytes); length > 0; length = readSync(file, bytes)) {
  const lines = (rest + bytes.toString('utf8', 0, length)).split('\n');
  rest = lines.pop() ?? '';
  for (const line of lines) JSON.parse(line);
}
