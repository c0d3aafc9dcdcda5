// The calls that change or sync the contents of files on the disk. The supervisor executes them itself, with its copy
// of the descriptor. It never syncs a real file.
#include "disk.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

// Passed as an offset to mean the current file position.
#define AT_POSITION ((off_t)-1)
// Passed as an inode to mean all files.
#define ALL_FILES ((ino_t)0)

// The bytes of the current write.
static Buffer data;

typedef struct {
  char text[32];
} Link;

static Link link_to(int file) {
  Link link;
  snprintf(link.text, sizeof link.text, "/proc/self/fd/%d", file);
  return link;
}

static struct stat status_of(int file) {
  struct stat status;
  if (fstat(file, &status) != 0) fail("fstat");
  return status;
}

static bool is_writable(int file) { return (fcntl(file, F_GETFL) & O_ACCMODE) != O_RDONLY; }

// Returns the inode number to report for a file. An unlinked file is reported as inode 0, because it does not survive a
// power loss.
static ino_t reported_inode(const struct stat *status) { return status->st_nlink == 0 ? 0 : status->st_ino; }

// FNV-1a.
static uint32_t digest(const char *bytes, size_t length) {
  uint32_t hash = 0x811c9dc5;
  for (size_t i = 0; i < length; i++) hash = (hash ^ (unsigned char)bytes[i]) * 0x01000193;
  return hash;
}

static void check_shared(int file) {
  char path[PATH_MAX] = {0};
  if (readlink(link_to(file).text, path, sizeof path - 1) > 0) root_check_change(path);
}

// Writes `data`, and returns the result of the call.
static long write_data(int file, off_t offset) {
  int flags = fcntl(file, F_GETFL);
  // Drop O_DIRECT. It bypasses the page cache but not the device's cache, so it does not guarantee durability.
  if (flags & O_DIRECT) fcntl(file, F_SETFL, flags & ~O_DIRECT);
  struct stat before = status_of(file);
  if (before.st_blocks * S_BLKSIZE > DISK_BYTES) disk_report_overflow();
  off_t start = flags & O_APPEND ? before.st_size : offset == AT_POSITION ? lseek(file, 0, SEEK_CUR) : offset;
  if (start < before.st_size) disk_save(link_to(file).text, start, start + (off_t)data.length);
  ssize_t count =
      offset == AT_POSITION ? write(file, data.bytes, data.length) : pwrite(file, data.bytes, data.length, offset);
  if (count < 0 && errno != ENOSPC && errno != EDQUOT) return -errno;
  if ((size_t)count != data.length) unsupported("the real disk that holds its files is full");
  const Report report = {reported_inode(&before), (double)before.st_size, (double)start, (double)count,
                         .value = digest(data.bytes, count)};
  if (count > 0) disk_report(REPORT_WRITE, report, "");
  if (root_is_enabled()) check_shared(file);
  inode_touch_contents(before.st_ino, clock_read(CLOCK_REALTIME));
  disk_count_usage(count);
  return count;
}

static bool starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

// Checks a write or sync of a file outside the simulated disk. Such a file outlives the run and is shared by all nodes,
// so a server that keeps its data there would read values from other runs. The root of an image is the node's own.
static void check_outside(Thread *thread, int index, bool is_sync) {
  int number = (int)argument(thread, index);
  if (descriptor_cached(thread->process, number).kind != DESCRIPTOR_FILE) return;
  char link[64];
  char path[PATH_MAX] = {0};
  struct stat status;
  snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->tid, number);
  if (stat(link, &status) != 0 || !S_ISREG(status.st_mode) || status.st_nlink == 0) return;
  if (readlink(link, path, sizeof path - 1) < 0 || starts_with(path, "/proc/")) return;
  bool is_shared = !root_is_enabled() && !starts_with(path, "/tmp/") && !starts_with(path, PRIVATE_FOLDER);
  if (is_shared) unsupported("it writes to %.300s, which is outside me.folder and would be shared by all runs", path);
  if (!root_is_enabled() && starts_with(path, "/tmp/") && !temporary_is_private()) report_refusal("a private /tmp");
  if (is_sync) disk_report(REPORT_OUTSIDE, (Report){0}, path);
}

// Lets the kernel execute a write to an image's root, and reports it unless the file has just been reported. Returns
// false if the descriptor is not a regular file.
static bool write_to_root(Thread *thread, int index) {
  int number = (int)argument(thread, index);
  if (descriptor_cached(thread->process, number).kind != DESCRIPTOR_FILE) return false;
  char link[64];
  struct stat status;
  snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->tid, number);
  if (stat(link, &status) != 0 || !S_ISREG(status.st_mode)) return false;
  if (!call_succeeds(thread)) return true;
  root_touch(link);
  static ino_t last_inode;
  static Time last_time;
  bool is_reported = status.st_ino == last_inode && clock_now() - last_time < 10 * MILLISECOND;
  Entry entry = {0};
  if (!is_reported && status.st_nlink > 0 && !disk_find_path(link, true, &entry) && entry.is_in_root) {
    disk_report(REPORT_OUTSIDE, (Report){.value = 1}, entry.path);
    last_inode = status.st_ino;
    last_time = clock_now();
  }
  disk_count_usage((off_t)(call_number(thread) == SYS_fallocate ? argument(thread, 3) : thread->registers.rax));
  return true;
}

// Performs a write, and returns the result of the call.
typedef long Writer(Thread *thread, int file);

// A write takes effect once its simulated latency has elapsed. With O_SYNC or O_DSYNC, a sync follows.
static bool handle_write(Thread *thread, int index, Writer *writer) {
  if (thread->wake != WAKE_NONE && thread->written > 0 && thread->waited_for_disk) {
    call_return(thread, thread->disk_error != 0 ? -thread->disk_error : (long)thread->written);
    return true;
  }
  int file = disk_descriptor(thread, index);
  if (thread->wake == WAKE_NONE) {
    thread->waited_for_disk = file >= 0 && is_writable(file);
    if (thread->waited_for_disk) disk_await_write(thread);
    if (file < 0 && root_is_enabled()) return write_to_root(thread, index);
    if (file < 0) check_outside(thread, index, false);
    return thread->waited_for_disk;
  }
  if (!thread->waited_for_disk) return false;
  long result = file < 0 ? -EBADF : thread->disk_error != 0 ? -thread->disk_error : writer(thread, file);
  if (result > 0 && (fcntl(file, F_GETFL) & O_DSYNC)) {
    thread->written = result;
    disk_await_sync(thread, status_of(file).st_ino);
  } else {
    call_return(thread, result);
  }
  return true;
}

static long write_memory(Thread *thread, int file) {
  bool has_offset = call_number(thread) == SYS_pwrite64 || call_number(thread) == SYS_pwritev;
  off_t offset = has_offset ? (off_t)argument(thread, 3) : AT_POSITION;
  Vector vector;
  if (!vector_read(thread, &vector) || (has_offset && offset < 0)) return -EINVAL;
  if (vector.bytes == 0) return 0;
  if (vector.bytes > DISK_BYTES) disk_report_overflow();
  data.length = 0;
  if (!vector_gather(thread, &vector, 0, buffer_extend(&data, vector.bytes), vector.bytes)) return -EFAULT;
  return write_data(file, offset);
}

// Handles write, writev, pwrite64 and pwritev.
bool on_disk_write(Thread *thread) { return handle_write(thread, 0, write_memory); }

static long copy_range(Thread *thread, int file) {
  enum { MAX_COPY_BYTES = 1 << 20 };
  int source = disk_descriptor(thread, 0);
  if (source < 0) return -EXDEV;
  const Address from_address = argument(thread, 1);
  const Address to_address = argument(thread, 3);
  off_t from = lseek(source, 0, SEEK_CUR);
  off_t to = AT_POSITION;
  if (from_address != 0 && !memory_read(thread, from_address, &from, sizeof from)) return -EFAULT;
  if (to_address != 0 && !memory_read(thread, to_address, &to, sizeof to)) return -EFAULT;
  size_t length = argument(thread, 4) < MAX_COPY_BYTES ? argument(thread, 4) : MAX_COPY_BYTES;
  data.length = 0;
  ssize_t count = pread(source, buffer_extend(&data, length), length, from);
  if (count <= 0) return count < 0 ? -errno : 0;
  data.length = count;
  long result = write_data(file, to);
  if (result < 0) return result;
  from += result;
  to += result;
  if (from_address != 0)
    memory_write(thread, from_address, &from, sizeof from);
  else
    lseek(source, from, SEEK_SET);
  if (to_address != 0) memory_write(thread, to_address, &to, sizeof to);
  return result;
}

bool on_disk_copy(Thread *thread) { return handle_write(thread, 2, copy_range); }

void disk_report_resize(const struct stat *before, off_t size) {
  const Report report = {reported_inode(before), (double)before->st_size, .offset = (double)size};
  if (size != before->st_size) disk_report(REPORT_RESIZE, report, "");
  inode_touch_contents(before->st_ino, size != before->st_size ? clock_read(CLOCK_REALTIME) : clock_wall());
}

// Handles truncate and ftruncate.
bool on_disk_truncate(Thread *thread) {
  Entry entry;
  int file = -1;
  if (call_number(thread) == SYS_ftruncate) {
    if ((file = disk_descriptor(thread, 0)) < 0) return false;
    entry.status = status_of(file);
  } else if (!disk_find(thread, -1, 0, true, &entry) || !entry.exists) {
    return false;
  }
  off_t size = (off_t)argument(thread, 1);
  if (!S_ISREG(entry.status.st_mode) || size < 0) return false;
  disk_save(file < 0 ? entry.path : link_to(file).text, size, entry.status.st_size);
  int result = file < 0 ? truncate(entry.path, size) : ftruncate(file, size);
  call_return(thread, result == 0 ? 0 : -errno);
  if (result == 0) disk_report_resize(&entry.status, size);
  return true;
}

// Emulates fallocate. The file stays sparse, because allocating real blocks would only cost time.
static long allocate(Thread *thread, int file) {
  off_t offset = (off_t)argument(thread, 2);
  off_t length = (off_t)argument(thread, 3);
  if (offset < 0 || length <= 0 || length > INT64_MAX - offset) return -EINVAL;
  if ((int)argument(thread, 1) == FALLOC_FL_KEEP_SIZE) return 0;
  if ((int)argument(thread, 1) != 0) {
    report_refusal("fallocate with a mode such as FALLOC_FL_PUNCH_HOLE");
    return -EOPNOTSUPP;
  }
  struct stat before = status_of(file);
  if (offset + length <= before.st_size) return 0;
  if (ftruncate(file, offset + length) != 0) return -errno;
  disk_report_resize(&before, offset + length);
  return 0;
}

bool on_disk_allocate(Thread *thread) { return handle_write(thread, 0, allocate); }

bool on_disk_close(Thread *thread) {
  Descriptor descriptor = descriptor_cached(thread->process, (int)argument(thread, 0));
  if (descriptor.kind == DESCRIPTOR_DISK && is_writable(descriptor.copy))
    disk_report(REPORT_CLOSE, (Report){.inode = status_of(descriptor.copy).st_ino}, "");
  return false;
}

// Handles mmap. The seccomp filter lets other mappings pass, so only shared mappings of files get here.
bool on_disk_mmap(Thread *thread) {
  int file = argument(thread, 2) & PROT_WRITE ? disk_descriptor(thread, 4) : -1;
  Entry entry;
  Link link = link_to(file);
  if (file >= 0 && disk_find_path(link.text, true, &entry) && entry.status.st_nlink > 0)
    disk_report(REPORT_MAP, (Report){.inode = entry.status.st_ino}, entry.path);
  return false;
}

// Finds the file on the disk that is mapped in the range of an msync. Returns false if there is none.
static bool find_mapped_file(const Thread *thread, ino_t *inode) {
  char line[PATH_MAX + 128];
  snprintf(line, sizeof line, "/proc/%d/maps", thread->tid);
  FILE *maps = fopen(line, "re");
  if (maps == NULL) fail("fopen");
  bool found = false;
  while (fgets(line, sizeof line, maps) != NULL) {
    char *rest = line;
    Address start = strtoull(rest, &rest, 16);
    Address end = strtoull(rest + 1, &rest, 16);
    char *path = strchr(rest, '/');
    if (end <= argument(thread, 0) || start >= argument(thread, 0) + argument(thread, 1) || path == NULL) continue;
    path[strcspn(path, "\n")] = '\0';
    Entry entry;
    if (!disk_find_path(path, true, &entry)) continue;
    bool is_only_file = entry.exists && (!found || *inode == entry.status.st_ino);
    // Update the file's timestamps now, because the supervisor cannot see writes to a mapping. Linux also updates them
    // no later than at msync.
    if (entry.exists && rest[strlen(" r")] == 'w') inode_touch_contents(entry.status.st_ino, clock_wall());
    *inode = is_only_file ? entry.status.st_ino : ALL_FILES;
    found = true;
  }
  fclose(maps);
  return found;
}

// Finds the file that the current sync call applies to. Returns false if the call makes nothing on the disk durable.
static bool find_synced_file(Thread *thread, ino_t *inode) {
  long number = call_number(thread);
  *inode = ALL_FILES;
  if (number == SYS_sync || number == SYS_syncfs) return true;
  if (number == SYS_msync) return (argument(thread, 2) & MS_SYNC) && find_mapped_file(thread, inode);
  if (number == SYS_sync_file_range) return false;
  int file = disk_descriptor(thread, 0);
  if (file >= 0)
    *inode = status_of(file).st_ino;
  else
    check_outside(thread, 0, true);
  return file >= 0;
}

// Handles fsync, fdatasync, msync, sync, syncfs and sync_file_range.
bool on_disk_sync(Thread *thread) {
  ino_t inode = ALL_FILES;
  if (thread->wake != WAKE_NONE)
    call_return(thread, -thread->disk_error);
  else if (find_synced_file(thread, &inode))
    disk_await_sync(thread, inode);
  else
    call_return(thread, 0);
  return true;
}
