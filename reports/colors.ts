/** The color palette of the HTML pages and plots, with a light and a dark variant of each color. */

export type Color = keyof typeof colors;

export const colors = {
  page: ['#fbfbfa', '#0d0e10'],
  card: ['#ffffff', '#141618'],
  sunk: ['#f5f5f3', '#1b1d20'],
  line: ['#e6e5e1', '#2a2d31'],
  hair: ['#f0efec', '#1f2225'],
  ink: ['#17181a', '#ecedee'],
  'ink-2': ['#53565c', '#a6abb2'],
  'ink-3': ['#666a71', '#8b9199'],
  bad: ['#bf2a1d', '#ff8274'],
  'bad-soft': ['#fdefec', '#2b1614'],
  'bad-line': ['#f3c9c3', '#5a2a25'],
  ok: ['#18744a', '#5ecb92'],
  'ok-soft': ['#ecf6f0', '#11231a'],
  'ok-line': ['#c6e3d3', '#21452f'],
  open: ['#8a5a00', '#e2b340'],
  'open-soft': ['#fdf4de', '#282010'],
  'open-line': ['#efdcae', '#4f3f17'],
  read: ['#2d63d2', '#7fa6f8'],
  write: ['#a15500', '#e3a456'],
  cas: ['#0a7a70', '#4fc5b6'],
  partition: ['#7253cf', '#ab97f5'],
  kill: ['#59636f', '#98a3b0'],
  pause: ['#a3477f', '#e08fbe'],
  clock: ['#0c7590', '#5bbbd6'],
  focus: ['#2d63d2', '#7fa6f8'],
} as const;
