// The calls that open or look up a path. They see the virtual /proc and the fixed files of the machine.
#include "process.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int path_index(const Thread *thread) {
  long number = call_number(thread);
  return number != SYS_open && number != SYS_stat && number != SYS_lstat && number != SYS_access &&
         number != SYS_readlink && number != SYS_execve && number != SYS_mkdir;
}

static int base_directory(const Thread *thread) {
  return path_index(thread) == 0 ? AT_FDCWD : (int)argument(thread, 0);
}

static bool read_path(const Thread *thread, char path[LOOKUP_BYTES]) {
  if (!memory_read_string(thread, argument(thread, path_index(thread)), path, LOOKUP_BYTES)) return false;
  proc_make_absolute(thread, base_directory(thread), path);
  return true;
}

// Completes the current call with another path, and returns its result.
static long redirect(Thread *thread, const char *path) {
  long result = call_with(thread, path_index(thread), vdso_share(thread, path, strlen(path) + 1));
  call_return(thread, result);
  return result;
}

static void hide(Thread *thread, const char *path) {
  if (strncmp(path, "/proc/", strlen("/proc/")) == 0 || strncmp(path, "/sys/", strlen("/sys/")) == 0)
    recent_add(RECENT_HIDDEN, path);
  call_return(thread, -ENOENT);
}

static void remember_if_missing(const Thread *thread, const char *path) {
  // The C library probes for many locales and variants of libraries, and names a missing library itself.
  if (!disk_is_enabled() || strstr(path, "/locale") != NULL || strstr(path, ".so") != NULL) return;
  if (path[0] != '/' && base_directory(thread) != AT_FDCWD) return;
  char relative[LOOKUP_BYTES + 32];
  snprintf(relative, sizeof relative, "/proc/%d/cwd/%s", thread->tid, path);
  if (faccessat(AT_FDCWD, path[0] == '/' ? path : relative, F_OK, AT_EACCESS) == 0)
    recent_forget_file(path);
  else if (errno == ENOENT)
    recent_add(RECENT_MISSING, path);
}

// Completes the current call by opening one of the supervisor's own descriptors.
static void open_own(Thread *thread, int file, uint64_t flags) {
  char path[64] = {0};
  snprintf(path, sizeof path, "/proc/%d/fd/%d", getpid(), file);
  // The new path is a symbolic link, although the program's path is not.
  const uint64_t arguments[6] = {AT_FDCWD, vdso_share(thread, path, sizeof path), flags & ~O_NOFOLLOW};
  call_return(thread, call_inject(thread, SYS_openat, arguments));
}

static uint64_t open_flags(const Thread *thread) { return argument(thread, path_index(thread) + 1); }

// Every process appends, so that none overwrites the lines of another. The pending lines are sent to harness first,
// because many SDKs truncate the file right after they have opened it.
static void open_assertions(Thread *thread) {
  assertions_drain();
  open_own(thread, assertions_file(), (open_flags(thread) | O_APPEND) & ~(O_CREAT | O_EXCL));
}

static void open_generated(Thread *thread, const ProcFile *source, const ProcTask *task) {
  int file = memfd_create("fixed", MFD_CLOEXEC);
  if (file < 0) fail("memfd_create");
  if (source->print != NULL)
    source->print(file, task);
  else
    dprintf(file, "%s", source->content);
  futimens(file, (struct timespec[2]){{WALL_START / SECOND, 0}, {WALL_START / SECOND, 0}});
  open_own(thread, file, open_flags(thread));
  close(file);
}

static void open_other(Thread *thread, const char *path) {
  const char *content = machine_fixed_file(path);
  if (content != NULL)
    open_generated(thread, &(ProcFile){.content = content}, NULL);
  else if (assertions_are_enabled() && strcmp(path, ASSERTIONS_PATH) == 0)
    open_assertions(thread);
  else if (machine_hides(path))
    hide(thread, path);
  else if (open_flags(thread) & O_CREAT)
    recent_forget_file(path);
  else
    remember_if_missing(thread, path);
}

// Handles open and openat.
void on_open(Thread *thread) {
  char path[LOOKUP_BYTES];
  if (!read_path(thread, path)) return;
  ProcEntry entry;
  ProcKind kind = proc_resolve(thread, path, &entry);
  if (kind == PROC_OTHER) {
    open_other(thread, path);
  } else if (kind == PROC_GENERATED) {
    open_generated(thread, entry.file, &entry.task);
  } else if (kind == PROC_REAL) {
    redirect(thread, entry.real_path);
  } else if (kind == PROC_MISSING || !network_is_enabled()) {
    hide(thread, path);
  } else {
    proc_prepare_listing(kind, &entry);
    redirect(thread, entry.real_path);
  }
}

void on_mkdir(Thread *thread) {
  char path[LOOKUP_BYTES];
  ProcEntry entry;
  if (read_path(thread, path) && machine_hides(path) && proc_resolve(thread, path, &entry) != PROC_REAL)
    call_return(thread, -EACCES);
}

void on_execve(Thread *thread) {
  char path[LOOKUP_BYTES];
  if (read_path(thread, path)) remember_if_missing(thread, path);
}

// Replaces the inode number, the link count and the times in the result of a stat call. Does nothing after other calls.
static void fix_status(const Thread *thread, ino_t inode) {
  long number = call_number(thread);
  if (number == SYS_statx) {
    struct statx status;
    if (!memory_read(thread, argument(thread, 4), &status, sizeof status)) return;
    status.stx_atime = status.stx_mtime = status.stx_ctime = (struct statx_timestamp){.tv_sec = WALL_START / SECOND};
    status.stx_ino = inode;
    status.stx_nlink = 1;
    status.stx_mnt_id = 1;
    memory_write(thread, argument(thread, 4), &status, sizeof status);
  } else if (number == SYS_stat || number == SYS_lstat || number == SYS_newfstatat) {
    struct stat status;
    Address address = argument(thread, path_index(thread) + 1);
    if (!memory_read(thread, address, &status, sizeof status)) return;
    status.st_atim = status.st_mtim = status.st_ctim = (struct timespec){WALL_START / SECOND, 0};
    status.st_ino = inode;
    status.st_nlink = 1;
    memory_write(thread, address, &status, sizeof status);
  }
}

// Handles stat, access and their variants.
void on_lookup(Thread *thread) {
  char path[LOOKUP_BYTES];
  ProcEntry entry;
  ProcKind kind = read_path(thread, path) ? proc_resolve(thread, path, &entry) : PROC_OTHER;
  if (kind == PROC_MISSING)
    hide(thread, path);
  else if (kind != PROC_OTHER && redirect(thread, entry.real_path) == 0 && kind != PROC_REAL)
    fix_status(thread,
               (ino_t)entry.task.id << 16 | kind << 8 | (kind == PROC_GENERATED ? entry.file - proc_files() : 0));
}

// Numbers the inodes in link targets such as "socket:[123]" in the order in which the program sees them.
static void renumber_inode(char target[PATH_MAX]) {
  static Buffer seen;
  char *start = target[0] == '/' ? NULL : strchr(target, '[');
  ino_t inode = start == NULL ? 0 : strtoul(start + 1, NULL, 10);
  if (inode == 0) return;
  size_t index = 0;
  while (index < seen.length / sizeof inode && ((ino_t *)seen.bytes)[index] != inode) index++;
  if (index == seen.length / sizeof inode) buffer_append(&seen, &inode, sizeof inode);
  snprintf(start, PATH_MAX - (start - target), "[%zu]", index + 1);
}

// Handles readlink and readlinkat.
void on_readlink(Thread *thread) {
  char path[LOOKUP_BYTES];
  ProcEntry entry;
  int size = (int)argument(thread, path_index(thread) + 2);
  ProcKind kind = size > 0 && read_path(thread, path) ? proc_resolve(thread, path, &entry) : PROC_OTHER;
  if (kind == PROC_OTHER) return;
  char target[PATH_MAX] = {0};
  if (strcmp(path, "/proc/self") == 0) {
    snprintf(target, sizeof target, "%d", thread->process->id);
  } else if (strcmp(path, "/proc/thread-self") == 0) {
    snprintf(target, sizeof target, "%d/task/%d", thread->process->id, thread->id);
  } else if (kind == PROC_MISSING || readlink(entry.real_path, target, sizeof target - 1) < 0) {
    call_return(thread, kind == PROC_MISSING ? -ENOENT : -errno);
    return;
  }
  renumber_inode(target);
  size_t length = strnlen(target, size);
  call_return_bytes(thread, (long)length, argument(thread, path_index(thread) + 1), target, length);
}
