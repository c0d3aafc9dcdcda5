/** The lines of `harness doctor` that say where node programs and stores are simulated. */
import { UsageError } from '../../core/errors.ts';
import type { BuildOptions } from '../../environments/docker/images/build.ts';
import { findImageLimitation } from '../../environments/simulation/server/container/image-limitation.ts';
import type { SupervisedKind } from '../../environments/supervisor/limitations.ts';
import { findMachineLimitation } from '../../environments/supervisor/supervised-process.ts';
import { checkContainer } from '../../frontend/control-container.ts';
import { choosePlacement } from '../../frontend/placement.ts';

/** Starts the control container if a command would, so the lines report what works rather than what should. */
export async function describePlacements(options: BuildOptions): Promise<readonly string[]> {
  const programs = await describe('program', options);
  const stores = await describe('store', options);
  const lines =
    programs.text === stores.text
      ? [`Node programs, labs and stores ${stores.text}`]
      : [`Node programs and labs ${programs.text}`, `Stores ${stores.text}`];
  return stores.works ? [...lines, ...(await describeImages()), 'To try a store, add --system NAME.'] : lines;
}

/** The control container has its own folder for overlays, so only this machine is checked. */
async function describeImages(): Promise<readonly string[]> {
  const limitation = (await choosePlacement('store')).kind === 'here' ? findImageLimitation() : null;
  return limitation === null ? [] : [`A store in an image cannot be simulated, because ${limitation}.`];
}

async function describe(needs: SupervisedKind, options: BuildOptions): Promise<{ text: string; works: boolean }> {
  const placement = await choosePlacement(needs);
  if (placement.kind === 'here') return works('run on virtual time on this machine.', findMachineLimitation());
  const refusal = `cannot be simulated on this machine, because ${placement.cause}.`;
  if (placement.kind === 'nowhere') return { text: [refusal, ...placement.advice].join(' '), works: false };
  const { product, version, kernel, architecture } = placement.engine.facts;
  try {
    return works(
      `run on virtual time in a container, because ${placement.cause}. It uses ${product} ${version} with Linux ${kernel} on ${architecture}.`,
      await checkContainer(placement.engine, needs, options),
    );
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return { text: `${refusal} ${error.message}`, works: false };
  }
}

const works = (text: string, limitation: string | null): { text: string; works: true } => ({
  text: limitation === null ? text : `${text} A seed may not repeat, because ${limitation}.`,
  works: true,
});
