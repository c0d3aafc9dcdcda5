import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseJsonLines } from 'knossos-ts';
import { Journal, type JournalEntry, fileSink } from './journal.ts';

const entry = (process: number): JournalEntry => ({
  time: 5,
  process,
  type: 'invoke',
  f: 'read',
  key: 'k',
  value: null,
});

describe('the journal', () => {
  it('numbers the events and writes each one once, in batches', () => {
    const batches: string[] = [];
    const journal = new Journal({ write: (text) => void batches.push(text), close: () => {} });
    for (let process = 0; process < 600; process++) journal.append(entry(process));
    expect(batches).toHaveLength(1);
    journal.flush();
    journal.flush();
    expect(batches).toHaveLength(2);
    expect(parseJsonLines(batches.join('')).events).toEqual(journal.events);
    expect(journal.events.at(-1)).toEqual({ index: 599, ...entry(599) });
  });

  it('keeps all events in memory and reports the failure when its folder is deleted', () => {
    const folder = mkdtempSync(join(tmpdir(), 'journal-'));
    using journal = new Journal(fileSink(join(folder, 'history.jsonl'), { path: folder, alternative: '' }));
    journal.append(entry(1));
    rmSync(folder, { recursive: true });
    journal.flush();
    journal.append(entry(2));
    journal.flush();
    expect(journal.failure).toBe(`The folder ${folder} was deleted during the run. Keep it until the run has ended.`);
    expect(journal.events).toHaveLength(2);
  });

  it('stops writing after its sink has failed, so that the history has no gap', () => {
    const batches: string[] = [];
    const write = (text: string): void => {
      if (batches.push(text) === 2) throw new Error('no space');
    };
    using journal = new Journal({ write, close: () => {} });
    for (let process = 0; process < 4; process++) {
      journal.append(entry(process));
      journal.flush();
    }
    expect([batches.length, journal.failure]).toEqual([2, 'no space']);
  });

  it('flushes and closes its file when disposed', () => {
    const folder = mkdtempSync(join(tmpdir(), 'journal-'));
    try {
      const path = join(folder, 'history.jsonl');
      {
        using journal = new Journal(fileSink(path, { path: folder, alternative: '' }));
        journal.append(entry(1));
        expect(readFileSync(path, 'utf8')).toBe('');
      }
      expect(readFileSync(path, 'utf8')).toBe(
        '{"index":0,"time":5,"process":1,"type":"invoke","f":"read","key":"k","value":null}\n',
      );
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
