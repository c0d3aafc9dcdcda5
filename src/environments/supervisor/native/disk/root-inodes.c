// The virtual inode numbers and timestamps of the files in an image's root that are not on the simulated disk.
//
// An overlay has no stable inode numbers, so a file's number is a hash of its path. The real modification time holds
// the virtual one, in whole milliseconds. A finer time comes from the kernel's clock, and is hidden.
#include "disk.h"

#include <fcntl.h>
#include <string.h>

// The hash is shortened so that a double holds it exactly.
uint64_t root_inode_number(const char *path) { return digest_bytes(path, strlen(path)) & (((uint64_t)1 << 52) - 1); }

Inode root_inode(const Entry *entry) {
  const struct timespec real = entry->status.st_mtim;
  bool is_virtual = S_ISREG(entry->status.st_mode) && real.tv_nsec % MILLISECOND == 0;
  Time time = is_virtual ? real.tv_sec * SECOND + real.tv_nsec : WALL_START;
  return (Inode){entry->status.st_ino, root_inode_number(entry->path), time, time, time, time, 0};
}

void root_touch(const char *path) {
  Time now = clock_wall();
  const struct timespec time = {now / SECOND, now % SECOND / MILLISECOND * MILLISECOND};
  utimensat(AT_FDCWD, path, (const struct timespec[]){time, time}, 0);
}
