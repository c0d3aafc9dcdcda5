import { describe, expect, it } from 'vitest';
import { readStack } from './call-stack.ts';

/** Reads frames of the form `FILE FUNCTION`. A frame's offset is the length of its function's name. */
function read(...frames: readonly string[]): ReturnType<typeof readStack> {
  const fields = frames.map((frame) => frame.split(' '));
  return readStack(fields.map(([file, name = '']) => `${file}\t${name.length}\t${file}\t${name}\n`).join(''));
}

describe('a call stack', () => {
  it.each([
    ['flushAppendOnlyFile.part.0', 'flushAppendOnlyFile'],
    ['github.com/seaweedfs/weed/storage.(*Volume).makeupDiff.func1', 'Volume.makeupDiff'],
    ['go.etcd.io/etcd/pkg/fileutil.Fsync', 'fileutil.Fsync'],
    ['main.(*Log[go.shape.int]).Append', 'Log.Append'],
    ['_ZN7rocksdb18WritableFileWriter5FlushERKNS_9IOOptionsE', 'rocksdb::WritableFileWriter::Flush'],
    ['_ZN2db12_GLOBAL__N_1L4saveEv', 'db::save'],
    ['_ZL4save3Log', 'save'],
    ['_ZN47_$LT$db..wal..Log$u20$as$u20$db..wal..Store$GT$3put17h0123456789abcdefE', 'db::wal::Log::put'],
    ['_RNvMNtCs4fqI2P2rA04_2db3walNtB2_3Log6append', 'db::wal::Log::append'],
  ])('shortens %s', (symbol, name) => {
    expect(read(`db ${symbol}`).functions).toEqual([name]);
  });

  it('names no function of libc or of a standard library', () => {
    const library = ['db internal/poll.(*FD).Write', 'db _ZNSo5flushEv', 'db _ZN3std2fs5write17h0123456789abcdefE'];
    expect(read('libc.so.6 write', ...library, 'db ', 'db save').functions).toEqual(['save']);
  });

  it('ends at an interpreter', () => {
    const inner = ['libc.so.6 write', 'libsqlite3.so.0 sqlite3_step'];
    expect(read(...inner, 'python3 call', 'python3 _PyEval_EvalFrameDefault')).toEqual(read(...inner));
  });

  const extension = ['libc.so.6 write', '_db.cpython-313.so flush', '_db.cpython-313.so commit'];

  it.each([
    ['a Python extension', extension, ['python3.13 call', 'python3.13 _PyEval_EvalFrameDefault']],
    ['a Python extension whose stack is cut off', extension, ['libpython3.13.so.1.0 call']],
    ['a Node addon', ['libc.so.6 write', 'db.node flush', 'db.node commit'], ['node call', 'node _ZN2v84CallEv']],
  ])('keeps the frames of %s', (_, inner, interpreter) => {
    expect(read(...inner, ...interpreter)).toEqual({ ...read(...inner), functions: ['flush', 'commit'] });
  });

  it("ends at Python's own module for SQLite", () => {
    const inner = ['libc.so.6 write', 'libsqlite3.so.0 sqlite3_step'];
    expect(read(...inner, '_sqlite3.cpython-313.so execute')).toEqual(read(...inner));
  });

  it('tells a changed code path from a changed binary', () => {
    const first = read('db save');
    const path = read('db compact');
    const binary = read('db2 save');
    const same = [path, binary].map(({ stack, code }) => [stack === first.stack, code === first.code]);
    expect(same).toEqual([
      [false, true],
      [true, false],
    ]);
  });
});
