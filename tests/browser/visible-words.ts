/** A script that returns the words in the viewport, including the labels of drawings and the values of menus. */
export const visibleWords: string = String.raw`(() => {
  const isInView = ({ width, top, bottom, left, right }) =>
    width > 0 && bottom > 0 && top < innerHeight && right > 0 && left < innerWidth;
  const words = [...document.querySelectorAll('select')]
    .filter((menu) => menu.checkVisibility() && isInView(menu.getBoundingClientRect()))
    .flatMap((menu) => menu.selectedOptions[0].text.split(' '));
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (texts.nextNode()) {
    const text = texts.currentNode;
    const parent = text.parentElement;
    if (!parent.checkVisibility() || parent.matches('details:not([open]), .sr')) continue;
    // The message diagram scrolls, and clips the rows above its view.
    if (!isInView((parent.closest('[data-viewport]') ?? document.body).getBoundingClientRect())) continue;
    for (const { 0: word, index } of text.data.matchAll(/\S+/g)) {
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      if (isInView(range.getBoundingClientRect())) words.push(word);
    }
  }
  return words.filter((word) => /[\p{L}\p{N}]/u.test(word));
})()`;
