// Every command and flag of frozen/flags.json is still accepted, whether --help shows it or not.
// A command gets all its flags and then one that does not exist, so that it runs nothing. It must complain about that
// flag alone, in whatever words. If it does not know one of the others, the complaint is another one.
import assert from 'node:assert/strict';
import * as lib from '../lib.mjs';

const { cached, check, exits } = lib;
const unknown = '--zz-no-such-flag';

const { main } = await import('../../dist/program/main.js');

/** Runs a command line of harness in this process. Starting a process would take far longer than refusing a flag. */
async function runInProcess(line) {
  const ended = { out: '', err: '' };
  const print = (text) => void (ended.out += `${text}\n`);
  const note = (text) => void (ended.err += `${text}\n`);
  process.chdir(lib.scratch);
  const code = await main(line.trim().split(/\s+/), { print, note, colour: false });
  return { code, ...ended };
}

const harness = cached(lib.harness);
const knossos = cached(lib.knossos);
const inProcess = cached(runInProcess);
/** bin/harness has its own parser for these two commands, which only a new process reaches. */
const runHarness = (line) => (/^(?:check|analyze) /.test(line) ? harness(line) : inProcess(line));
const programs = { harness: runHarness, 'knossos-ts': knossos };
/** What keeps a command harmless even if it should run. */
const always = { test: '--env sim', matrix: '--env sim', doctor: '--env sim', clean: '--runs --store none' };

async function complaint(run, line) {
  const ended = await run(`${line} ${unknown}`);
  exits(254, ended);
  return ended.err;
}

function addProgram(program, commands) {
  const run = programs[program];
  // If a complaint names only the first unknown flag, one call is enough. Otherwise two complaints are compared.
  let namesOnlyFirst = false;
  check(`${program} tells unknown flags and commands from known ones`, async () => {
    const text = await complaint(run, `${program === 'harness' ? 'runs' : 'check none'} --zz-another`);
    assert.ok(text.includes('zz-another'), `the unknown flag is not named: ${text}`);
    namesOnlyFirst = !text.includes(unknown.slice(2));
    exits(254, await run('zz-no-such-command none'));
  });
  for (const [command, flags] of Object.entries(commands))
    check(`${program} ${command} and its flags (${flags.length})`, async () => {
      const start = `${command} ${always[command] ?? ''}`;
      const text = await complaint(
        run,
        `${start} ${flags.filter((flag) => !start.includes(flag.split(/[ =]/)[0])).join(' ')}`,
      );
      assert.ok(
        text.includes(unknown.slice(2)) && (namesOnlyFirst || text === (await complaint(run, start))),
        `not accepted: ${text}`,
      );
    });
}

export function addChecks({ frozen }) {
  if (frozen('flags') === null) return;
  for (const [program, commands] of Object.entries(frozen('flags'))) addProgram(program, commands);
  check('help and version', () => {
    for (const line of ['--help', 'help']) assert.match(exits(0, harness(line)), /explore/, line);
    assert.match(exits(0, harness('runs -h')), /--store/);
    assert.match(exits(0, harness('--version')), /^\d+\.\d+\.\d+/);
    assert.match(exits(0, harness('-v')), /^\d+\.\d+\.\d+/);
    assert.match(exits(0, knossos('-h')), /convert/);
  });
}
