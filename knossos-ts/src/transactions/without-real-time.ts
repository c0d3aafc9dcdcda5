import { needsRealTime } from '../history/markers.ts';
import type { TransactionAnalysis } from './analysis.ts';
import { withLevels } from './isolation/isolation-analysis.ts';
import { usesRealTime } from './isolation/levels.ts';

/**
 * Adjusts an analysis for a history without real time. Its transactions were checked as if they all overlapped, so
 * violations stand, but the levels that depend on real time become `unknown` instead of valid.
 */
export function withoutRealTime(analysis: TransactionAnalysis): TransactionAnalysis {
  const verdicts = new Map(analysis.verdicts);
  if (verdicts.get('strict-serializable')?.valid !== false)
    verdicts.set('strict-serializable', { valid: 'unknown', reason: 'ambiguous', detail: needsRealTime });
  if (analysis.isolation === undefined) return { ...analysis, verdicts, realTime: false };
  const levels = new Map(analysis.isolation.levels);
  for (const [level, valid] of levels) if (valid === true && usesRealTime(level)) levels.set(level, 'unknown');
  return { ...analysis, verdicts, realTime: false, isolation: withLevels(levels, analysis.isolation.anomalies) };
}
