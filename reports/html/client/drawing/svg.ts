import type { PageDocument, PageElement } from '../dom.ts';

export type Attributes = { readonly [name: string]: string | number };

/** Creates an SVG element. A string among the children becomes a text node, never markup. */
export function svgElement(
  document: PageDocument,
  name: string,
  attributes: Attributes,
  ...children: readonly (PageElement | string)[]
): PageElement {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [attribute, value] of Object.entries(attributes)) element.setAttribute(attribute, String(value));
  element.append(...children);
  return element;
}
