// The calls that change or sync the contents of files on the disk. The supervisor executes them itself, with its copy
// of the descriptor.
#include "disk.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

// The bytes of the current write.
static Buffer data;

static int write_options(const Thread *thread) {
  return call_number(thread) == SYS_pwritev2 ? (int)argument(thread, 5) : 0;
}

static void await_sync(Thread *thread, ino_t inode) {
  mappings_collect(inode, 0, INT64_MAX);
  disk_await_sync(thread, inode);
}

// Performs a write, and returns the result of the call.
typedef long Writer(Thread *thread, int file);

// Moves the file position back after the sync of a write has failed. In that case, Linux keeps the data but does not
// advance the position. Does nothing if another thread has moved the position in the meantime.
static void restore_position(const Thread *thread, int file) {
  if (file >= 0 && lseek(file, 0, SEEK_CUR) == thread->position_after) lseek(file, thread->position_before, SEEK_SET);
}

// A write takes effect once its simulated latency has elapsed. With O_SYNC or O_DSYNC, a sync follows.
static bool handle_write(Thread *thread, int index, Writer *writer) {
  if (thread->wake != WAKE_NONE && thread->written > 0 && thread->waited_for_disk) {
    if (thread->disk_error != 0) restore_position(thread, disk_descriptor(thread, index));
    call_return(thread, thread->disk_error != 0 ? -thread->disk_error : (long)thread->written);
    return true;
  }
  int file = disk_descriptor(thread, index);
  if (thread->wake == WAKE_NONE) {
    thread->waited_for_disk = file >= 0 && is_writable(file);
    if (thread->waited_for_disk) disk_await_write(thread);
    if (file < 0 && root_is_enabled()) return outside_write_to_root(thread, (int)argument(thread, index));
    if (file < 0) outside_check(thread, (int)argument(thread, index), false);
    return descriptor_cached(thread->process, (int)argument(thread, index)).kind <= DESCRIPTOR_DISK;
  }
  if (!thread->waited_for_disk) return false;
  bool syncs = file >= 0 && contents_needs_sync(file, write_options(thread));
  if (syncs) thread->position_before = lseek(file, 0, SEEK_CUR);
  long result = file < 0 ? -EBADF : writer(thread, file);
  if (result > 0 && syncs) {
    thread->written = result;
    thread->position_after = lseek(file, 0, SEEK_CUR);
    watch_file_call(thread, file, (DiskCall){.kind = CALL_SYNC});
    await_sync(thread, status_of(file).st_ino);
  } else {
    call_return(thread, result);
  }
  return true;
}

static long write_data(Thread *thread, int file, off_t offset, int options) {
  long error = watch_write(thread, file, &data, offset, options, 0);
  return error < 0 ? error : contents_write(file, &data, offset, options);
}

static long write_memory(Thread *thread, int file) {
  bool has_offset = call_number(thread) == SYS_pwrite64 || call_number(thread) == SYS_pwritev ||
                    (call_number(thread) == SYS_pwritev2 && (off_t)argument(thread, 3) != AT_POSITION);
  off_t offset = has_offset ? (off_t)argument(thread, 3) : AT_POSITION;
  Vector vector;
  if (!vector_read(thread, &vector) || (has_offset && offset < 0)) return -EINVAL;
  if (vector.bytes == 0) return 0;
  if (write_options(thread) & ~KNOWN_OPTIONS) return -EOPNOTSUPP;
  if (vector.bytes > DISK_BYTES) disk_report_overflow();
  data.length = 0;
  if (!vector_gather(thread, &vector, 0, buffer_extend(&data, vector.bytes), vector.bytes)) return -EFAULT;
  return write_data(thread, file, offset, write_options(thread));
}

// Handles write, writev, pwrite64, pwritev and pwritev2.
bool on_disk_write(Thread *thread) { return handle_write(thread, 0, write_memory); }

// Handles preadv2. It drops RWF_NOWAIT, whose effect depends on the real page cache.
bool on_disk_read(Thread *thread) {
  if (descriptor_find(thread, (int)argument(thread, 0)).kind > DESCRIPTOR_DISK) return false;
  call_return(thread, call_with(thread, 5, argument(thread, 5) & ~RWF_NOWAIT));
  return true;
}

// One side of a copy. If `address` is not 0, it holds an offset that is used instead of the file position.
typedef struct {
  int file;
  Address address;
} Cursor;

static off_t read_cursor(const Thread *thread, Cursor cursor) {
  off_t offset = lseek(cursor.file, 0, SEEK_CUR);
  if (cursor.address != 0) memory_read(thread, cursor.address, &offset, sizeof offset);
  return offset;
}

static void move_cursor(const Thread *thread, Cursor cursor, off_t offset) {
  if (cursor.address != 0)
    memory_write(thread, cursor.address, &offset, sizeof offset);
  else
    lseek(cursor.file, offset, SEEK_SET);
}

static long copy(Thread *thread, Cursor source, Cursor target, size_t length) {
  enum { MAX_COPY_BYTES = 16 << 20 };
  if (length == 0) return 0;
  if (!S_ISREG(status_of(source.file).st_mode)) return -EINVAL;
  off_t from = read_cursor(thread, source);
  off_t to = read_cursor(thread, target);
  if (length > MAX_COPY_BYTES) length = MAX_COPY_BYTES;
  data.length = 0;
  ssize_t count = pread(source.file, buffer_extend(&data, length), length, from);
  if (count <= 0) return count < 0 ? -errno : 0;
  const struct stat one = status_of(source.file);
  const struct stat other = status_of(target.file);
  if (one.st_dev == other.st_dev && one.st_ino == other.st_ino && from < to + count && to < from + count)
    return -EINVAL;
  data.length = count;
  long result = write_data(thread, target.file, to, 0);
  if (result < 0) return result;
  move_cursor(thread, source, from + result);
  move_cursor(thread, target, to + result);
  return result;
}

static long copy_range(Thread *thread, int file) {
  // An empty copy makes the kernel check the arguments.
  long error = call_with(thread, 4, 0);
  int source = disk_descriptor(thread, 0);
  if (error < 0 || source < 0) return error < 0 ? error : -EXDEV;
  return copy(thread, (Cursor){source, argument(thread, 1)}, (Cursor){file, argument(thread, 3)}, argument(thread, 4));
}

bool on_disk_copy(Thread *thread) { return handle_write(thread, 2, copy_range); }

static long send_file(Thread *thread, int file) {
  long result = call_with(thread, 3, 0);
  if (result < 0) return result;
  int source = descriptor_copy(thread, (int)argument(thread, 1));
  result = copy(thread, (Cursor){source, argument(thread, 2)}, (Cursor){file, 0}, argument(thread, 3));
  close(source);
  return result;
}

bool on_disk_sendfile(Thread *thread) { return handle_write(thread, 0, send_file); }

// Handles truncate and ftruncate.
bool on_disk_truncate(Thread *thread) {
  Entry entry;
  int file = -1;
  if (call_number(thread) == SYS_ftruncate) {
    file = disk_descriptor(thread, 0);
    if (file < 0) return false;
    entry.status = status_of(file);
  } else if (!disk_find(thread, -1, 0, true, &entry) || !entry.exists) {
    return false;
  }
  off_t size = (off_t)argument(thread, 1);
  if (!S_ISREG(entry.status.st_mode) || size < 0) return false;
  const DiskCall call = {CALL_TRUNCATE, entry.path, .size = entry.status.st_size, .end = size};
  long error = file < 0 ? watch_call(thread, call) : watch_file_call(thread, file, call);
  if (error < 0) {
    call_return(thread, error);
    return true;
  }
  contents_prepare_resize(file < 0 ? entry.path : link_to(file).text, &entry.status, size);
  int result = file < 0 ? truncate(entry.path, size) : ftruncate(file, size);
  call_return(thread, result == 0 ? 0 : -errno);
  if (result == 0) contents_report_resize(&entry.status, size);
  return true;
}

// Emulates fallocate. The file stays sparse, because allocating real blocks would only cost time.
static long allocate(Thread *thread, int file) {
  off_t offset = (off_t)argument(thread, 2);
  off_t length = (off_t)argument(thread, 3);
  if (offset < 0 || length <= 0 || length > INT64_MAX - offset) return -EINVAL;
  int mode = (int)argument(thread, 1) & ~FALLOC_FL_KEEP_SIZE;
  bool keeps_size = argument(thread, 1) & FALLOC_FL_KEEP_SIZE;
  if (mode == FALLOC_FL_COLLAPSE_RANGE || mode == FALLOC_FL_INSERT_RANGE) report_refusal("fallocate that shifts data");
  if (mode != 0 && mode != FALLOC_FL_ZERO_RANGE && (mode != FALLOC_FL_PUNCH_HOLE || !keeps_size)) return -EOPNOTSUPP;
  long error = watch_file_call(thread, file, (DiskCall){CALL_ALLOCATE, .end = mode == 0 ? offset + length : 0});
  if (error < 0) return error;
  bool allocates = mode != FALLOC_FL_PUNCH_HOLE;
  if (allocates && contents_lacks_space(file, offset, offset + length)) return -ENOSPC;
  if (mode != 0) contents_punch_hole(file, offset, offset + length);
  struct stat before = status_of(file);
  off_t size = keeps_size || offset + length < before.st_size ? before.st_size : offset + length;
  contents_prepare_resize(link_to(file).text, &before, size);
  if (ftruncate(file, size) != 0) return -errno;
  off_t *reserved = inode_reserved(before.st_ino);
  if (allocates && offset + length > *reserved) *reserved = offset + length;
  contents_report_resize(&before, size);
  return 0;
}

bool on_disk_allocate(Thread *thread) { return handle_write(thread, 0, allocate); }

bool on_disk_close(Thread *thread) {
  Descriptor descriptor = descriptor_cached(thread->process, (int)argument(thread, 0));
  if (descriptor.kind != DESCRIPTOR_DISK || !is_writable(descriptor.copy)) return false;
  struct stat status = status_of(descriptor.copy);
  mappings_collect(status.st_ino, 0, status.st_size);
  disk_report(REPORT_CLOSE, (Report){.inode = status.st_ino}, "");
  return false;
}

// Finds the file on the disk that is mapped in the range of an msync. Returns false if there is none.
static bool find_mapped_file(const Thread *thread, ino_t *inode, char path[PATH_MAX]) {
  bool found = false;
  Address end = argument(thread, 0) + argument(thread, 1);
  for (Region region = {.end = argument(thread, 0)}; region_find_shared(thread, region.end, end, &region);) {
    Entry entry;
    if (region.path[0] != '/' || !disk_find_path(region.path, true, &entry)) continue;
    bool is_only_file = entry.exists && (!found || *inode == entry.status.st_ino);
    // Update the file's timestamps now, because the supervisor cannot see writes to a mapping. Linux also updates them
    // no later than at msync.
    if (entry.exists && region.is_writable) inode_touch_contents(entry.status.st_ino, clock_wall());
    *inode = is_only_file ? entry.status.st_ino : ALL_FILES;
    memcpy(path, entry.path, PATH_MAX);
    found = true;
  }
  return found;
}

// Finds the file that the current sync call applies to. Returns false if the call makes nothing on the disk durable.
static bool find_synced_file(Thread *thread, ino_t *inode, char path[PATH_MAX]) {
  long number = call_number(thread);
  *inode = ALL_FILES;
  if (number == SYS_sync || number == SYS_syncfs) return true;
  if (number == SYS_msync) return (argument(thread, 2) & MS_SYNC) && find_mapped_file(thread, inode, path);
  if (number == SYS_sync_file_range) return false;
  int file = disk_descriptor(thread, 0);
  if (file < 0) outside_check(thread, (int)argument(thread, 0), true);
  if (file >= 0) *inode = status_of(file).st_ino;
  if (file >= 0 && channel_takes_questions()) disk_relative_path(link_to(file).text, path);
  return file >= 0;
}

// Returns the errno with which Linux refuses the current sync call, or 0.
static long check_sync(Thread *thread) {
  long number = call_number(thread);
  if (number == SYS_sync) return 0;
  // Let the kernel check a variant of the call that writes nothing.
  if (number == SYS_sync_file_range) return -call_with(thread, 3, argument(thread, 3) & ~SYNC_FILE_RANGE_WRITE);
  if (number == SYS_msync)
    return -call_with(thread, 2, argument(thread, 2) & (argument(thread, 2) & MS_ASYNC ? ~0 : ~MS_SYNC));
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (descriptor.kind == DESCRIPTOR_UNKNOWN || (descriptor.copy >= 0 && (fcntl(descriptor.copy, F_GETFL) & O_PATH)))
    return EBADF;
  return number != SYS_syncfs && descriptor.kind > DESCRIPTOR_DISK ? EINVAL : 0;
}

// Handles fsync, fdatasync, msync, sync, syncfs and sync_file_range.
bool on_disk_sync(Thread *thread) {
  ino_t inode = ALL_FILES;
  long error = thread->wake != WAKE_NONE ? thread->disk_error : check_sync(thread);
  char path[PATH_MAX] = ".";
  if (thread->wake == WAKE_NONE && error == 0 && find_synced_file(thread, &inode, path)) {
    watch_call(thread, (DiskCall){CALL_SYNC, .path = path});
    await_sync(thread, inode);
  } else {
    call_return(thread, -error);
  }
  return true;
}
