/** The complete stylesheet of the page of a run. */
import { baseStyle } from './base.ts';
import { commandFigureStyle } from './command-figure.ts';
import { frameStyle } from './frame.ts';
import { verdictStyle } from './verdict.ts';
import { drawingStyle } from './drawing.ts';
import { messagesStyle } from './messages.ts';
import { nodeLogStyle } from './node-log.ts';
import { palette } from './palette.ts';
import { marksStyle } from './marks.ts';
import { incidentsStyle } from './incidents.ts';
import { historyStyle } from './history.ts';
import { operationsStyle } from './operations.ts';
import { pictureStyle } from './picture.ts';
import { plotsStyle } from './plots.ts';
import { tablesStyle } from './tables.ts';

export const stylesheet: string = [
  palette,
  baseStyle,
  marksStyle,
  frameStyle,
  verdictStyle,
  incidentsStyle,
  drawingStyle,
  messagesStyle,
  pictureStyle,
  nodeLogStyle,
  plotsStyle,
  operationsStyle,
  historyStyle,
  tablesStyle,
  commandFigureStyle,
].join('');
