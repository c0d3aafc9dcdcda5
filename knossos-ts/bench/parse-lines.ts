/**
 * The yardstick of `files.ts`: calls `JSON.parse` for each line of a file, and does nothing else. With `readline` the
 * same takes a fifth longer.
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
