import { testPagesOf } from './pages-of-bugs.ts';

testPagesOf('two-phase-commit');
