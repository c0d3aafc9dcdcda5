// The virtual inode numbers and timestamps of the files in an image's root that are not on the simulated disk.
//
// - An overlay file system has no stable inode numbers, so a file's number is a hash of its path.
// - A file's virtual modification time is stored as its real modification time, in whole milliseconds. If the real time
//   comes from the kernel's clock instead, the program sees WALL_START, the start of the virtual wall clock.
// - The status change time (ctime) cannot be set on a real file, so the virtual ctimes of recently changed files are
//   kept in memory.
#include "disk.h"

#include <fcntl.h>
#include <string.h>

// A hash table of virtual ctimes, by inode number. If two files share a slot, only the later change is remembered.
// Pre-forking servers such as Gunicorn need these times: each worker changes the status of a file as its heartbeat.
#define CHANGE_SLOTS 4096
static struct {
  uint64_t number;
  Time time;
} changes[CHANGE_SLOTS];

// The hash is shortened so that a double holds it exactly.
uint64_t root_inode_number(const char *path) { return digest_bytes(path, strlen(path)) & (((uint64_t)1 << 52) - 1); }

// In a virtual machine, the kernel's clock may tick in whole milliseconds too. Only that clock gives a time between the
// file's creation and its last change.
static bool is_real_time(const Entry *entry, Time time) {
  if (time % MILLISECOND != 0) return true;
  const struct timespec change = entry->status.st_ctim;
  struct statx status;
  return time <= change.tv_sec * SECOND + change.tv_nsec &&
         statx(AT_FDCWD, entry->path, AT_SYMLINK_NOFOLLOW, STATX_BTIME, &status) == 0 &&
         (status.stx_mask & STATX_BTIME) && time >= status.stx_btime.tv_sec * SECOND + status.stx_btime.tv_nsec;
}

bool root_stores_time(const Entry *entry) {
  return S_ISREG(entry->status.st_mode) || (S_ISDIR(entry->status.st_mode) && root_is_shared(entry->path));
}

Inode root_inode(const Entry *entry) {
  Time time = entry->status.st_mtim.tv_sec * SECOND + entry->status.st_mtim.tv_nsec;
  if (!root_stores_time(entry) || is_real_time(entry, time)) time = WALL_START;
  uint64_t number = root_inode_number(entry->path);
  Inode inode = {entry->status.st_ino, number, time, time, time, time, 0};
  size_t slot = number % CHANGE_SLOTS;
  if (changes[slot].number == number && changes[slot].time > time) inode.changed = changes[slot].time;
  return inode;
}

void root_touch(const char *path, Time time) {
  const struct timespec rounded = {time / SECOND, time % SECOND / MILLISECOND * MILLISECOND};
  utimensat(AT_FDCWD, path, (const struct timespec[]){rounded, rounded}, 0);
}

void root_touch_status(const Entry *entry) {
  uint64_t number = root_inode_number(entry->path);
  changes[number % CHANGE_SLOTS].number = number;
  changes[number % CHANGE_SLOTS].time = clock_wall();
}
