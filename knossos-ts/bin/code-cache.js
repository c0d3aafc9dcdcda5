/**
 * Loads a CommonJS bundle with V8's code cache, because compiling the CLI takes longer than checking a small history.
 */
'use strict';
const { closeSync, openSync, readSync, renameSync, statSync, unlinkSync, writeFileSync } = require('node:fs');
const { Script } = require('node:vm');
const { delayOptimization } = require('./compiler-flags.js');

/** Replaces `performance` in the bundle, because that global loads ten modules. */
const clock = { now: () => process.uptime() * 1000 };

/**
 * Runs the bundle, which may use only named exports of Node's own modules. `saveCache` stores the bytecode of the
 * functions that have run so far, unless the cache was valid. It takes the exit code of the check, and also extends the
 * cache after the first violation, because compiling the explanation takes as long as running it.
 * @param {string} file
 * @param {string} cachePath Holds executable code, so it must not be in a shared folder.
 * @param {readonly string[]} args The arguments of the command.
 * @returns {{ exports: object, saveCache: (exitCode: number) => void }}
 */
exports.loadCached = function loadCached(file, cachePath, args) {
  // V8 rejects bytecode that was saved under other flags.
  const cacheFile = delayOptimization(args) ? `${cachePath}-large` : cachePath;
  // V8 compares only the length of the source. Unlike the modification time, the change time cannot be set by npm.
  const { ino, size, ctimeMs } = statSync(file);
  const identity = `${process.version} ${process.arch} ${process.execPath} ${ino} ${size} ${ctimeMs}\n`;
  // V8 copies bytecode that is not aligned to 8 bytes. The last byte is the exit code of the check that saved the cache.
  const key = Buffer.alloc(8 * Math.ceil(Buffer.byteLength(identity) / 8), identity);
  // Both files share one buffer, because touching new memory takes longer than reading them. Unused pages are free.
  const buffer = Buffer.allocUnsafe(4 * size + 2 ** 16);
  const script = new Script(readSource(file, buffer), {
    filename: file,
    cachedData: attempt(() => readCache(cacheFile, key, buffer)),
  });
  const loaded = {};
  script.runInThisContext()(loaded, requireLazily, file, clock);
  const saveCache = (exitCode) => {
    // Only a completed check has compiled the functions that later checks need.
    if (exitCode > 1 || (script.cachedDataRejected === false && exitCode <= buffer[key.length - 1])) return;
    key[key.length - 1] = exitCode;
    writeCache(cacheFile, key, script);
  };
  return { exports: loaded, saveCache };
};

/**
 * Loads a module when one of its exports is first read. Most checks need no streams, sockets, threads or compression.
 * @param {string} name
 */
function requireLazily(name) {
  let loaded;
  return new Proxy({}, { get: (_, member) => (loaded ??= require(name))[member] });
}

/**
 * Reads a file into the buffer, up to the end of either, and returns the filled part.
 * @param {string} path
 * @param {Buffer} buffer
 */
function readInto(path, buffer) {
  const descriptor = openSync(path, 'r');
  try {
    for (let length = 0; ;) {
      const read = readSync(descriptor, buffer, length, buffer.length - length, length);
      if (read === 0) return buffer.subarray(0, length);
      length += read;
    }
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Returns the bundle as the source of a function.
 * @param {string} path
 * @param {Buffer} buffer
 */
function readSource(path, buffer) {
  let length = buffer.write('(function (exports, require, __filename, performance) {');
  length += readInto(path, buffer.subarray(length)).length;
  length += buffer.write('\n})', length);
  return buffer.toString('utf8', 0, length);
}

/**
 * Returns the bytecode, or undefined if the file is corrupt or has another key.
 *
 * V8 crashes on corrupt bytecode, so the file holds the key and the bytecode twice. Comparing the copies takes a third
 * of the time of a checksum, which needs either `node:zlib` or a loop that is not optimized yet.
 * @param {string} path
 * @param {Buffer} key
 * @param {Buffer} buffer
 */
function readCache(path, key, buffer) {
  const bytes = readInto(path, buffer);
  if (!bytes.subarray(0, key.length - 1).equals(key.subarray(0, -1))) return undefined;
  const half = bytes.length >>> 1;
  return bytes.subarray(0, half).equals(bytes.subarray(half)) ? bytes.subarray(key.length, half) : undefined;
}

/**
 * Replaces the file atomically, because other checks may be reading it.
 * @param {string} path
 * @param {Buffer} key
 * @param {import('node:vm').Script} script
 */
function writeCache(path, key, script) {
  // Containers that share the folder may have the same process id.
  const temporary = `${path}.${Math.random().toString(36).slice(2)}`;
  try {
    // In a read-only folder, this fails before the bytecode is serialized.
    writeFileSync(temporary, '');
    const bytecode = script.createCachedData();
    writeFileSync(temporary, Buffer.concat([key, bytecode, key, bytecode]));
    renameSync(temporary, path);
  } catch {
    attempt(() => unlinkSync(temporary));
  }
}

/**
 * Ignores errors, because the program also works without a cache.
 * @template T
 * @param {() => T} work
 */
function attempt(work) {
  try {
    return work();
  } catch {
    return undefined;
  }
}
