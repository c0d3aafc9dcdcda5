// Detects a thread that never stops, and a program that never waits or keeps growing. A periodic signal interrupts the
// supervisor while it waits for a thread. The limits use CPU time instead of wall time, because the machine may be
// busy.
#include "tracing.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define MAX_BLOCKED_TIME (2 * SECOND)
// Each time the program fills an output pipe, its CPU limit grows by this much. A program that writes endlessly thus
// hits the output limit before the CPU limit.
#define OUTPUT_ALLOWANCE (100 * MILLISECOND)
// A program that makes system calls but never waits, like a starting JVM, may use this multiple of a thread's CPU
// limit.
#define BUSY_FACTOR 2
// A thread is first examined for a busy-wait loop after this much CPU time without a stop, and again whenever that time
// has doubled. One single step is allowed per STEP_ALLOWANCE of it.
#define MIN_SPIN_TIME (10 * MILLISECOND)
#define STEP_ALLOWANCE (100 * MICROSECOND)
// A node program is stopped once it has polled for this much virtual time in total. Each idle period reduces the total
// by its length divided by IDLE_DIVISOR. Servers have no such limit, because some poll by design.
#define MAX_POLLING_TIME SECOND
#define IDLE_DIVISOR 4
// A program counts as polling only after it has run for this much virtual time without a wait, because ordinary work
// also reads the clock. From then on, each clock reading takes POLLING_FACTOR times as much virtual time, so that even
// a slow loop soon reaches MAX_POLLING_TIME.
#define MIN_POLLING_TIME (60 * MILLISECOND)
#define POLLING_FACTOR 10
// The maximum virtual time that one step adds to the polling time. A longer gap between the steps of a polling program
// means that the program was paused.
#define MAX_STEP_TIME (4 * MILLISECOND)

static Time cpu_limit;
static long memory_limit_mib;
// The running thread exceeds its limit when the CPU time of its process reaches this value. NEVER until the first tick.
static Time cpu_deadline = NEVER;
static Time blocked_time;
// The CPU time that the running thread had used without a stop when it was last interrupted.
static Time examined_time;

// The CPU time that the program and the supervisor have used since the program was last idle, sampled at the ticks.
static Time busy_time;
// Numbers the periods in which the program is busy: it increases each time the program is idle. It starts at 1, so that
// a zero-initialized CpuSample counts as out of date.
static uint64_t busy_period = 1;

void watchdog_start(Time max_cpu_time, long max_memory_mib) {
  cpu_limit = max_cpu_time;
  memory_limit_mib = max_memory_mib;
  ticks_start();
}

void watchdog_reset(void) {
  cpu_deadline = NEVER;
  examined_time = 0;
  blocked_time = 0;
}

void watchdog_idle(void) {
  busy_time = 0;
  busy_period++;
}

void watchdog_stop_spin(const Thread *thread, const char *format, ...) {
  char reason[512];
  va_list values;
  va_start(values, format);
  vsnprintf(reason, sizeof reason, format, values);
  va_end(values);
  if (network_is_enabled() || session_has_reason()) session_end(EVENT_UNSUPPORTED, UNSUPPORTED_SPIN, reason);
  session_set_reason(reason);
  // Prevent a core dump. Unlike 0, a limit of 1 byte also works if Linux pipes core dumps to a crash reporter.
  prlimit(thread->process->pid, RLIMIT_CORE, &(struct rlimit){1, 1}, NULL);
  syscall(SYS_tgkill, thread->process->pid, thread->tid, SIGABRT);
  watchdog_reset();
  watchdog_idle();
}

void watchdog_count_step(bool is_idle) {
  static Time polling_time;
  static Time time_since_wait;
  static Time last_step;
  static bool was_idle = true;
  if (is_idle) watchdog_idle();
  // Servers, which use the simulated network, are exempt from this check. A program that has written no output yet is
  // exempt too, because a starting JVM reads the clock for each class that it loads, which looks like polling.
  if (network_is_enabled() || !streams_have_output()) return;
  const Time elapsed = clock_now() - last_step;
  const Time step_time = elapsed < MAX_STEP_TIME ? elapsed : MAX_STEP_TIME;
  time_since_wait = was_idle ? 0 : time_since_wait + step_time;
  const bool is_polling = time_since_wait >= MIN_POLLING_TIME;
  if (is_polling) polling_time += step_time;
  if (was_idle) polling_time -= elapsed / IDLE_DIVISOR;
  if (polling_time < 0) polling_time = 0;
  last_step = clock_now();
  was_idle = is_idle;
  clock_scale_read_time(is_polling && !is_idle ? POLLING_FACTOR : 1);
  if (polling_time < MAX_POLLING_TIME || is_idle || session_has_reason()) return;
  const Thread *thread = thread_find_poller();
  if (thread != NULL)
    watchdog_stop_spin(thread, "its thread \"%s\" polled for %.3g s of virtual time without waiting",
                       thread_name(thread), (double)MAX_POLLING_TIME / SECOND);
}

// Returns the CPU time of a process. A `pid` of 0 means the supervisor itself.
static Time read_cpu_time(pid_t pid) {
  clockid_t clock = 0;
  struct timespec time = {0};
  if (clock_getcpuclockid(pid, &clock) == 0) clock_gettime(clock, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

static void add_busy_time(pid_t pid, CpuSample *last) {
  Time time = read_cpu_time(pid);
  if (last->busy_period == busy_period && time > last->time) busy_time += time - last->time;
  *last = (CpuSample){time, busy_period};
}

static void check_memory(const Thread *thread) {
  char statm[128];
  read_proc_file(thread->tid, "statm", statm, sizeof statm);
  const char *resident = strchr(statm, ' ');
  if (resident != NULL && strtol(resident, NULL, 10) * sysconf(_SC_PAGESIZE) > memory_limit_mib << 20)
    unsupported("it uses more than %ld MiB of memory", memory_limit_mib);
}

void watchdog_check_usage(const Thread *thread) {
  static CpuSample own_sample;
  if (thread->state == GONE || !ticks_take()) return;
  add_busy_time(0, &own_sample);
  add_busy_time(thread->process->pid, &thread->process->cpu_sample);
  if (busy_time > BUSY_FACTOR * cpu_limit)
    watchdog_stop_spin(thread,
                       "it never waits: it has used %.3g s of CPU time without a pause, as an endless loop would",
                       (double)(BUSY_FACTOR * cpu_limit) / SECOND);
  check_memory(thread);
}

// Whether the thread is in an interruptible sleep. Waiting for a disk or for a CPU does not count.
static bool is_blocked(const Thread *thread) { return read_proc_state(thread->tid) == 'S'; }

// Stops the running thread, and names the code that it was executing.
static const char *locate(Thread *thread) {
  syscall(SYS_tkill, thread->tid, SIGSTOP);
  while (waitpid(thread->tid, NULL, __WALL) < 0 && errno == EINTR) continue;
  registers_load(thread);
  return stack_describe_top(thread);
}

// Handles a thread that is blocked in the kernel. That happens if the pipe of standard output or standard error is
// full, because the supervisor does not intercept writes to these pipes.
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
    ticks_speed_up();
    return;
  }
  blocked_time += ticks_interval();
  if (blocked_time >= MAX_BLOCKED_TIME)
    unsupported("its thread \"%s\" blocks in system call %ld, which the supervisor does not emulate",
                thread_name(thread), number);
}

size_t watchdog_step_budget(void) { return examined_time / STEP_ALLOWANCE; }

static void interrupt_if_due(Thread *thread, Time used) {
  if (!thread->may_be_interrupted || thread->is_interrupted || used < MIN_SPIN_TIME || used < 2 * examined_time) return;
  examined_time = used;
  thread->is_interrupted = true;
  syscall(SYS_tkill, thread->tid, SIGSTOP);
}

void watchdog_check(Thread *thread) {
  if (channel_is_closed()) unsupported("harness has exited");
  Time cpu_time = read_cpu_time(thread->process->pid);
  if (cpu_deadline == NEVER) cpu_deadline = cpu_time + cpu_limit;
  if (cpu_time > cpu_deadline) {
    watchdog_stop_spin(thread,
                       "its thread \"%s\" used %.3g s of CPU time without waiting or reading a clock, last in %s",
                       thread_name(thread), (double)cpu_limit / SECOND, locate(thread));
    ptrace(PTRACE_CONT, thread->tid, 0, 0);
    return;
  }
  check_memory(thread);
  ticks_slow_down();
  if (is_blocked(thread)) {
    handle_blocked(thread);
  } else {
    blocked_time = 0;
    interrupt_if_due(thread, cpu_time + cpu_limit - cpu_deadline);
  }
}
