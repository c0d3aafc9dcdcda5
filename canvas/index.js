/**
 * A stand-in for the `canvas` package, which chartjs-node-canvas requires but which downloads its binary from outside
 * the npm registry. @napi-rs/canvas has the same API and installs entirely from npm.
 */
const canvas = require('@napi-rs/canvas');

/** PNG filters are designed for photographs. Without them, a plot is smaller and encodes in less than half the time. */
const options = { filters: canvas.PngFilter.None };

module.exports = {
  ...canvas,
  /**
   * @param {number} width
   * @param {number} height
   */
  createCanvas(width, height) {
    const instance = canvas.createCanvas(width, height);
    instance.toBuffer = () => instance.encodeSync('png', options);
    return instance;
  },
};
