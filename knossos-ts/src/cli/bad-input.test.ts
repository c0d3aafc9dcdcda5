import { describe, expect, test } from 'vitest';
import { formatNames } from '../formats/catalogue.ts';
import { fileModels } from '../invariants/catalogue.ts';
import { Script } from '../testing/script.ts';
import { modelNames } from '../consistency/options.ts';
import { writeFile, run, serialize } from './testing/run-command.ts';

const good = new Script().does(1, 'write', 41, null).does(3, 'read', null, 41).events;

describe('bad input prints what to do and exits with 254', () => {
  test.each<[readonly string[], string]>([
    [['chekc'], 'Unknown command "chekc". Did you mean check? Known: check, convert.'],
    [['check'], 'Specify the file to check, for example knossos-ts check history.edn, or - for standard input.'],
    [['check', 'a', 'b'], 'knossos-ts check takes one file; got 2.'],
    [
      ['check', 'a', '-m', 'regsiter'],
      `Unknown model "regsiter". Did you mean register? Known: ${fileModels.join(', ')}.`,
    ],
    [
      ['check', 'a', '--models', 'causal,sequental'],
      `Unknown consistency model "sequental". Did you mean sequential? Known: all, ${modelNames.join(', ')}.`,
    ],
    [
      ['check', 'a', '-m', 'bank', '--models', 'all'],
      '--model bank is an invariant, but a consistency model needs a data type. Remove --model.',
    ],
    [['check', 'a', '-m', 'set', '-f', 'xml'], `Unknown format "xml". Known: ${formatNames.join(', ')}.`],
    [['check', 'a', '-m', 'set', '--output', 'html'], 'Unknown output "html". Known: text, json.'],
    [
      ['check', 'a', '-m', 'set', '--for', 'long'],
      '--for must be a number of seconds, or a duration such as 250ms, 30s or 5m; got "long".',
    ],
    [['check', 'a', '-m', 'set', '--memory=-1'], '--memory must be a number of megabytes; got "-1".'],
    [['check', 'a', '-m', 'set', '--init', 'x'], `--init must be JSON, for example 0, null or '"text"'; got x.`],
    [
      ['check', 'a', '-m', 'counter', '--init', '"a"'],
      'Invalid --init: The initial value of a counter must be an integer; got "a".',
    ],
    [
      ['check', 'a', '-m', 'set', '--init', '3'],
      'Invalid --init: The initial value of a set must be a list of values; got 3.',
    ],
    ...(['fifo-queue', 'unordered-queue'] as const).map((model): [string[], string] => [
      ['check', 'a', '-m', model, '--init', '"a"'],
      'Invalid --init: The initial value of a queue must be a list of values other than null; got "a".',
    ]),
    [
      ['check', 'a', '-m', 'list-append', '--init', '{}'],
      'Invalid --init: The initial value of a list must be a list; got {}.',
    ],
    [
      ['check', 'a', '-m', 'append-string', '--init', '1'],
      'Invalid --init: The initial value of append-string must be a string; got 1.',
    ],
    [
      ['check', 'a', '-m', 'mutex', '--init', '"nonsense"'],
      'Invalid --init: The initial value of a mutex must be "held" (true) or "free" (false); got "nonsense".',
    ],
    [
      ['check', 'a', '-m', 'set', '--memory', '-1'],
      '--memory needs a value. If the value starts with -, write --memory=-5.',
    ],
    [['check', 'a', '-m', '-x'], '--model needs a value. If the value starts with -, write --model=-5.'],
    [['check', 'a', '--model'], '--model needs a value. See knossos-ts --help.'],
    [['check', 'a', '--witness=yes'], '--witness takes no value. See knossos-ts --help.'],
    [['check', 'nowhere', '-m', 'set'], 'nowhere does not exist. Specify a history file, or - for standard input.'],
    [
      ['check', '/', '-m', 'set'],
      '/: expected a history, found a folder without history.edn, history.jsonl or history.txt; specify the history file itself.',
    ],
    [['convert', 'a'], `Specify the output format: --to ${formatNames.join(', --to ')}.`],
  ])('%j', async (words, message) => {
    expect(await run(words)).toEqual({ code: 254, out: '', err: message });
  });

  test('an unknown flag', async () => {
    const { code, err } = await run(['check', 'a', '--modle', 'set']);
    expect(err).toMatch(/^Unknown flag "--modle"\. Did you mean --model\? Known: --model, --models, --format, /);
    expect(code).toBe(254);
  });

  test('a malformed line is reported with its file and line number', async () => {
    const path = writeFile('bad.jsonl', `${serialize(good, 'jsonl')}{"index": 9}\n`);
    expect(await run(['check', path, '-m', 'register'])).toMatchInlineSnapshot(`
      {
        "code": 254,
        "err": "F/bad.jsonl: Line 5: expected "time" to be a number of nanoseconds, found nothing; set it on all events or on none.",
        "out": "",
      }
    `);
    expect((await run(['check', '-', '-m', 'register'], 'x')).err).toMatch(
      /^standard input: Line 1: expected a history \(/,
    );
    expect(
      (await run(['convert', '-', '--to', 'porcupine-jepsen'], serialize(good, 'jsonl'))).err,
    ).toMatchInlineSnapshot(
      `"standard input: This format (porcupine-jepsen) supports only a single object, and the history has keys; choose another format."`,
    );
  });
});
