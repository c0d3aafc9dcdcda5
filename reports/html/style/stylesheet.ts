/** The complete stylesheet of the page of a run. */
import { baseStyle } from './base.ts';
import { frameStyle } from './frame.ts';
import { headStyle } from './head.ts';
import { drawingStyle } from './drawing.ts';
import { nodeLogStyle } from './node-log.ts';
import { palette } from './palette.ts';
import { marksStyle } from './signs.ts';
import { incidentsStyle } from './incidents.ts';
import { operationsStyle } from './operations.ts';
import { plotsStyle } from './plots.ts';
import { tablesStyle } from './tables.ts';

export const stylesheet: string = [
  palette,
  baseStyle,
  marksStyle,
  frameStyle,
  headStyle,
  incidentsStyle,
  drawingStyle,
  nodeLogStyle,
  plotsStyle,
  operationsStyle,
  tablesStyle,
].join('');
