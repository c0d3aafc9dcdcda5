// The supervisor runs one unmodified Linux program, with its child processes, on virtual time.
//
// A seccomp filter stops the program at each system call that could block or reveal the real world, and the supervisor
// handles the call through ptrace. Only one thread runs at a time, until it has to wait. A run therefore depends only
// on the seed and on the requests of harness. The supervisor is not a security sandbox.
//
// Each folder is a layer with one header: arch, base, isolation, tracing, process, network and disk, session. A file
// calls only its own layer and those below it, and no calls between files form a cycle. Three callbacks lead upward:
// the death of a thread, the end of the session, and a reading of the cycle counter.
//
// This file is the launcher, which forks one supervisor per request.
//
// The command prints how to reach the launcher, followed by a line if runs may not repeat here. If this machine cannot
// run it, the command prints the cause and exits with 1. The launcher stays in the background until harness closes its
// channel.
//
// With arguments, it instead runs a command untraced (see confinement.c, enclosure.c and container.c in isolation/).
#include "session/session.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { OFFER_BYTES = 64 };

// Forks a process with a new channel to harness. The return value is that of fork. In the parent, `offer` receives the
// text that harness needs to open the channel.
static pid_t fork_with_channel(Pipes *pipes, char *offer) {
  if (!pipes_open(pipes)) return -1;
  pid_t pid = fork();
  if (pid == 0) return 0;
  pipes_describe(pipes, pid, offer, OFFER_BYTES);
  pipes_close(pipes);
  return pid;
}

// Reaps the supervisors that have exited. If SIGCHLD were ignored, the kernel would reap them instead, but would not
// add their CPU time to the launcher's.
static void reap_supervisors(int unused) {
  (void)unused;
  int saved = errno;
  while (waitpid(-1, NULL, WNOHANG) > 0) continue;
  errno = saved;
}

static void serve_launches(void) {
  sigaction(SIGCHLD, &(struct sigaction){.sa_handler = reap_supervisors, .sa_flags = SA_RESTART}, NULL);
  signal(SIGPIPE, SIG_IGN);
  Time unused = 0;
  while (channel_receive(&unused, &unused)) {
    Pipes pipes;
    char offer[OFFER_BYTES];
    pid_t pid = fork_with_channel(&pipes, offer);
    if (pid == 0) {
      signal(SIGCHLD, SIG_DFL);
      if (channel_accept(&pipes)) session_run();
      return;
    }
    if (pid > 0) memcpy(channel_add_event(EVENT_DATA, 0, strlen(offer)), offer, strlen(offer));
    channel_respond(NEVER);
  }
}

// Closes every inherited descriptor except the standard streams. Otherwise, a descriptor that the user's shell left
// open would reach the simulated programs. Some programs, such as etcd, list their descriptors, so a run would depend
// on how harness was started.
static void close_inherited_descriptors(void) {
  DIR *folder = opendir("/proc/self/fd");
  if (folder == NULL) return;
  for (const struct dirent *entry = NULL; (entry = readdir(folder)) != NULL;) {
    int number = (int)strtol(entry->d_name, NULL, 10);
    if (number > STDERR_FILENO && number != dirfd(folder)) close(number);
  }
  closedir(folder);
}

int main(int count, char *arguments[]) {
  if (count > 2 && strcmp(arguments[1], "isolate") == 0) enclosure_run(arguments + 2, false);
  if (count > 2 && strcmp(arguments[1], "isolate-containers") == 0) enclosure_run(arguments + 2, true);
  if (count > 2 && strcmp(arguments[1], "confine") == 0) confinement_run(arguments + 2);
  if (count > 2 && strcmp(arguments[1], "contain") == 0) container_run(arguments + 2);
  close_inherited_descriptors();
  const char *cause = launch_check();
  if (cause != NULL) {
    puts(cause);
    return 1;
  }
  directory_probe();

  Pipes pipes;
  char offer[OFFER_BYTES];
  pid_t pid = fork_with_channel(&pipes, offer);
  if (pid < 0) return 1;
  if (pid > 0) {
    const char *limitation = launch_find_limitation();
    printf("%s\n%s", offer, limitation == NULL ? "" : limitation);
    return 0;
  }
  // Leave the terminal's process group, so that harness decides what Ctrl-C stops.
  setpgid(0, 0);
  // Close standard output, because harness waits for that. It is replaced with standard input, which is /dev/null.
  dup2(STDIN_FILENO, STDOUT_FILENO);
  if (chdir("/") == 0 && channel_accept(&pipes)) serve_launches();
  return 0;
}
