/** Creates the network of a simulated cluster from its profile. */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type Duration, type Instant, milliseconds } from '../../core/time.ts';
import type { Encoded } from '../../protocol/encoding.ts';
import { decodeFrame, messageType } from '../../protocol/wire.ts';
import { Interruptions } from './runtime/interruptions.ts';
import type { Transit } from './runtime/message-observer.ts';
import { type TransportHooks, defaultProfile, reliableProfile, SimulatedNetwork } from './runtime/network.ts';
import { Timeline } from './runtime/timeline.ts';
import type { Deployment, NetworkProfile } from '../environment.ts';
import { StaleMessages } from './stale-messages.ts';
import { Echoes, ScriptedEchoes } from './echoes.ts';
import type { StepWatcher } from './node-step.ts';

export interface NetworkParts {
  readonly timeline: Timeline;
  readonly random: Random;
  readonly profile: NetworkProfile;
  readonly hooks: TransportHooks;
  readonly receive: (to: NodeId, frame: Encoded, transit: Transit | undefined) => void;
}

/**
 * Creates the mechanism by which a crash drops or delays a node's messages in flight. Returns undefined when a script
 * is played, because the script already lists those messages among its disturbances.
 */
export function createInterruptions(
  { system, choices }: Deployment,
  { timeline, random, profile }: Pick<NetworkParts, 'timeline' | 'random' | 'profile'>,
): Interruptions | undefined {
  const isScript = (choices?.replays ?? null) !== null;
  if (system.kind !== 'protocol' || system.interruptsBroadcasts !== true || isScript) return undefined;
  return new Interruptions(timeline, random.fork('interruptions'), profile.delay[1]);
}

/** Creates the network between the nodes, including the replay of old frames (echoes.ts). */
export function createNetwork({ timeline, random, profile, hooks, receive }: NetworkParts): {
  readonly network: SimulatedNetwork;
  readonly networkWatchers: readonly StepWatcher[];
} {
  const { choices, messages } = hooks;
  const echo = (to: NodeId, frame: Encoded, at: Instant): void => {
    choices?.replayed({
      from: decodeFrame(frame).src,
      to,
      type: messageType(frame),
      at,
      ...(timeline.order > 1 ? { index: timeline.order - 1 } : {}),
      delay: timeline.now() - at,
    });
    receive(to, frame, messages?.replayed(to, frame.toString()));
  };
  const replays = choices?.replays ?? null;
  const echoes =
    replays === null
      ? new Echoes(timeline, random.fork('echoes'), profile, echo)
      : new ScriptedEchoes(timeline, replays, echo);
  const { staleShare: probability = 0, maxStale: maxHold, delay } = profile;
  const stale =
    replays === null && probability > 0 && maxHold !== undefined
      ? new StaleMessages(timeline, random.fork('stale'), { probability, maxHold, normal: delay[1] })
      : undefined;
  const network = new SimulatedNetwork(
    timeline,
    random.fork('network'),
    profile,
    (to, frame, transit) => echoes.watch(to, frame, () => receive(to, frame, transit)),
    { ...hooks, holder: stale },
  );
  const replaying = echoes instanceof Echoes && profile.echoShare > 0 ? [echoes] : [];
  return { network, networkWatchers: stale === undefined ? replaying : [...replaying, stale] };
}

/** Fills in the defaults of the network profile, and ensures that slow frames are never faster than normal ones. */
export function resolveProfile({ system, networkProfile = {} }: Deployment): NetworkProfile {
  const punctual = { lateShare: 0, latest: milliseconds(0), echoShare: 0, echoWithin: milliseconds(0) };
  const defaults =
    system.kind === 'protocol' ? { ...defaultProfile, repairMessages: system.repair?.messages ?? [] } : reliableProfile;
  const profile = { ...defaults, ...punctual, ...networkProfile };
  return { ...profile, slowest: Math.max(profile.slowest, profile.delay[1]) as Duration };
}
