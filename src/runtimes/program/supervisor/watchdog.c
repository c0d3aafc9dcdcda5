// Detects a thread that will not stop by itself. A periodic signal interrupts the supervisor while it waits for the
// thread. The limits do not use wall time, because the machine may be busy.
#include "supervisor.h"

#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>

enum { TICK_MICROSECONDS = 200000, MAX_BLOCKED_TICKS = 10 };

static Time max_cpu_time;
// The process's CPU time at the first tick since the last stop, or -1.
static Time first_cpu_time = -1;
static int blocked_ticks;

static void on_tick(int signal) { (void)signal; }

void watchdog_start(Time cpu_limit) {
  max_cpu_time = cpu_limit;
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_tick}, NULL);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, TICK_MICROSECONDS}, {0, TICK_MICROSECONDS}}, NULL);
}

void watchdog_reset(void) {
  first_cpu_time = -1;
  blocked_ticks = 0;
}

static Time read_cpu_time(const Process *process) {
  clockid_t clock = 0;
  struct timespec time = {0};
  if (clock_getcpuclockid(process->pid, &clock) == 0) clock_gettime(clock, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

// Whether the thread is in an interruptible sleep. Waiting for a disk or for a CPU does not count.
static bool is_blocked(const Thread *thread) {
  char stat[256];
  read_proc_file(thread->tid, "stat", stat, sizeof stat);
  const char *name_end = strrchr(stat, ')');
  return name_end != NULL && strncmp(name_end, ") S", 3) == 0;
}

void watchdog_check(const Thread *thread) {
  if (channel_is_closed()) unsupported("harness has exited");
  Time cpu_time = read_cpu_time(thread->process);
  if (first_cpu_time < 0) first_cpu_time = cpu_time;
  blocked_ticks = is_blocked(thread) ? blocked_ticks + 1 : 0;

  char name[32];
  read_proc_file(thread->tid, "comm", name, sizeof name);
  name[strcspn(name, "\n")] = '\0';
  if (cpu_time - first_cpu_time > max_cpu_time)
    unsupported("its thread \"%s\" used %.3g s of CPU time without waiting or reading a clock", name,
                (double)max_cpu_time / SECOND);
  if (blocked_ticks >= MAX_BLOCKED_TICKS) {
    char call[32];
    read_proc_file(thread->tid, "syscall", call, sizeof call);
    unsupported("its thread \"%s\" blocks in system call %ld, which the supervisor does not emulate", name,
                strtol(call, NULL, 10));
  }
}
