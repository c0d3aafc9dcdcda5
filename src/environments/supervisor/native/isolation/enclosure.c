// Runs a command in namespaces of its own, without tracing it. The command and its children share a network that leads
// nowhere, see only their own processes, and write only to memory. Like the simulation, this is not a security sandbox.
#include "isolation.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define TEMPORARY_FOLDER PRIVATE_FOLDER "tmp"

void enclosure_write(const char *path, const char *text) {
  int file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, DEFFILEMODE);
  if (file < 0 || write(file, text, strlen(text)) < 0) fail("write");
  close(file);
}

// Mounts the simulation's versions of /etc/passwd, /etc/hosts and similar files, so that a server sees the same user
// and host names as it does there. A file that the machine lacks stays missing.
static void replace_identity_files(void) {
  static const char *const targets[] = {"/etc/passwd", "/etc/group", "/etc/hosts", "/etc/nsswitch.conf",
                                        "/etc/resolv.conf"};
  for (size_t i = 0; i < COUNT(targets); i++) {
    char source[64];
    snprintf(source, sizeof source, PRIVATE_FOLDER ".%s", basename(targets[i]));
    const bool is_resolver = strcmp(targets[i], "/etc/resolv.conf") == 0;
    enclosure_write(source, is_resolver ? RESOLVER_SETTINGS : network_fixed_file(targets[i]));
    if (mount(source, targets[i], NULL, MS_BIND, NULL) != 0 && errno != ENOENT) fail("mount");
  }
}

static void mount_files(void) {
  char directory[PATH_MAX];
  if (getcwd(directory, sizeof directory) == NULL) fail("getcwd");
  if (mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0 || !mounts_restrict_all(MS_RDONLY)) fail("mount_setattr");
  // All clusters share the memory of PRIVATE_FOLDER. `local/isolated/memory-watch.ts` limits each of them.
  if (mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) != 0 ||
      mount("tmpfs", "/run", "tmpfs", 0, "size=64m") != 0 ||
      mount("tmpfs", PRIVATE_FOLDER, "tmpfs", 0, "size=25%") != 0)
    fail("mount");
  temporary_mount();
  replace_identity_files();
  if (mkdir(TEMPORARY_FOLDER, ACCESSPERMS) != 0 || setenv("TMPDIR", TEMPORARY_FOLDER, 1) != 0) fail("mkdir");
  if (chdir(directory) != 0) fail("chdir");
}

// Forks, and returns only in the child. The parent reaps all its children, and exits with that child's status.
static void continue_in_child(void) {
  pid_t pid = fork();
  if (pid < 0) fail("fork");
  if (pid == 0) return;
  int status = 0;
  for (pid_t ended = 0; ended != pid;) {
    ended = wait(&status);
    if (ended < 0 && errno != EINTR) fail("wait");
  }
  _exit(WIFEXITED(status) ? WEXITSTATUS(status) : SIGNAL_EXIT_BASE + WTERMSIG(status));
}

void enclosure_run(char *const command[], bool has_containers) {
  network_enable("127.0.1.1 isolated");
  if (!users_enter_namespace() || unshare(CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWNET | CLONE_NEWPID) != 0 ||
      !network_configure())
    fail("unshare");
  continue_in_child();
  // This is the first process of the namespace. When it ends, the kernel kills all the others.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  mount_files();
  // If a server exhausts the memory, the kernel should kill these processes first.
  enclosure_write("/proc/self/oom_score_adj", "1000");
  continue_in_child();
  monitor_start();
  if (has_containers) users_keep_capabilities(CAP_TO_MASK(CAP_NET_ADMIN) | CAP_TO_MASK(CAP_SYS_ADMIN));
  if (!users_drop_capabilities()) fail("capset");
  execvp(command[0], command);
  fail("exec");
}
