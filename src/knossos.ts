/** Re-exports the checkers, so that users of the harness need not install knossos-ts separately. */
export * from 'knossos-ts';
