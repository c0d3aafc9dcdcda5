/**
 * A script to run in the page. It returns `ratio: text` for every text whose contrast with its background is below 4.5
 * to 1 (WCAG 2.2, 1.4.3). The background of SVG text is blended from the shapes behind it. For other text, it is
 * blended from the ancestors up to the first opaque one.
 */
export const lowContrast: string = `(() => {
  const channels = (colour) => {
    const numbers = colour.match(/-?[\\d.]+(?:e-?\\d+)?/g).map(Number);
    const scale = colour.startsWith('color(') ? 255 : 1;
    return { rgb: numbers.slice(0, 3).map((number) => number * scale), alpha: numbers[3] ?? 1 };
  };
  const luminance = (rgb) => {
    const [r, g, b] = rgb.map((value) => value / 255).map((c) => (c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4));
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const over = (front, alpha, back) => front.map((value, index) => value * alpha + back[index] * (1 - alpha));
  const behind = (element) => {
    if (element === null) return [255, 255, 255];
    const { rgb, alpha } = channels(getComputedStyle(element).backgroundColor);
    return alpha === 1 ? rgb : over(rgb, alpha, behind(element.parentElement));
  };
  // Blends the shapes that are drawn before a text and cover its center.
  const painted = (text, paper) => {
    const { left, top, width, height } = text.getBoundingClientRect();
    const [x, y] = [left + width / 2, top + height / 2];
    let colour = paper;
    for (const shape of text.ownerSVGElement.querySelectorAll('rect, circle')) {
      const box = shape.getBoundingClientRect();
      const isBehind = box.left <= x && x <= box.right && box.top <= y && y <= box.bottom;
      if (!isBehind || !(shape.compareDocumentPosition(text) & 4) || getComputedStyle(shape).fill === 'none') continue;
      const { rgb, alpha } = channels(getComputedStyle(shape).fill);
      colour = over(rgb, alpha, colour);
    }
    return colour;
  };
  const found = [];
  for (const element of document.querySelectorAll('body *')) {
    const text = [...element.childNodes].filter((node) => node.nodeType === 3).map((node) => node.data).join('').trim();
    if (text === '' || ['SCRIPT', 'STYLE', 'OPTION'].includes(element.tagName)) continue;
    const box = element.getBoundingClientRect();
    if (box.width < 2 || box.height < 2) continue;
    const style = getComputedStyle(element);
    const inPicture = element.ownerSVGElement !== undefined && element.ownerSVGElement !== null;
    const back = inPicture ? painted(element, behind(element.ownerSVGElement.parentElement)) : behind(element);
    const { rgb, alpha } = channels(inPicture ? style.fill : style.color);
    const [light, dark] = [luminance(over(rgb, alpha, back)), luminance(back)].sort((one, other) => other - one);
    const ratio = (light + 0.05) / (dark + 0.05);
    if (ratio < 4.5) found.push(ratio.toFixed(2) + ': ' + text.slice(0, 60));
  }
  return found;
})()`;
