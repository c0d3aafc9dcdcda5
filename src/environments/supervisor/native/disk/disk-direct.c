// Emulates O_DIRECT. The real files never have that flag, because file systems differ in their support for it and in
// the alignment that it needs.
//
// A direct file is marked with F_SETSIG instead, which has no effect on its I/O. Like the flag, the mark belongs to the
// open file description, so it follows dup, fork and SCM_RIGHTS.
#include "disk.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>

enum { DIRECT_MARK = SIGURG };

// Whether the program has ever set O_DIRECT. Until it does, descriptors need not be checked for the mark.
static bool is_used;

static bool is_marked(int file) { return is_used && fcntl(file, F_GETSIG) == DIRECT_MARK; }

int direct_set_flags(int file, int flags) {
  if (fcntl(file, F_SETFL, flags & ~O_DIRECT) != 0) return -errno;
  is_used |= (flags & O_DIRECT) != 0;
  if ((flags & O_DIRECT) || is_marked(file)) fcntl(file, F_SETSIG, flags & O_DIRECT ? DIRECT_MARK : 0);
  return 0;
}

int direct_get_flags(int file) { return fcntl(file, F_GETFL) | (is_marked(file) ? O_DIRECT : 0); }

bool on_disk_fcntl(Thread *thread) {
  int command = (int)argument(thread, 1);
  int flags = command == F_SETFL ? (int)argument(thread, 2) : 0;
  if ((command != F_GETFL && command != F_SETFL) || !(is_used || (flags & O_DIRECT))) return false;
  int file = disk_descriptor(thread, 0);
  if (file < 0 || !S_ISREG(status_of(file).st_mode)) return false;
  call_return(thread, command == F_GETFL ? direct_get_flags(file) : direct_set_flags(file, flags));
  return true;
}
