// Changes whole trees of mounts. These calls need Linux 5.12.
#include "isolation.h"

#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

// Older headers lack these system calls and their flags.
enum {
  OPEN_TREE = 428,
  MOVE_MOUNT = 429,
  MOUNT_SETATTR = 442,
  CLONE_TREE = 1,
  FROM_EMPTY_PATH = 4,
  RECURSIVE = 0x8000
};

// These two flags of mount(2) have the same values as the attributes of mount_setattr(2).
bool mounts_restrict_all(uint64_t flags) {
  const uint64_t attributes[4] = {flags};
  return syscall(MOUNT_SETATTR, AT_FDCWD, "/", RECURSIVE, attributes, sizeof attributes) == 0;
}

int mounts_copy(const char *folder) {
  const long copy = syscall(OPEN_TREE, AT_FDCWD, folder, CLONE_TREE | RECURSIVE | O_CLOEXEC);
  if (copy < 0) fail("open_tree");
  return (int)copy;
}

void mounts_attach(int copy, const char *folder) {
  if (syscall(MOVE_MOUNT, copy, "", AT_FDCWD, folder, FROM_EMPTY_PATH) != 0) fail("move_mount");
  close(copy);
}
