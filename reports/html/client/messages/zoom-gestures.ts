/** Zooms the message diagram with the wheel or two fingers, and pans it by dragging the mouse. */
import type { PageEvent } from '../dom.ts';
import type { Viewport } from './viewport.ts';

/** A movement of fewer pixels than this is a click, not a drag. */
const dragThreshold = 5;

/** Listens for gestures, and calls `click` for a click or tap that was not a drag. */
export function listenForGestures(viewport: Viewport, click: (event: PageEvent) => void): void {
  const { element } = viewport;
  // Touchpads report a pinch as a wheel event with the control key.
  element.addEventListener('wheel', (event) => {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    viewport.zoomBy(Math.exp(-Math.max(-1, Math.min(event.deltaY / 200, 1))), event.clientY);
  });

  let grip: { readonly y: number; readonly scrollTop: number } | null = null;
  let isDragged = false;
  const fingers = new Map<number, number>();
  element.addEventListener('pointerdown', (event) => {
    isDragged = false;
    if (event.pointerType === 'touch') fingers.set(event.pointerId, event.clientY);
    // Do not start a drag on the scrollbar. A press on the scrollbar has the viewport itself as its target.
    else if (event.button === 0 && event.target !== element) grip = { y: event.clientY, scrollTop: element.scrollTop };
    // Capture the pointers, because zooming replaces the touched elements, which would then receive no more events.
    if (fingers.size === 2) for (const finger of fingers.keys()) element.setPointerCapture(finger);
  });
  element.addEventListener('pointermove', (event) => {
    const before = fingers.get(event.pointerId);
    const [, other] = [...fingers].find(([finger]) => finger !== event.pointerId) ?? [];
    if (before !== undefined) fingers.set(event.pointerId, event.clientY);
    if (before !== undefined && other !== undefined) {
      const spread = (y: number): number => Math.max(40, Math.abs(y - other));
      viewport.zoomBy(spread(event.clientY) / spread(before), other);
    } else if (grip !== null && (isDragged || Math.abs(event.clientY - grip.y) >= dragThreshold)) {
      isDragged = true;
      element.setPointerCapture(event.pointerId);
      element.scrollTop = grip.scrollTop + grip.y - event.clientY;
    }
  });
  // Without this listener, the browser treats a two-finger gesture as a scroll and cancels its pointers.
  element.addEventListener('touchmove', (event) => {
    if (fingers.size === 2) event.preventDefault();
  });
  for (const type of ['pointerup', 'pointercancel', 'pointerleave']) {
    element.addEventListener(type, (event) => {
      fingers.delete(event.pointerId);
      grip = null;
    });
  }
  element.addEventListener('click', (event) => {
    if (!isDragged) click(event);
  });
}
