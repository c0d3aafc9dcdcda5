import { testPagesOf } from './pages-of-bugs.ts';

testPagesOf('craq');
