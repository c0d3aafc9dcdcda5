// Runs a server in the root file system of its image, without tracing it. It must be started inside an enclosure.
//
// The user namespace maps only one user, and emulating others requires system call tracing. The server therefore runs
// as the single user that harness passes in, and that user owns every file.
#include "isolation.h"

#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <unistd.h>

// The server's environment variables carry this prefix until it starts, so that a variable such as LD_PRELOAD does not
// affect the supervisor.
#define VARIABLE_PREFIX "HARNESS_IMAGE_"

enum { DECIMAL = 10, FIXED_ARGUMENTS = 3, WORDS_PER_EVENT = 3 };

static void enter_network(const char *path) {
  int network = open(path, O_RDONLY | O_CLOEXEC);
  if (network < 0 || setns(network, CLONE_NEWNET) != 0) fail("setns");
  // As in Docker, any user may listen on any port.
  enclosure_write("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
  // Disable TIME_WAIT, because later clusters reuse this network namespace and must find its ports free.
  enclosure_write("/proc/sys/net/ipv4/tcp_max_tw_buckets", "0");
}

// Reads the container's root file system, mounts and user from the arguments, and returns the command after `--`. Each
// setting takes three arguments: the kind, number and text of the event that sets it in a simulation.
static char *const *read_events(char *const words[]) {
  for (; strcmp(words[0], "--") != 0; words += WORDS_PER_EVENT) {
    const long kind = strtol(words[0], NULL, DECIMAL);
    const long number = strtol(words[1], NULL, DECIMAL);
    char *rest = NULL;
    if (kind == EVENT_ROOT) root_enable(words[2], number != 0);
    if (kind == EVENT_MOUNT) root_add_mount(number, words[2]);
    if (kind != EVENT_USER) continue;
    const uid_t user = strtoul(words[2], &rest, DECIMAL);
    users_choose_ids(user, strtoul(rest, NULL, DECIMAL));
  }
  return words + 1;
}

static void keep_server_variables(void) {
  size_t kept = 0;
  for (char **entry = environ; *entry != NULL; entry++)
    if (strncmp(*entry, VARIABLE_PREFIX, strlen(VARIABLE_PREFIX)) == 0)
      environ[kept++] = *entry + strlen(VARIABLE_PREFIX);
  environ[kept] = NULL;
}

void container_run(char *const arguments[]) {
  const char *host_name = arguments[2];
  char *const *command = read_events(arguments + FIXED_ARGUMENTS);
  enter_network(arguments[0]);
  if (chdir(arguments[1]) != 0) fail("chdir");
  if (!users_enter_namespace() || unshare(CLONE_NEWUTS | CLONE_NEWIPC) != 0 ||
      sethostname(host_name, strlen(host_name)) != 0)
    fail("unshare");
  root_enter();
  if (chdir(root_working_directory()) != 0) fail("chdir");
  keep_server_variables();
  execvp(command[0], command);
  fail("exec");
}
