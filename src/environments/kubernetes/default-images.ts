/**
 * The public images for the agents and the relay. The harness passes its programs to these pods when it creates them,
 * so it needs no image of its own.
 */
export const defaultImages: { readonly agent: string; readonly relay: string } = {
  /** Needs bash, nsenter, flock, iptables, ip and ss. */
  agent: 'nicolaka/netshoot:v0.14',
  /** Needs Node 26 or newer. */
  relay: 'node:26-alpine',
};
