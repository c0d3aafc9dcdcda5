/** The list of calls and messages that explains a failed case of a network sweep. */
import { copyFileSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { bugReportFile } from '../../reports/index.ts';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { smallService, sweepService } from './small-service.ts';
import { TempProject } from './temp-project.ts';

const sweep = 'sweep network --seed 1 --stages 1 --rare-message-wait 2 --hold 3 --jobs 1';
const deadlineHint = 'raise --set deadline';

function jobService(): TempProject {
  const project = new TempProject();
  const folder = join(import.meta.dirname, '../fixtures/job-service');
  for (const name of readdirSync(folder)) copyFileSync(join(folder, name), project.path(name.replace(/\.txt$/, '')));
  return project;
}

/** Returns the steps of the first list in an output, without times, process numbers and data. */
const stepsIn = (out: string): string =>
  (/^ {2}request .*\n((?: {14}.*\n)+)/m.exec(out)?.[1] ?? '')
    .replaceAll(/^ +(?:[\d.]+ s +|….*\n)/gm, '')
    .replaceAll(/n\d \((\w+)\)/g, '$1')
    .replaceAll(/process \d+/g, 'process')
    .replaceAll(/(?<=\w)\([^)]*\)|(?<=returns) \S+/g, '')
    .replaceAll(/ {2,}/g, ' ');

const folderIn = (out: string): string => /^ {2}report +(\S+)\/index\.html/m.exec(out)?.[1] ?? '';

describe('the request of a failed case', { timeout: 600_000, ...needs(whyNoServers) }, () => {
  it('has each attempt with its error, also after shrinking, a replay and a check', async () => {
    using project = jobService();
    const flags = `${sweep} --system inline --set deadline=3 --site`.split(' ');
    const { out } = await project.harness(...flags, 'reply to `GET /remember');
    const folder = folderIn(out);
    const read = (name: string): string => readFileSync(project.path(folder, name), 'utf8');

    expect(out).toMatch(/^ {2}shrunk /m);
    expect(stepsIn(out)).toMatch(/GET \/remember.*FAULT.*attempt 1.*ECONNRESET.*app:\[redacted\]@db.*attempt 2/s);
    expect(read(bugReportFile)).toMatch(/^# inline: lost job after db's reply[^]*attempt 1 fails[^]*TCP proxy/);
    expect(read(bugReportFile)).not.toContain('hunter2');
    expect(read('index.html')).toMatch(/id="request"[^]*attempt 1 fails/);
    expect(read('index.html')).not.toContain('id="plots"');
    for (const command of ['replay', 'check']) {
      const again = await project.harness(command, folder);
      expect(stepsIn(again.out)).toBe(stepsIn(out));
      expect(again.out).not.toContain(deadlineHint);
    }

    rmSync(project.path(folder, 'requests.json'));
    const older = await project.harness('check', folder);
    expect([older.code, stepsIn(older.out)]).toEqual([1, '']);
    expect(older.out).toContain(deadlineHint);
  });

  it('continues after the reply if a worker takes the job, which may need a longer deadline', async () => {
    using project = jobService();
    const flags = `${sweep} --no-shrink --system queued --set deadline=3 --site`.split(' ');
    const { out } = await project.harness(...flags, 'request `GET /finish');

    expect(stepsIn(out)).toMatch(/GET \/push.*\n[^]*submit succeeds\n[^]*worker → db GET \/finish\/\* <-- FAULT/);
    expect(out).toContain(deadlineHint);
  });

  it('shows what another client wrote during a hold', async () => {
    using project = smallService();
    const flags = '--system counter --set mistake=lease --no-shrink';
    const { out, outcomes } = await sweepService(project, flags, 'request `GET /set');
    expect(outcomes).toEqual({ reset: 'passed', hold: 'failed' });
    expect(stepsIn(out)).toMatch(
      /FAULT: delayed\n[^]*process calls increment\n[^]*GET \/set\/\*\/\* ← reply\n[^]*increment succeeds\n[^]*message is delivered\n[^]*VIOLATION/,
    );
  });

  it('shows both attempts of a repeated call if there is no fault', async () => {
    using project = smallService();
    const flags = '--system idempotent --set mistake=retry --no-shrink';
    const { code, out } = await sweepService(project, flags, 'was repeated');
    expect(code).toBe(1);
    expect(stepsIn(out)).toMatch(/repeats increment with the same id[^]*GET \/add[^]*attempt 2 succeeds[^]*VIOLATION/);
    expect(readFileSync(project.path(folderIn(out), bugReportFile), 'utf8')).toContain('none, but a call was repeated');
  });
});
