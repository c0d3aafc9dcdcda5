import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { messageOf } from '../../core/errors.ts';
import { FaultScript } from './fault-script.ts';

const folder = mkdtempSync(join(tmpdir(), 'harness-script-'));
afterAll(() => rmSync(folder, { recursive: true }));
const path = join(folder, 'faults.sh');

async function listKinds(text: string, mode = 0o755): Promise<unknown> {
  writeFileSync(path, text);
  chmodSync(path, mode);
  try {
    return await new FaultScript(path).kinds();
  } catch (error) {
    return messageOf(error);
  }
}

it('asks the script which faults it supports', async () => {
  expect(await listKinds('#!/bin/sh\necho "$1: kill" | cut -d: -f2; echo partition, pause')).toEqual([
    'kill',
    'pause',
    'partition',
  ]);
});

it('explains why a script cannot be used and what to do', async () => {
  const must = 'It must print the faults that it supports, for example: kill pause.';
  expect(await listKinds('#!/bin/sh\n')).toBe(`"${path} list" printed nothing. ${must}`);
  expect(await listKinds('#!/bin/sh\necho no access >&2; exit 3')).toBe(
    `"${path} list" failed with exit code 3: no access. ${must}`,
  );
  expect(await listKinds('#!/bin/sh\necho kil')).toBe(
    `Unknown fault in the output of "${path} list" "kil". Did you mean kill? Known: kill, partition, pause.`,
  );
  expect(await listKinds('#!/no/such/shell\n')).toMatch(/^".* list" cannot be run: .*ENOENT.*\. It must print/s);
  rmSync(path);
  expect(() => new FaultScript(path)).toThrow(
    `The fault script ${path} does not exist. Copy one from examples/faults, or correct --fault-script.`,
  );
});

it('detects a background program that keeps the output open', async () => {
  expect(await listKinds('#!/bin/sh\necho kill; sleep 30 &')).toMatch(
    /" started a program that keeps its output open\. Redirect it: /,
  );
});

// Clear all execute bits, because root can execute a file if any of them is set.
it('explains how to make a script executable', async () => {
  expect(await listKinds('#!/bin/sh\n', 0o600)).toBe(
    `The fault script ${path} is not executable. Run: chmod +x ${path}`,
  );
});
