// Keeps the supervisor and the program on one CPU. They take turns, and waking another CPU for each turn is slow.
//
// From time to time the supervisor lets the kernel move it, so that concurrent runs spread over the CPUs.
#include "tracing.h"

#include <sched.h>

enum { STEPS_PER_PLACEMENT = 64 };

static cpu_set_t allowed;
// The CPU to which the supervisor is bound, or -1.
static int cpu = -1;

static void bind_to_cpu(pid_t tid) {
  cpu_set_t set;
  CPU_ZERO(&set);
  CPU_SET(cpu, &set);
  sched_setaffinity(tid, sizeof set, &set);
}

void placement_release(void) {
  static unsigned steps;
  if (cpu < 0 || ++steps % STEPS_PER_PLACEMENT != 0) return;
  sched_setaffinity(0, sizeof allowed, &allowed);
  cpu = -1;
}

void placement_settle(void) {
  if (cpu >= 0 || sched_getaffinity(0, sizeof allowed, &allowed) != 0) return;
  cpu = sched_getcpu();
  if (cpu >= 0) bind_to_cpu(0);
}

void placement_follow(Thread *thread) {
  if (cpu < 0 || thread->cpu == cpu) return;
  bind_to_cpu(thread->tid);
  thread->cpu = cpu;
}
