/** Opens standard output and standard error, for `knossos-ts` and for `harness check`. */
'use strict';
const { fstatSync, statSync, writeSync } = require('node:fs');

exports.openOutputs = (onWriteError) => [openOutput(1, 'stdout', onWriteError), openOutput(2, 'stderr', onWriteError)];

function mayBeTerminal(descriptor) {
  if (process.platform === 'win32') return true;
  const stats = fstatSync(descriptor);
  return stats.isCharacterDevice() && stats.rdev !== statSync('/dev/null', { throwIfNoEntry: false })?.rdev;
}

// Writes to files and pipes directly, because Node's streams are slow to load. A terminal needs its stream for its
// width and encoding. So does a full non-blocking pipe, and all later output must then queue in that stream.
function openOutput(descriptor, name, onWriteError) {
  const openStream = () => process[name].on('error', onWriteError);
  let stream = mayBeTerminal(descriptor) ? openStream() : undefined;
  const write = (text) => {
    let rest = Buffer.from(text);
    try {
      if (stream === undefined) while (rest.length > 0) rest = rest.subarray(writeSync(descriptor, rest));
    } catch (error) {
      if (error.code === 'EAGAIN') stream = openStream();
      else onWriteError(error);
    }
    stream?.write(rest);
  };
  return {
    write,
    isTTY: stream?.isTTY,
    columns: stream?.columns,
    isFlushed: () => !stream?.writableLength && !stream?.errored,
  };
}
