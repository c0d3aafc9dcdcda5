// The user namespace: its ids, and the capabilities that a program keeps in it.
//
// A capability applies only to files whose owner and group are mapped (see user_namespaces(7)). If root mapped only
// itself, it could no longer enter another user's home folder, where `sudo` usually finds harness and the store. So
// root maps every id that it has, and a server keeps the capability to read any file.
#include "isolation.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/securebits.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
  // The user and the group of a program that has a network.
  SERVER_ID = 1000,
  // Other ids are shifted by this offset, so that the lower ids stay unmapped, as when an ordinary user runs harness.
  ID_OFFSET = 1000000,
  ALL_USERS = 1,
  ALL_GROUPS = 2,
};

// A mask of ALL_USERS and ALL_GROUPS.
static int mapped;
static bool keeps_ids;
static uint32_t further_capabilities;
static struct {
  bool is_set;
  uid_t user;
  gid_t group;
} chosen;

void users_choose_ids(uid_t user, gid_t group) {
  chosen.is_set = true;
  chosen.user = user;
  chosen.group = group;
}

void users_keep_ids(void) { keeps_ids = true; }

void users_keep_capabilities(uint32_t mask) { further_capabilities = mask; }

// Returns the id that the caller's own user or group gets in the namespace.
static uint64_t inner_id(const char *map_name, uint64_t own) {
  if (chosen.is_set) return strcmp(map_name, "uid_map") == 0 ? chosen.user : chosen.group;
  return root_is_enabled() ? 0 : network_is_enabled() ? SERVER_ID : own;
}

static bool write_file(int folder, const char *name, const char *text, size_t length) {
  int file = openat(folder, name, O_WRONLY | O_CLOEXEC);
  if (file < 0) return false;
  bool written = write(file, text, length) >= 0;
  close(file);
  return written;
}

// Adds a line that maps the ids from `first` up to, but not including, `end`.
static void add_range(Buffer *map, uint64_t inside, uint64_t first, uint64_t end) {
  char line[64];
  if (first < end) buffer_append(map, line, snprintf(line, sizeof line, "%lu %lu %lu\n", inside, first, end - first));
}

// Writes an id map that contains `own`. If `outer`, the parent namespace's map, is not null, its other ids are added.
static bool write_map(int process, const char *name, uint64_t own, FILE *outer) {
  static Buffer map;
  const uint64_t offset = keeps_ids ? 0 : ID_OFFSET;
  map.length = 0;
  add_range(&map, inner_id(name, own), own, own + 1);
  for (uint64_t first = 0, count = 0; outer != NULL && fscanf(outer, "%lu %*u %lu", &first, &count) == 2;) {
    uint64_t end = MIN(first + count, UINT32_MAX - offset);
    add_range(&map, first + offset, first, MIN(end, own));
    first = MAX(first, own + 1);
    add_range(&map, first + offset, first, end);
  }
  return write_file(process, name, (const char *)map.bytes, map.length);
}

// The kernel lets an unprivileged process write gid_map only after setgroups has been denied.
static bool deny_setgroups(int process) { return write_file(process, "setgroups", "deny", strlen("deny")); }

static bool create_namespace(int process) {
  return unshare(CLONE_NEWUSER | CLONE_NEWNS) == 0 && (keeps_ids || deny_setgroups(process));
}

// Only a process in the parent namespace may map more than one id, so a child writes the maps. Without CAP_SETUID and
// CAP_SETGID it cannot, and the caller then maps only root.
static bool unshare_as_root(int process) {
  int ends[2];
  if (pipe(ends) != 0) return false;
  pid_t pid = fork();
  if (pid == 0) {
    close(ends[1]);
    if (read(ends[0], &(char){0}, 1) != 0) _exit(0);
    _exit((write_map(process, "uid_map", geteuid(), fopen("/proc/self/uid_map", "r")) ? ALL_USERS : 0) |
          (write_map(process, "gid_map", getegid(), fopen("/proc/self/gid_map", "r")) ? ALL_GROUPS : 0));
  }
  bool entered = pid > 0 && create_namespace(process);
  close(ends[0]);
  close(ends[1]);
  int status = 0;
  while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR) continue;
  mapped = WEXITSTATUS(status);
  return entered;
}

bool users_enter_namespace(void) {
  uid_t user = geteuid();
  gid_t group = getegid();
  int process = open("/proc/self", O_PATH | O_CLOEXEC);
  bool entered = (user == 0 ? unshare_as_root(process) : create_namespace(process)) &&
                 (mapped & ALL_USERS || write_map(process, "uid_map", user, NULL)) &&
                 (mapped & ALL_GROUPS || (deny_setgroups(process) && write_map(process, "gid_map", group, NULL)));
  if (process >= 0) close(process);
  return entered;
}

bool users_are_all_mapped(void) { return mapped == (ALL_USERS | ALL_GROUPS); }

bool users_drop_capabilities(void) {
  if (geteuid() == 0) return true;
  // CAP_DAC_OVERRIDE would also let a server change other users' files, such as the data of an installed service.
  uint32_t kept = further_capabilities | (users_are_all_mapped() ? CAP_TO_MASK(CAP_DAC_READ_SEARCH) : 0);
  if (kept != 0) {
    // Without this bit, access(2) ignores the capability.
    if (prctl(PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP) != 0) return false;
    // Remount everything nosuid, which disables file capabilities. Executing a file that has them would clear the
    // ambient set. The call fails before Linux 5.12, which matters only to such programs.
    mounts_restrict_all(MS_NOSUID);
  }
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {{kept, kept, kept}};
  if (syscall(SYS_capset, &header, sets) != 0) return false;
  for (int number = 0; kept != 0; number++, kept >>= 1)
    if (kept & 1 && prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, number, 0, 0) != 0) return false;
  return true;
}
