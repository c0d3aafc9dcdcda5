// What the supervisor knows about the program's descriptors.
//
// A descriptor is looked up on first use. If it can block, the supervisor keeps a copy with which it polls. The copy is
// closed together with the original, so that the other end of a pipe notices.
#include "supervisor.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#ifndef SYS_pidfd_getfd
#define SYS_pidfd_getfd 438
#endif

#define UNKNOWN ((Descriptor){DESCRIPTOR_UNKNOWN, -1, -1})

// Returns -1 if the descriptor is not open.
static int copy_descriptor(Thread *thread, int number) {
  Process *process = thread->process;
  if (process->pidfd < 0) process->pidfd = (int)syscall(SYS_pidfd_open, process->pid, 0);
  if (process->pidfd < 0) fail("pidfd_open");
  int copy = (int)syscall(SYS_pidfd_getfd, process->pidfd, number, 0);
  if (copy < 0 && errno != EBADF) fail("pidfd_getfd");
  return copy;
}

static Descriptor classify(int copy) {
  struct stat status;
  if (fstat(copy, &status) != 0) fail("fstat");
  int stream = streams_find_output(status.st_dev, status.st_ino);
  if (stream >= 0) return (Descriptor){DESCRIPTOR_OUTPUT, copy, stream};
  if (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode)) return (Descriptor){DESCRIPTOR_PIPE, copy, -1};
  if ((status.st_mode & S_IFMT) == 0) return (Descriptor){DESCRIPTOR_EVENT, copy, -1};
  close(copy);
  bool is_random = S_ISCHR(status.st_mode) && (status.st_rdev == makedev(1, 8) || status.st_rdev == makedev(1, 9));
  return (Descriptor){is_random ? DESCRIPTOR_RANDOM : DESCRIPTOR_FILE, -1, -1};
}

Descriptor descriptor_cached(const Process *process, int number) {
  return number >= 0 && (size_t)number < process->descriptor_count ? process->descriptors[number] : UNKNOWN;
}

Descriptor descriptor_find(Thread *thread, int number) {
  Process *process = thread->process;
  Descriptor known = descriptor_cached(process, number);
  if (known.kind != DESCRIPTOR_UNKNOWN || number < 0) return known;
  int copy = copy_descriptor(thread, number);
  if (copy < 0) return UNKNOWN;
  if ((size_t)number >= process->descriptor_count) {
    process->descriptors = resize(process->descriptors, (number + 1) * sizeof(Descriptor));
    while (process->descriptor_count <= (size_t)number) process->descriptors[process->descriptor_count++] = UNKNOWN;
  }
  process->descriptors[number] = classify(copy);
  return process->descriptors[number];
}

static void forget(Process *process, int number) {
  Descriptor descriptor = descriptor_cached(process, number);
  timers_close_descriptor(process, number);
  if (descriptor.copy >= 0) close(descriptor.copy);
  if (descriptor.kind != DESCRIPTOR_UNKNOWN) process->descriptors[number] = UNKNOWN;
}

void descriptors_forget_all(Process *process) {
  for (size_t number = 0; number < process->descriptor_count; number++) forget(process, (int)number);
  free(process->descriptors);
  process->descriptors = NULL;
  process->descriptor_count = 0;
  if (process->pidfd >= 0) close(process->pidfd);
  process->pidfd = -1;
}

void on_close(Thread *thread) { forget(thread->process, (int)argument(thread, 0)); }

void on_dup2(Thread *thread) {
  if ((int)argument(thread, 0) != (int)argument(thread, 1)) forget(thread->process, (int)argument(thread, 1));
}

void on_close_range(Thread *thread) {
  enum { ONLY_SET_CLOEXEC = 4 };
  if (argument(thread, 2) & ONLY_SET_CLOEXEC) return;
  size_t last = (unsigned)argument(thread, 1);
  for (size_t number = (unsigned)argument(thread, 0); number <= last && number < thread->process->descriptor_count;
       number++)
    forget(thread->process, (int)number);
}
