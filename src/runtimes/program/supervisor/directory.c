// Gives the working directory the same name in every run, by mounting it in a private namespace. Where namespaces are
// forbidden, the program sees the real name.
#include "supervisor.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

// An empty file system covers this folder, so that the mount point leaves no trace on the machine.
#define PRIVATE_FOLDER "/dev/shm/"
#define FIXED_DIRECTORY PRIVATE_FOLDER "node"

static bool has_namespaces;

static bool write_file(const char *path, const char *text) {
  int file = open(path, O_WRONLY | O_CLOEXEC);
  if (file < 0) return false;
  bool written = write(file, text, strlen(text)) >= 0;
  close(file);
  return written;
}

static bool map_id(const char *path, unsigned id) {
  char line[32];
  snprintf(line, sizeof line, "%u %u 1", id, id);
  return write_file(path, line);
}

static bool enter_user_namespace(void) {
  uid_t user = geteuid();
  gid_t group = getegid();
  return unshare(CLONE_NEWUSER | CLONE_NEWNS) == 0 && write_file("/proc/self/setgroups", "deny") &&
         map_id("/proc/self/uid_map", user) && map_id("/proc/self/gid_map", group);
}

// The program may open the supervisor's descriptors in /proc only if it has all capabilities of the supervisor.
static bool drop_capabilities(void) {
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {{0}};
  return syscall(SYS_capset, &header, none) == 0;
}

static bool rename_current_directory(void) {
  bool privileged = unshare(CLONE_NEWNS) == 0;
  return (privileged || enter_user_namespace()) && mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) == 0 &&
         mount("tmpfs", PRIVATE_FOLDER, "tmpfs", 0, NULL) == 0 && mkdir(FIXED_DIRECTORY, S_IRWXU) == 0 &&
         mount(".", FIXED_DIRECTORY, NULL, MS_BIND | MS_REC, NULL) == 0 && chdir(FIXED_DIRECTORY) == 0 &&
         (geteuid() == 0 || drop_capabilities());
}

// Tries it in a child, because some systems allow a user namespace but no mounts in it, and there is no way back.
void directory_probe(void) {
  pid_t pid = fork();
  if (pid == 0) _exit(chdir("/usr") == 0 && rename_current_directory() ? 0 : 1);
  int status = 0;
  has_namespaces = pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

void directory_enter(const char *directory, const char *program) {
  if (chdir(directory) != 0) fail("chdir");
  bool would_hide_program = strncmp(program, PRIVATE_FOLDER, strlen(PRIVATE_FOLDER)) == 0;
  if (has_namespaces && !would_hide_program && !rename_current_directory()) fail("mount");
}
