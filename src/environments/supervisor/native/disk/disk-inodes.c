// The virtual inode numbers and timestamps of the files on the disk. Each change is reported to harness. At a power
// loss, harness rolls back the lost changes. It also passes the inodes to the next incarnation.
#include "disk.h"

#include <fcntl.h>
#include <search.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <utime.h>

// Timestamps are clamped to plus or minus this value, so that they fit in a Time.
#define MAX_SECONDS (INT64_MAX / SECOND - 1)

static uint64_t last_number = 1;

static int compare_inodes(const void *one, const void *other) {
  uint64_t a = ((const Inode *)one)->real;
  uint64_t b = ((const Inode *)other)->real;
  return (a > b) - (a < b);
}

static Inode new_inode(ino_t real, Time time) { return (Inode){real, 0, time, time, time, time, 0}; }

// Finds or creates the record of an inode. Files that harness installed are timestamped with the time at which the wall
// clock starts.
static Inode *find_inode(ino_t real) {
  static void *inodes;
  Inode **known = (Inode **)tfind(&(Inode){.real = real}, &inodes, compare_inodes);
  if (known != NULL) return *known;
  Inode *inode = resize(NULL, sizeof *inode);
  *inode = new_inode(real, WALL_START);
  if (tsearch(inode, &inodes, compare_inodes) == NULL) fail("tsearch");
  return inode;
}

static void report(const Inode *inode) {
  memcpy(channel_add_event(EVENT_DISK, REPORT_INODE, sizeof *inode), inode, sizeof *inode);
}

void inodes_receive(const Event *event) {
  if (event->number > last_number) last_number = event->number;
  for (size_t offset = 0; offset + sizeof(Inode) <= event->length; offset += sizeof(Inode)) {
    Inode inode;
    memcpy(&inode, event->bytes + offset, sizeof inode);
    *find_inode(inode.real) = inode;
  }
}

const Inode *inode_reveal(ino_t real) {
  Inode *inode = find_inode(real);
  if (inode->number != 0) return inode;
  inode->number = ++last_number;
  report(inode);
  return inode;
}

off_t *inode_reserved(ino_t real) { return &find_inode(real)->reserved; }

void inode_create(ino_t real) {
  Inode *inode = find_inode(real);
  *inode = new_inode(real, clock_read(CLOCK_REALTIME));
  report(inode);
}

void inode_touch_contents(ino_t real, Time time) {
  Inode *inode = find_inode(real);
  inode->modified = inode->changed = time;
  report(inode);
}

void inode_touch_status(ino_t real) {
  Inode *inode = find_inode(real);
  inode->changed = clock_wall();
  report(inode);
}

void inode_touch_parent(const char *path) {
  const char *name = strrchr(path, '/');
  char parent[PATH_MAX];
  struct stat status;
  if (name == NULL) return;
  snprintf(parent, sizeof parent, "%.*s", (int)(name - path), path);
  if (stat(parent, &status) == 0) inode_touch_contents(status.st_ino, clock_wall());
}

// Looks up the file whose times, permissions or owner the current call sets.
static bool find_target(const Thread *thread, Entry *entry) {
  long number = call_number(thread);
  entry->is_in_root = false;
  switch (number) {
  case SYS_fchmod:
  case SYS_fchown:
    return disk_find_descriptor(thread, entry);
  case SYS_utimensat:
  case SYS_futimesat:
    if (argument(thread, 1) == 0) return disk_find_descriptor(thread, entry);
    return disk_find_at(thread, number == SYS_utimensat ? argument(thread, 3) : 0, entry);
  case SYS_fchmodat:
  case SYS_fchownat:
    return disk_find_at(thread, number == SYS_fchownat ? argument(thread, 4) : 0, entry);
  default:
    return disk_find(thread, -1, 0, number != SYS_lchown, entry) && entry->exists;
  }
}

// Reads the access time and the modification time that the current call sets, in the form of utimensat.
static void read_times(const Thread *thread, struct timespec times[2]) {
  long number = call_number(thread);
  Address address = argument(thread, number == SYS_utime || number == SYS_utimes ? 1 : 2);
  struct utimbuf seconds;
  struct timeval microseconds[2];
  times[0] = times[1] = (struct timespec){.tv_nsec = UTIME_NOW};
  if (address == 0) return;
  if (number == SYS_utimensat) {
    memory_read(thread, address, times, 2 * sizeof *times);
  } else if (number == SYS_utime && memory_read(thread, address, &seconds, sizeof seconds)) {
    times[0] = (struct timespec){.tv_sec = seconds.actime};
    times[1] = (struct timespec){.tv_sec = seconds.modtime};
  } else if (memory_read(thread, address, microseconds, sizeof microseconds)) {
    for (int i = 0; i < 2; i++) TIMEVAL_TO_TIMESPEC(&microseconds[i], &times[i]);
  }
}

static Time resolve_time(struct timespec time, Time current) {
  if (time.tv_nsec == UTIME_OMIT) return current;
  if (time.tv_nsec == UTIME_NOW) return clock_wall();
  Time seconds = time.tv_sec < -MAX_SECONDS ? -MAX_SECONDS : time.tv_sec;
  return (seconds > MAX_SECONDS ? MAX_SECONDS : seconds) * SECOND + time.tv_nsec;
}

// Sets the modification time of a file in the image's root. A file that has been unlinked has no path, so it is reached
// through the thread's descriptor in /proc.
static void set_time_in_root(const Thread *thread, const Entry *entry, struct timespec modified) {
  root_touch_status(entry);
  if (modified.tv_nsec == UTIME_OMIT || !root_stores_time(entry)) return;
  char link[64];
  snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->tid, (int)argument(thread, 0));
  root_touch(entry->status.st_nlink == 0 ? link : entry->path, resolve_time(modified, 0));
}

// Handles utime, utimes, futimesat and utimensat. The kernel checks the arguments and the permissions.
bool on_disk_set_times(Thread *thread) {
  Entry entry;
  if (!find_target(thread, &entry) && !entry.is_in_root) return false;
  if (!call_succeeds(thread)) return true;
  struct timespec times[2];
  read_times(thread, times);
  if (times[0].tv_nsec == UTIME_OMIT && times[1].tv_nsec == UTIME_OMIT) return true;
  if (entry.is_in_root) {
    set_time_in_root(thread, &entry, times[1]);
    return true;
  }
  Inode *inode = find_inode(entry.status.st_ino);
  inode->accessed = resolve_time(times[0], inode->accessed);
  inode->modified = resolve_time(times[1], inode->modified);
  inode_touch_status(entry.status.st_ino);
  return true;
}

// Handles chmod and its variants.
bool on_disk_set_status(Thread *thread) {
  Entry entry;
  if (!find_target(thread, &entry) && !entry.is_in_root) return false;
  if (!call_succeeds(thread)) return true;
  if (entry.is_in_root)
    root_touch_status(&entry);
  else
    inode_touch_status(entry.status.st_ino);
  return true;
}

// Handles chown and its variants, except in an image, where on_chown does.
bool on_disk_set_owner(Thread *thread) { return !root_is_enabled() && on_disk_set_status(thread); }
