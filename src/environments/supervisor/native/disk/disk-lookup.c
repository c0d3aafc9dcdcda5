// Finds the file on the disk that a path or a descriptor refers to.
#include "disk.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

// Returns 0 if the path exists on the disk, EXDEV if it exists elsewhere, and otherwise the errno of the lookup.
static int resolve(const char *path, int flags, Entry *entry) {
  int file = open(path, O_PATH | O_CLOEXEC | flags);
  if (file < 0) return errno;
  char link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  bool is_inside = disk_relative_path(link, entry->path) && fstat(file, &entry->status) == 0;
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
  if (error != 0 && error != EXDEV) return false;
  size_t length = strlen(entry->path);
  return (size_t)snprintf(entry->path + length, PATH_MAX - length, "/%s", name) < PATH_MAX - length && error == 0;
}

bool disk_find(const Thread *thread, int directory, int path, bool follow, Entry *entry) {
  char name[PATH_MAX];
  char full[PATH_MAX + 64];
  if (!memory_read_string(thread, argument(thread, path), name, sizeof name) || name[0] == '\0') return false;
  proc_make_absolute(thread, directory < 0 ? AT_FDCWD : (int)argument(thread, directory), name);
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

bool disk_find_descriptor(const Thread *thread, Entry *entry) {
  int number = (int)argument(thread, 0);
  Descriptor known = descriptor_cached(thread->process, number);
  bool may_be_in_root = known.kind == DESCRIPTOR_FILE && root_is_enabled();
  if (known.kind != DESCRIPTOR_UNKNOWN && !may_be_in_root)
    return known.kind == DESCRIPTOR_DISK && fstat(known.copy, &entry->status) == 0;
  char link[64];
  if (number == AT_FDCWD)
    snprintf(link, sizeof link, "/proc/%d/cwd", thread->tid);
  else
    snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->tid, number);
  if (root_is_enabled()) return disk_find_path(link, true, entry) && entry->exists;
  return disk_contains(link) && stat(link, &entry->status) == 0;
}

bool disk_find_at(const Thread *thread, uint64_t flags, Entry *entry) {
  // The kernel reports unknown flags.
  if ((int)flags & ~(AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_STATX_SYNC_TYPE)) return false;
  char first = '\0';
  if (flags & AT_EMPTY_PATH) memory_read(thread, argument(thread, 1), &first, sizeof first);
  if ((flags & AT_EMPTY_PATH) && first == '\0') return disk_find_descriptor(thread, entry);
  return disk_find(thread, 0, 1, !(flags & AT_SYMLINK_NOFOLLOW), entry) && entry->exists;
}

Link link_to(int file) {
  Link link;
  snprintf(link.text, sizeof link.text, "/proc/self/fd/%d", file);
  return link;
}

struct stat status_of(int file) {
  struct stat status;
  if (fstat(file, &status) != 0) fail("fstat");
  return status;
}

bool is_writable(int file) { return (fcntl(file, F_GETFL) & O_ACCMODE) != O_RDONLY; }

bool is_readable(int file) { return !(fcntl(file, F_GETFL) & (O_WRONLY | O_PATH)); }
