// Tracks the files in a server's working directory, once harness has asked for that.
//
// The real files play the part of the page cache. Each change is reported to harness, with the bytes that it destroys,
// so that harness can undo it at a power loss. Harness also decides how long writes and syncs take, and whether they
// fail. The supervisor's working directory is that of the server, or the root of its image.
#include "disk.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
  // A change that overwrites or removes more bytes than this is not saved for undoing, and so is durable at once.
  MAX_SAVED_BYTES = 16 << 20,
  // The used space is measured again whenever it may have grown by this much.
  USAGE_INTERVAL_BYTES = 32 << 20,
};

static DiskHandler *const handlers[LAST_KNOWN_CALL + 1] = {
    [SYS_write] = on_disk_write,         [SYS_writev] = on_disk_write,         [SYS_pwrite64] = on_disk_write,
    [SYS_pwritev] = on_disk_write,       [SYS_copy_file_range] = on_disk_copy, [SYS_truncate] = on_disk_truncate,
    [SYS_ftruncate] = on_disk_truncate,  [SYS_fallocate] = on_disk_allocate,   [SYS_close] = on_disk_close,
    [SYS_mmap] = on_disk_mmap,

    [SYS_fsync] = on_disk_sync,          [SYS_fdatasync] = on_disk_sync,       [SYS_msync] = on_disk_sync,
    [SYS_sync] = on_disk_sync,           [SYS_syncfs] = on_disk_sync,          [SYS_sync_file_range] = on_disk_sync,

    [SYS_open] = on_disk_open,           [SYS_openat] = on_disk_open,          [SYS_creat] = on_disk_open,
    [SYS_mkdir] = on_disk_create,        [SYS_mkdirat] = on_disk_create,       [SYS_link] = on_disk_create,
    [SYS_linkat] = on_disk_create,       [SYS_symlink] = on_disk_create,       [SYS_symlinkat] = on_disk_create,
    [SYS_unlink] = on_disk_remove,       [SYS_unlinkat] = on_disk_remove,      [SYS_rmdir] = on_disk_remove,
    [SYS_rename] = on_disk_rename,       [SYS_renameat] = on_disk_rename,      [SYS_renameat2] = on_disk_rename,

    [SYS_stat] = on_disk_stat,           [SYS_lstat] = on_disk_stat,           [SYS_fstat] = on_disk_stat,
    [SYS_newfstatat] = on_disk_stat,     [SYS_statx] = on_disk_stat,           [SYS_statfs] = on_disk_statfs,
    [SYS_fstatfs] = on_disk_statfs,      [SYS_getdents64] = on_disk_getdents,

    [SYS_utime] = on_disk_set_times,     [SYS_utimes] = on_disk_set_times,     [SYS_futimesat] = on_disk_set_times,
    [SYS_utimensat] = on_disk_set_times, [SYS_chmod] = on_disk_set_status,     [SYS_fchmod] = on_disk_set_status,
    [SYS_fchmodat] = on_disk_set_status, [SYS_chown] = on_disk_set_owner,      [SYS_fchown] = on_disk_set_owner,
    [SYS_lchown] = on_disk_set_owner,    [SYS_fchownat] = on_disk_set_owner,
};

static bool is_tracked;
// The number of writes that may proceed without a request to harness, and the latency of each.
static long quick_writes;
static Time quick_write_time;

// The old contents that the current change destroys, as a list of extents. Each extent is an offset and a length, both
// as doubles, followed by the bytes.
static Buffer saved;
static bool is_saved_incomplete;

// Handles an event whose text is "ERRNO" or "ERRNO QUICK_WRITES QUICK_WRITE_NANOSECONDS". The event's number identifies
// the thread whose request it answers, or is 0 if it answers no request.
void disk_receive(const Event *event) {
  char text[64];
  snprintf(text, sizeof text, "%.*s", (int)event->length, event->bytes);
  char *rest = text;
  int error = (int)strtol(rest, &rest, 10);
  if (*rest != '\0') {
    quick_writes = strtol(rest, &rest, 10);
    quick_write_time = strtol(rest, &rest, 10);
  }
  is_tracked = true;
  for (size_t i = 0; i < thread_count; i++) {
    if (threads[i]->id != (pid_t)event->number || threads[i]->state != WAITS_FOR_DISK) continue;
    threads[i]->disk_error = error;
    thread_wake(threads[i], WAKE_READY);
  }
}

bool disk_tracks_call(unsigned number) { return is_tracked && handlers[number] != NULL; }

bool disk_handle(Thread *thread) {
  if (!disk_tracks_call(call_number(thread))) return false;
  // Discard any extents left over from a failed call.
  saved.length = 0;
  is_saved_incomplete = false;
  return handlers[call_number(thread)](thread);
}

// Reads the target of a link in /proc, and makes it relative to the working directory. Returns false if the target is
// not on the disk.
static bool read_relative_path(const char *link, char path[PATH_MAX]) {
  static char root[PATH_MAX];
  if (root[0] == '\0' && getcwd(root, sizeof root) == NULL) fail("getcwd");
  ssize_t length = readlink(link, path, PATH_MAX - 2);
  path[length < 0 ? 0 : length] = '\0';
  if (root_is_enabled() && !root_is_on_disk(path)) return false;
  ssize_t prefix = root_is_enabled() ? 0 : (ssize_t)strlen(root);
  if (length < prefix || memcmp(path, root, prefix) != 0 || (length > prefix && path[prefix] != '/')) return false;
  memmove(path + 1, path + prefix, length - prefix);
  path[0] = '.';
  path[1 + length - prefix] = '\0';
  return true;
}

bool disk_contains(const char *link) {
  char path[PATH_MAX];
  return is_tracked && read_relative_path(link, path);
}

// Returns 0 if the path exists on the disk, EXDEV if it exists elsewhere, and otherwise the errno of the lookup.
static int resolve(const char *path, int flags, Entry *entry) {
  int file = open(path, O_PATH | O_CLOEXEC | flags);
  if (file < 0) return errno;
  char link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  bool is_inside = read_relative_path(link, entry->path) && fstat(file, &entry->status) == 0;
  entry->is_in_root = root_contains(entry->path) && fstat(file, &entry->status) == 0 && !S_ISCHR(entry->status.st_mode);
  close(file);
  return is_inside ? 0 : EXDEV;
}

bool disk_find_path(char *path, bool follow, Entry *entry) {
  int error = resolve(path, follow ? 0 : O_NOFOLLOW, entry);
  entry->exists = error == 0;
  if (error != ENOENT) return entry->exists;
  for (size_t end = strlen(path); end > 1 && path[end - 1] == '/'; end--) path[end - 1] = '\0';
  char *name = strrchr(path, '/');
  *name++ = '\0';
  error = resolve(path, O_DIRECTORY, entry);
  entry->is_in_root = false;
  if (error != 0) return false;
  size_t length = strlen(entry->path);
  return (size_t)snprintf(entry->path + length, PATH_MAX - length, "/%s", name) < PATH_MAX - length;
}

bool disk_find(const Thread *thread, int directory, int path, bool follow, Entry *entry) {
  char name[PATH_MAX];
  char full[PATH_MAX + 64];
  if (!memory_read_string(thread, argument(thread, path), name, sizeof name) || name[0] == '\0') return false;
  root_check_pid1(name);
  // These paths would resolve differently in the supervisor than in the program.
  if (strncmp(name, "/proc/", strlen("/proc/")) == 0 || strncmp(name, "/dev/fd/", strlen("/dev/fd/")) == 0)
    return false;
  int base = directory < 0 ? AT_FDCWD : (int)argument(thread, directory);
  if (name[0] == '/')
    snprintf(full, sizeof full, "%s", name);
  else if (base == AT_FDCWD)
    snprintf(full, sizeof full, "/proc/%d/cwd/%s", thread->tid, name);
  else
    snprintf(full, sizeof full, "/proc/%d/fd/%d/%s", thread->tid, base, name);
  return disk_find_path(full, follow, entry);
}

int disk_descriptor(Thread *thread, int index) {
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, index));
  return descriptor.kind == DESCRIPTOR_DISK ? descriptor.copy : -1;
}

static char *add_extent(off_t offset, off_t length) {
  const double header[] = {(double)offset, (double)length};
  buffer_append(&saved, header, sizeof header);
  return buffer_extend(&saved, length);
}

void disk_save(const char *path, off_t start, off_t end) {
  if (start >= end) return;
  int file = open(path, O_RDONLY | O_CLOEXEC);
  is_saved_incomplete = file < 0;
  // Skip holes. Logs are often preallocated, so their holes can be large.
  while (!is_saved_incomplete && (start = lseek(file, start, SEEK_DATA)) >= 0 && start < end) {
    off_t hole = lseek(file, start, SEEK_HOLE);
    off_t length = (hole < end ? hole : end) - start;
    is_saved_incomplete = length <= 0 || saved.length + length > MAX_SAVED_BYTES ||
                          pread(file, add_extent(start, length), length, start) != length;
    start += length;
  }
  if (file >= 0) close(file);
}

void disk_save_link(const char *path) {
  char target[PATH_MAX];
  ssize_t length = readlink(path, target, sizeof target);
  if (length < 0) fail("readlink");
  memcpy(add_extent(0, length), target, length);
}

void disk_report(ReportKind kind, Report report, const char *path) {
  if (is_saved_incomplete) saved.length = 0;
  if (path[0] == '.') root_check_change(path + 1);
  report.path_length = strlen(path);
  char *bytes = channel_add_event(EVENT_DISK, kind, sizeof report + report.path_length + saved.length);
  bytes = mempcpy(mempcpy(bytes, &report, sizeof report), path, report.path_length);
  if (saved.length > 0) memcpy(bytes, saved.bytes, saved.length);
  saved.length = 0;
  // If the old contents could not be saved completely, the change cannot be undone, so report a flush that makes it
  // durable. For a replacement, report the flush only after the rename, because the two are atomic.
  if (!is_saved_incomplete || kind == REPORT_REPLACE) return;
  memset(channel_add_event(EVENT_DISK, REPORT_FLUSH, sizeof report), 0, sizeof report);
  is_saved_incomplete = false;
}

static void await(Thread *thread, Deadline deadline) {
  thread->disk_error = 0;
  thread->deadline = deadline;
  thread_wait(thread, WAITS_FOR_DISK);
}

void disk_await_write(Thread *thread) {
  if (quick_writes > 0) {
    quick_writes--;
    await(thread, deadline_after(quick_write_time));
    return;
  }
  disk_report(REPORT_WRITE_REQUEST, (Report){.value = thread->id}, "");
  await(thread, NO_DEADLINE);
}

void disk_await_sync(Thread *thread, ino_t inode) {
  disk_report(REPORT_SYNC_REQUEST, (Report){.inode = inode, .value = thread->id}, "");
  await(thread, NO_DEADLINE);
}

void disk_report_overflow(void) {
  unsupported("it filled its disk, which is limited to %d GiB and %d files", (int)(DISK_BYTES >> 30), DISK_FILES);
}

static off_t used_bytes;
static long used_files;

static int add_usage(const char *path, const struct stat *status, int type, struct FTW *position) {
  (void)path, (void)position;
  if (type == FTW_F) used_bytes += status->st_blocks * S_BLKSIZE / (off_t)status->st_nlink;
  used_files++;
  return 0;
}

void disk_count_usage(off_t bytes) {
  enum { MAX_OPEN_DIRECTORIES = 16 };
  static off_t unmeasured;
  unmeasured += bytes;
  if (unmeasured < USAGE_INTERVAL_BYTES) return;
  unmeasured = used_bytes = used_files = 0;
  if (root_is_enabled())
    nftw(root_folder(), add_usage, MAX_OPEN_DIRECTORIES, FTW_PHYS | FTW_MOUNT);
  else
    nftw(".", add_usage, MAX_OPEN_DIRECTORIES, FTW_PHYS);
  if (used_bytes > DISK_BYTES || used_files > DISK_FILES) disk_report_overflow();
}
