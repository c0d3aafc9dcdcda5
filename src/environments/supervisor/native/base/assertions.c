// The file to which the program writes its assertions.
//
// It is in memory, so a power loss cannot erase it, and a disk sweep finds no sites in it. A pipe would not do, because
// some SDKs give up unless they can truncate their file.
#include "base.h"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

// One byte more than harness's limit for a whole run, so that harness can tell that the limit was exceeded.
enum { MAX_BYTES = (64 << 20) + 1 };

static bool is_enabled;
static int file = -1;

void assertions_enable(void) { is_enabled = true; }

bool assertions_are_enabled(void) { return is_enabled; }

int assertions_file(void) {
  if (file < 0) file = memfd_create("assertions", MFD_CLOEXEC);
  if (file < 0) fail("memfd_create");
  return file;
}

void assertions_drain(void) {
  struct stat status;
  if (file < 0 || fstat(file, &status) != 0 || status.st_size == 0) return;
  size_t length = status.st_size < MAX_BYTES ? (size_t)status.st_size : MAX_BYTES;
  if (pread(file, channel_add_event(EVENT_ASSERTIONS, 0, length), length, 0) < 0 || ftruncate(file, 0) != 0)
    fail("reading the assertions");
}
