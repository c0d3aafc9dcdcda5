// The modification times in a volume that several services share. Such a volume is not on the simulated disk, because
// each supervisor has its own disk. Its times are stored as in `root-inodes.c`, so that all supervisors see them.
//
// In the rest of an image's root, only a write sets a time. That is not enough here, because services coordinate
// through empty files and directories: for example, they break a lock once it looks old.
#include "disk.h"

#include <fcntl.h>
#include <libgen.h>
#include <sys/syscall.h>

// A call that changes a file or a name. `directory` and `path` are the indexes of its arguments, as for disk_find. A
// rename has a second pair of these arguments directly after the first.
typedef struct {
  enum { CHANGES_NOTHING, OPENS, TRUNCATES, MAKES_DIRECTORY, CHANGES_NAME, RENAMES } kind;
  int directory, path;
} Change;

static const Change changes[CALL_TABLE_SIZE] = {
    [SYS_open] = {OPENS, -1, 0},
    [SYS_openat] = {OPENS, 0, 1},
    [SYS_creat] = {TRUNCATES, -1, 0},
    [SYS_truncate] = {TRUNCATES, -1, 0},
    [SYS_mkdir] = {MAKES_DIRECTORY, -1, 0},
    [SYS_mkdirat] = {MAKES_DIRECTORY, 0, 1},
    [SYS_link] = {CHANGES_NAME, -1, 1},
    [SYS_linkat] = {CHANGES_NAME, 2, 3},
    [SYS_symlink] = {CHANGES_NAME, -1, 1},
    [SYS_symlinkat] = {CHANGES_NAME, 1, 2},
    [SYS_unlink] = {CHANGES_NAME, -1, 0},
    [SYS_unlinkat] = {CHANGES_NAME, 0, 1},
    [SYS_rmdir] = {CHANGES_NAME, -1, 0},
    [SYS_rename] = {RENAMES, -1, 0},
    [SYS_renameat] = {RENAMES, 0, 1},
    [SYS_renameat2] = {RENAMES, 0, 1},
};

bool shared_handle(Thread *thread) {
  if (call_number(thread) == SYS_ftruncate) {
    Entry file = {0};
    disk_find_descriptor(thread, &file);
    return root_is_shared(file.path) && outside_write_to_root(thread, (int)argument(thread, 0));
  }
  const Change change = changes[call_number(thread)];
  const uint64_t flags = change.kind == OPENS ? argument(thread, change.path + 1) : 0;
  if (change.kind == CHANGES_NOTHING || (change.kind == OPENS && !(flags & (O_CREAT | O_TRUNC)))) return false;
  const bool is_file_call = change.kind == OPENS || change.kind == TRUNCATES;
  Entry entry = {0};
  Entry target = {0};
  disk_find(thread, change.directory, change.path, is_file_call, &entry);
  const bool exists = entry.is_in_root;
  // Opening a named pipe may block, so it is left to the usual handler.
  if (!root_is_shared(entry.path) || (is_file_call && exists && !S_ISREG(entry.status.st_mode))) return false;
  if (change.kind == OPENS && exists && !(flags & O_TRUNC)) return false;
  if (change.kind == RENAMES) disk_find(thread, change.directory < 0 ? -1 : 2, 2 * change.path + 1, false, &target);
  if (!call_succeeds(thread)) return true;
  disk_report(REPORT_OUTSIDE, (Report){.value = 1}, entry.path);
  if (is_file_call || change.kind == MAKES_DIRECTORY) root_touch(entry.path, clock_wall());
  if (!is_file_call || !exists) root_touch(dirname(entry.path), clock_wall());
  if (change.kind == RENAMES) root_touch(dirname(target.path), clock_wall());
  return true;
}
