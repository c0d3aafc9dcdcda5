import type { DriveOptions } from './drive-plan.ts';
import { Driver } from './driver.ts';
import { guard } from './guarded.ts';

/**
 * Drives a cluster through one run, and resolves when the end mark is in the journal. An error in the harness itself
 * ends the run and rejects the promise.
 */
export async function drive(options: DriveOptions): Promise<void> {
  const failures: unknown[] = [];
  let driver: Driver | undefined;
  await options.cluster.run((finish) => {
    const safe = guard((error) => {
      failures.push(error);
      options.journal.flush();
      finish();
    });
    safe(() => {
      driver = new Driver(options, safe, finish);
      driver.start();
    })();
  });
  if (failures.length > 0) throw failures[0];
  driver?.close();
}
