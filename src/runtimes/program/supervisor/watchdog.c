// Looks after a thread that does not stop by itself. A periodic signal interrupts the supervisor while it waits for the
// thread. The limit on computing does not use wall time, because the machine may be busy.
#include "supervisor.h"

#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// The ticks are fast while the program fills its output pipes, and then slow down again.
#define MIN_TICK (100 * MICROSECOND)
#define MAX_TICK (50 * MILLISECOND)
#define MAX_BLOCKED_TIME (2 * SECOND)
// The CPU time that a pipe full of output adds to the limit, so that an endless writer reaches the output limit first.
#define OUTPUT_ALLOWANCE (100 * MILLISECOND)

static Time cpu_limit;
static Time tick;
// The CPU time of the process at which the running thread exceeds the limit. NEVER until the first tick.
static Time cpu_deadline = NEVER;
static Time blocked_time;

static void on_tick(int signal) { (void)signal; }

static void set_tick(Time period) {
  if (period == tick) return;
  tick = period;
  struct timeval interval = {0, period / MICROSECOND};
  setitimer(ITIMER_REAL, &(struct itimerval){interval, interval}, NULL);
}

void watchdog_slow_down(void) { set_tick(2 * tick < MAX_TICK ? 2 * tick : MAX_TICK); }

void watchdog_start(Time limit) {
  cpu_limit = limit;
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_tick}, NULL);
  set_tick(MAX_TICK);
}

void watchdog_reset(void) {
  cpu_deadline = NEVER;
  blocked_time = 0;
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

static const char *read_name(const Thread *thread) {
  static char name[32];
  read_proc_file(thread->tid, "comm", name, sizeof name);
  name[strcspn(name, "\n")] = '\0';
  return name;
}

// Writes to standard output and standard error do not stop a thread, so it blocks in the kernel if their pipe is full.
static void handle_blocked(const Thread *thread) {
  char call[64];
  read_proc_file(thread->tid, "syscall", call, sizeof call);
  char *rest = NULL;
  long number = strtol(call, &rest, 10);
  int descriptor = (int)strtol(rest, NULL, 16);
  bool writes_output = (number == SYS_write || number == SYS_writev) && !thread->process->stops_at_output &&
                       (descriptor == STDOUT_FILENO || descriptor == STDERR_FILENO);
  if (writes_output && streams_drain(descriptor)) {
    cpu_deadline += OUTPUT_ALLOWANCE;
    blocked_time = 0;
    set_tick(MIN_TICK);
    return;
  }
  blocked_time += tick;
  if (blocked_time >= MAX_BLOCKED_TIME)
    unsupported("its thread \"%s\" blocks in system call %ld, which the supervisor does not emulate", read_name(thread),
                number);
}

void watchdog_check(const Thread *thread) {
  if (channel_is_closed()) unsupported("harness has exited");
  Time cpu_time = read_cpu_time(thread->process);
  if (cpu_deadline == NEVER) cpu_deadline = cpu_time + cpu_limit;
  if (cpu_time > cpu_deadline)
    unsupported("its thread \"%s\" used %.3g s of CPU time without waiting or reading a clock", read_name(thread),
                (double)cpu_limit / SECOND);
  watchdog_slow_down();
  if (is_blocked(thread))
    handle_blocked(thread);
  else
    blocked_time = 0;
}
