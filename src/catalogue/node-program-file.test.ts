import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { messageOf } from '../core/errors.ts';
import { locateProgram } from './node-program-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'harness-bin-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, content: string, mode = 0o755): string {
  writeFileSync(join(folder, name), content, { mode });
  return join(folder, name);
}

test('a program is found on the PATH, and arguments that name files become absolute', () => {
  expect(locateProgram('sh', ['-e', './package.json', 'src'])).toEqual({
    path: expect.stringMatching(/^\/.*\/sh$/),
    args: ['-e', join(process.cwd(), 'package.json'), 'src'],
  });
});

test('a file that cannot be executed is refused with its cause', () => {
  const messages = [
    join(folder, 'missing'),
    folder,
    'sh -e node.sh',
    write('plain.sh', '#!/bin/sh\n', 0o644),
    write('bare.py', 'import sys\n'),
    write('windows.py', '#!/bin/sh\r\n'),
    write('marked.py', '\uFEFF#!/bin/sh\n'),
    write('main.go', 'package main\n', 0o644),
    write('node.jar', 'PK\0', 0o644),
    write('other.rb', '#!/usr/bin/env no-such-ruby\n'),
  ].map((bin) => {
    try {
      return locateProgram(bin, []);
    } catch (error) {
      return messageOf(error).replaceAll(folder, '.');
    }
  });
  expect(messages).toMatchInlineSnapshot(`
    [
      "The program ./missing does not exist. Check the path, and build the program first.",
      ". is a folder. Pass the program's executable file to --bin.",
      "--bin takes one file, not a command line. Write --bin sh --bin-arg=-e --bin-arg node.sh.",
      "./plain.sh is not executable. Run: chmod +x ./plain.sh",
      "./bare.py does not say which interpreter runs it. Add a first line such as #!/usr/bin/env python3.",
      "./windows.py has Windows line endings, which break its #! line. Save it with LF line endings.",
      "./marked.py starts with a byte order mark, which hides its #! line. Save it as UTF-8 without one.",
      "./main.go is a source file. Build it, and pass the executable to --bin.",
      "./node.jar needs Java. Write --bin java --bin-arg=-jar --bin-arg ./node.jar.",
      "./other.rb needs no-such-ruby, which is not installed. Install it, or change the file's #! line.",
    ]
  `);
});
