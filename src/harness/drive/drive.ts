import type { Drive } from './drive-plan.ts';
import { Driver } from './driver.ts';
import { guard } from './guarded.ts';

/**
 * Drives a cluster through one run, and resolves when the end mark is in the journal. An error in the harness itself
 * ends the run and rejects the promise.
 */
export async function drive(plan: Drive): Promise<void> {
  const failures: unknown[] = [];
  let driver: Driver | undefined;
  await plan.cluster.run((finish) => {
    const safe = guard((error) => {
      failures.push(error);
      plan.journal.flush();
      finish();
    });
    safe(() => {
      driver = new Driver(plan, safe, finish);
      driver.begin();
    })();
  });
  if (failures.length > 0) throw failures[0];
  driver?.close();
}
