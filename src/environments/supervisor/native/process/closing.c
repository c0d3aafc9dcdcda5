// The system calls that close descriptors.
#include "process.h"

#include <unistd.h>

static void before_close(Thread *thread, unsigned first, unsigned last) {
  if (first <= STDERR_FILENO && last >= STDOUT_FILENO) filter_stop_at_output(thread);
  timers_close_descriptors(thread->process, first, last);
  for (size_t number = first; number <= last && number < thread->process->descriptor_count; number++)
    descriptor_forget(thread->process, (int)number);
}

void on_close(Thread *thread) { before_close(thread, argument(thread, 0), argument(thread, 0)); }

void on_dup2(Thread *thread) {
  unsigned target = argument(thread, 1);
  int source = (int)argument(thread, 0);
  if ((unsigned)source != target && descriptor_find(thread, source).kind != DESCRIPTOR_UNKNOWN)
    before_close(thread, target, target);
}

void on_close_range(Thread *thread) {
  enum { ONLY_SET_CLOEXEC = 4 };
  if (!(argument(thread, 2) & ONLY_SET_CLOEXEC)) before_close(thread, argument(thread, 0), argument(thread, 1));
}
