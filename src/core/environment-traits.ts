/**
 * How the environments differ. Code asks for a trait instead of comparing an environment's name. The traits are looked
 * up by name, because a saved run is checked and reported without opening its environment.
 */

/** The names of the environments, as they appear in `--env` and in stored plans. */
export const environmentNames = ['docker', 'local', 'attached', 'kubernetes', 'sim'] as const;

export type EnvironmentName = (typeof environmentNames)[number];

/** The traits of an environment in which harness starts real nodes. Each environment lists only its differences. */
const defaults = {
  /** Whether a run's times are virtual. They are then exact, and independent of how fast the machine is. */
  hasVirtualTime: false,
  /** Whether the same plan gives the same run, so that a run can be repeated, scripted and stepped through. */
  isDeterministic: false,
  /**
   * Whether harness implements the nodes' network, disks and clocks. It then sees every message, and can inject any
   * fault at an exact instant.
   */
  simulatesHardware: false,
  /** Whether each run starts its own cluster. Otherwise all runs share a cluster that belongs to the user. */
  startsCluster: true,
  /** Whether harness can reach the nodes' processes and logs. Otherwise it knows only the addresses of a store. */
  hasNodeAccess: true,
  /** Whether the environment restarts a killed node by itself, instead of leaving it down until its fault ends. */
  restartsKilledNodes: false,
  /** Whether a node can start on one image and restart on another, as an upgrade from an image requires. */
  swapsImages: false,
  /** Whether a node cannot change the files of this machine outside the run's folders. */
  confinesNodes: false,
};

export type EnvironmentTraits = Readonly<typeof defaults>;

const traits: { readonly [name: string]: EnvironmentTraits } = {
  sim: { ...defaults, hasVirtualTime: true, isDeterministic: true, simulatesHardware: true, confinesNodes: true },
  local: defaults,
  docker: { ...defaults, swapsImages: true, confinesNodes: true },
  attached: { ...defaults, startsCluster: false, hasNodeAccess: false },
  kubernetes: { ...defaults, startsCluster: false, restartsKilledNodes: true },
} satisfies Record<EnvironmentName, EnvironmentTraits>;

/**
 * Returns the traits of the environment with this name. The name may come from a saved report, so it can be any string.
 * An unknown name gets the default traits.
 */
export const traitsOf = (environment: string): EnvironmentTraits => traits[environment] ?? defaults;
