// Gives a server its own /tmp, so that nodes do not share files there and leave none on the machine.
//
// An overlay keeps the machine's files visible, because programs may be installed there. The server's changes are in
// memory. Between its incarnations they are in a folder next to its working directory. Where the kernel refuses the
// overlay, as it does if something is mounted below /tmp, the server uses the machine's /tmp.
#include "isolation.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define CHANGES PRIVATE_FOLDER ".tmp"
#define WORK PRIVATE_FOLDER ".work"

// A descriptor of the working directory's real parent, and the name of the subfolder there that holds the server's /tmp
// between incarnations.
static int parent = -1;
static char saved_name[NAME_MAX + 1];
static bool is_mounted;
// A descriptor of the machine's /tmp.
static int machine_folder = -1;

static void move(const char *from, const char *to) {
  pid_t pid = fork();
  if (pid == 0) _exit(fchdir(parent) == 0 ? execlp("mv", "mv", from, to, NULL) : 1);
  while (pid > 0 && waitpid(pid, NULL, 0) < 0 && errno == EINTR) continue;
}

void temporary_prepare(const char *directory) {
  parent = open("..", O_PATH | O_CLOEXEC);
  snprintf(saved_name, sizeof saved_name, "./%s.tmp", basename(directory));
}

bool temporary_overlay(const char *changes, const char *work) {
  char options[256];
  snprintf(options, sizeof options, "userxattr,lowerdir=/tmp,upperdir=%s,workdir=%s", changes, work);
  machine_folder = open("/tmp", O_PATH | O_CLOEXEC);
  mkdir(work, S_IRWXU);
  is_mounted = chmod(changes, S_ISVTX | ACCESSPERMS) == 0 && mount("overlay", "/tmp", "overlay", 0, options) == 0;
  return is_mounted;
}

void temporary_mount(void) {
  if (faccessat(parent, saved_name, F_OK, 0) == 0) move(saved_name, CHANGES);
  mkdir(CHANGES, S_IRWXU);
  temporary_overlay(CHANGES, WORK);
}

bool temporary_is_from_machine(const char *path) {
  struct stat own;
  struct stat original;
  if (!is_mounted || strncmp(path, "/tmp/", strlen("/tmp/")) != 0 || stat(path, &own) != 0 ||
      fstatat(machine_folder, path + strlen("/tmp/"), &original, 0) != 0)
    return false;
  // A file that is shown through the overlay has the times of the original, but another device.
  return own.st_dev != original.st_dev && memcmp(&own.st_ctim, &original.st_ctim, sizeof own.st_ctim) == 0;
}

bool temporary_is_private(void) { return is_mounted; }

void temporary_save(void) {
  if (is_mounted && rmdir(CHANGES) != 0) move(CHANGES, saved_name);
}
