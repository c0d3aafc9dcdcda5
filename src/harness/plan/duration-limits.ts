/** The minimum and maximum of each duration flag, in seconds. */
export const durationLimits = {
  'time-limit': [0.1, 86_400],
  'nemesis-interval': [0.01, 86_400],
  'fault-bursts': [0.01, 3_600],
  'attempt-timeout': [0.01, 3_600],
  'operation-timeout': [0.01, 3_600],
} as const;
