/** The stylesheet of the index page: the styles shared with the page of a run, followed by its own. */
import { baseStyle } from '../html/style/base.ts';
import { frameStyle } from '../html/style/frame.ts';
import { headStyle } from '../html/style/head.ts';
import { palette } from '../html/style/palette.ts';
import { marksStyle } from '../html/style/signs.ts';
import { tablesStyle } from '../html/style/tables.ts';
import { gridStyle } from './style/grid.ts';
import { resultsStyle } from './style/results.ts';
import { runningStyle } from './style/running.ts';
import { statusStyle } from './style/standing.ts';
import { trendsStyle } from './style/trends.ts';

export const stylesheet: string = [
  palette,
  baseStyle,
  marksStyle,
  frameStyle,
  headStyle,
  tablesStyle,
  runningStyle,
  statusStyle,
  trendsStyle,
  gridStyle,
  resultsStyle,
].join('');
