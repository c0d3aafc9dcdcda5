// Tracks the files in a server's working directory, once harness has asked for that.
//
// The real files play the part of the page cache. Each change is reported to harness, with the bytes that it destroys,
// so that harness can undo it at a power loss. Harness also decides how long writes and syncs take, and whether they
// fail. The supervisor's working directory is that of the server, or the root of its image.
#include "disk.h"

#include <fcntl.h>
#include <ftw.h>
#include <string.h>
#include <unistd.h>

enum {
  // A change that overwrites or removes more bytes than this is not saved for undoing, and so is durable at once.
  MAX_SAVED_BYTES = 16 << 20,
  // The used space is measured again whenever it may have grown by this much.
  USAGE_INTERVAL_BYTES = 32 << 20,
};

// The number of writes that may proceed without a request to harness, and the latency of each.
static long quick_writes;
static Time quick_write_time;

// The old contents that the current change destroys, as a list of extents. Each extent is an offset and a length, both
// as doubles, followed by the bytes.
static Buffer saved;
static bool is_saved_incomplete;

void disk_grant_writes(long count, Time latency) {
  quick_writes = count;
  quick_write_time = latency;
}

void disk_finish_wait(pid_t id, int error) {
  for (size_t i = 0; i < thread_count; i++) {
    if (threads[i]->id != id || threads[i]->state != WAITS_FOR_DISK) continue;
    threads[i]->disk_error = error;
    thread_wake(threads[i], WAKE_READY);
  }
}

static char *add_extent(off_t offset, off_t length) {
  const double header[] = {(double)offset, (double)length};
  buffer_append(&saved, header, sizeof header);
  return buffer_extend(&saved, length);
}

void disk_discard_saved(void) {
  saved.length = 0;
  is_saved_incomplete = false;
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

void disk_save_bytes(off_t offset, const char *bytes, off_t length) {
  memcpy(add_extent(offset, length), bytes, length);
}

void disk_save_link(const char *path) {
  char target[PATH_MAX];
  ssize_t length = readlink(path, target, sizeof target);
  if (length < 0) fail("readlink");
  disk_save_bytes(0, target, length);
}

void disk_report(ReportKind kind, Report report, const char *path) {
  if (is_saved_incomplete) saved.length = 0;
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
  uint64_t descriptor = (uint64_t)thread->process->id << 20 | (argument(thread, 0) & 0xfffff);
  disk_report(REPORT_SYNC_REQUEST, (Report){.inode = inode, .offset = (double)descriptor, .value = thread->id}, "");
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
