// Confines a command to one run, without tracing it. The command and its children share a network that leads nowhere,
// and can change only the given folders. Unlike in an enclosure, they keep their users and write to the real disk, and
// root keeps the privileges that faults need. This guards against mistakes, and is not a security sandbox.
#include "isolation.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool is_privileged(void) {
  const uint32_t needed = CAP_TO_MASK(CAP_SYS_ADMIN) | CAP_TO_MASK(CAP_NET_ADMIN);
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];
  return geteuid() == 0 && syscall(SYS_capget, &header, sets) == 0 && (sets[0].effective & needed) == needed;
}

static bool enter_namespaces(void) {
  users_keep_ids();
  return (is_privileged() || users_enter_namespace()) && unshare(CLONE_NEWNS | CLONE_NEWIPC | CLONE_NEWNET) == 0 &&
         mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0;
}

static void replace_file(const char *source, const char *target) {
  if (mount(source, target, NULL, MS_BIND, NULL) != 0 && errno != ENOENT) fail("mount");
}

// Makes all files read-only, apart from those in `folders`, in a private /tmp and /dev/shm, and in the kernel's file
// systems, through which harness injects faults. The working directory must be the private folder (see confinement_run
// in isolation.h).
static void mount_files(char *const folders[], size_t count) {
  int *copies = resize(NULL, count * sizeof *copies);
  for (size_t i = 0; i < count; i++) copies[i] = mounts_copy(folders[i]);
  const int proc = mounts_copy("/proc");
  const int sys = mounts_copy("/sys");
  enclosure_write("resolv.conf", RESOLVER_SETTINGS);
  replace_file("resolv.conf", "/etc/resolv.conf");
  replace_file("hosts", "/etc/hosts");
  const int temporary = temporary_overlay("changes", "work") ? mounts_copy("/tmp") : -1;
  if (!mounts_restrict_all(MS_RDONLY)) fail("mount_setattr");
  mounts_attach(proc, "/proc");
  mounts_attach(sys, "/sys");
  if (temporary >= 0) mounts_attach(temporary, "/tmp");
  if (mount("tmpfs", PRIVATE_FOLDER, "tmpfs", 0, NULL) != 0) fail("mount");
  for (size_t i = 0; i < count; i++) {
    root_create_path(folders[i], true);
    mounts_attach(copies[i], folders[i]);
  }
  free(copies);
}

void confinement_run(char *const arguments[]) {
  char *const *folders = arguments + 1;
  size_t count = 0;
  while (strcmp(folders[count], "--") != 0) count++;
  char directory[PATH_MAX];
  if (getcwd(directory, sizeof directory) == NULL || chdir(arguments[0]) != 0) fail("chdir");
  directory_require_namespaces(enter_namespaces);
  mount_files(folders, count);
  if (chdir(directory) != 0) fail("chdir");
  monitor_start();
  execvp(folders[count + 1], folders + count + 1);
  fail("exec");
}
