// Timers on virtual time: alarm and setitimer, POSIX timers, and timerfd. Timers of CPU time never fire.
//
// A timerfd is an eventfd to which the supervisor adds the expirations. Both are read and polled in the same way.
#include "process.h"

#include <errno.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

typedef enum { TIMER_ALARM, TIMER_POSIX, TIMER_DESCRIPTOR } TimerKind;

typedef struct {
  Process *process;
  TimerKind kind;
  int id; // The id of a POSIX timer, or the number of a descriptor.
  clockid_t clock;
  Deadline deadline;
  Time interval;
  int signal; // 0 if it sends none.
  union sigval value;
  pid_t tid; // The thread that receives the signal, or 0 for any.
} Timer;

enum { MAX_TIMERS = 4096 };

static Timer timers[MAX_TIMERS];
static size_t timer_count;
static int next_posix_id;

static Timer *add_timer(Process *process, TimerKind kind, int id, clockid_t clock) {
  if (timer_count == MAX_TIMERS) unsupported("it has more than %d kernel timers at once", MAX_TIMERS);
  timers[timer_count] = (Timer){.process = process, .kind = kind, .id = id, .clock = clock, .deadline = NO_DEADLINE};
  return &timers[timer_count++];
}

static Timer *find_timer(const Process *process, TimerKind kind, int id) {
  for (size_t i = 0; i < timer_count; i++)
    if (timers[i].process == process && timers[i].kind == kind && timers[i].id == id) return &timers[i];
  return NULL;
}

static void remove_timer(Timer *timer) { *timer = timers[--timer_count]; }

void timers_close_descriptor(const Process *process, int descriptor) {
  Timer *timer = find_timer(process, TIMER_DESCRIPTOR, descriptor);
  if (timer != NULL) remove_timer(timer);
}

void timers_remove(const Process *process, bool keep_alarm) {
  for (size_t i = timer_count; i-- > 0;)
    if (timers[i].process == process && !(keep_alarm && timers[i].kind == TIMER_ALARM)) remove_timer(&timers[i]);
}

static void fire(Timer *timer) {
  Time overdue = clock_now() - deadline_monotonic(timer->deadline);
  Time expirations = timer->interval == 0 ? 1 : 1 + overdue / timer->interval;
  timer->deadline.at = timer->interval == 0 ? NEVER : timer->deadline.at + expirations * timer->interval;
  if (timer->kind == TIMER_DESCRIPTOR) eventfd_write(descriptor_cached(timer->process, timer->id).copy, expirations);
  if (timer->signal == 0) return;
  siginfo_t info = {.si_signo = timer->signal, .si_code = SI_TIMER};
  info.si_timerid = timer->id;
  info.si_value = timer->value;
  signal_send(timer->process, timer->tid, &info);
}

Time timers_fire(void) {
  Time earliest = NEVER;
  for (size_t i = 0; i < timer_count; i++) {
    if (deadline_monotonic(timers[i].deadline) <= clock_now()) fire(&timers[i]);
    Time deadline = deadline_monotonic(timers[i].deadline);
    if (deadline < earliest) earliest = deadline;
  }
  return earliest;
}

// The time until a timer fires, or 0 if it is disarmed.
static Time time_left(const Timer *timer, Time unit) {
  if (timer->deadline.at == NEVER) return 0;
  Time remaining = deadline_remaining(timer->deadline);
  return remaining > unit ? remaining : unit;
}

// Writes a timer's setting to the program's memory. A setting is an itimerspec or an itimerval: the interval, followed
// by the first expiration.
static bool write_setting(const Thread *thread, const Timer *timer, Address address, Time unit) {
  return address == 0 || (time_write(thread, address, unit, timer->interval) &&
                          time_write(thread, address + sizeof(struct timespec), unit, time_left(timer, unit)));
}

static void get_timer(Thread *thread, const Timer *timer, Time unit) {
  call_return(thread, write_setting(thread, timer, argument(thread, 1), unit) ? 0 : -EFAULT);
}

// Arms a timer from the argument at `index`, and writes its previous setting to the next argument.
static void set_timer(Thread *thread, Timer *timer, bool absolute, int index, Time unit) {
  Address setting = argument(thread, index);
  Time interval = 0;
  Time first = 0;
  if (setting != 0 && !(time_read(thread, setting, unit, &interval) &&
                        time_read(thread, setting + sizeof(struct timespec), unit, &first)))
    return;
  bool written = write_setting(thread, timer, argument(thread, index + 1), unit);
  bool counts_cpu_time =
      timer->clock < 0 || timer->clock == CLOCK_PROCESS_CPUTIME_ID || timer->clock == CLOCK_THREAD_CPUTIME_ID;
  timer->interval = interval;
  timer->deadline = absolute ? deadline_at(timer->clock, first) : deadline_after(first);
  if (first == 0 || counts_cpu_time) timer->deadline = NO_DEADLINE;
  call_return(thread, written ? 0 : -EFAULT);
}

static Timer *find_alarm(Process *process, int which) {
  Timer *timer = find_timer(process, TIMER_ALARM, which);
  if (timer != NULL) return timer;
  timer = add_timer(process, TIMER_ALARM, which, which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID);
  timer->signal = SIGALRM;
  return timer;
}

void on_alarm(Thread *thread) {
  Timer *timer = find_alarm(thread->process, ITIMER_REAL);
  unsigned seconds = argument(thread, 0);
  call_return(thread, (time_left(timer, 1) + SECOND - 1) / SECOND);
  timer->interval = 0;
  timer->deadline = seconds == 0 ? NO_DEADLINE : deadline_after(seconds * SECOND);
}

void on_setitimer(Thread *thread) {
  set_timer(thread, find_alarm(thread->process, (int)argument(thread, 0)), false, 1, MICROSECOND);
}

void on_getitimer(Thread *thread) {
  get_timer(thread, find_alarm(thread->process, (int)argument(thread, 0)), MICROSECOND);
}

void on_timer_create(Thread *thread) {
  int id = next_posix_id++;
  struct {
    union sigval value;
    int signal;
    int notify;
    pid_t thread_id;
  } event = {{.sival_int = id}, SIGALRM, SIGEV_SIGNAL, 0}; // The start of struct sigevent.
  if (argument(thread, 1) != 0) memory_read(thread, argument(thread, 1), &event, sizeof event);
  Timer *timer = add_timer(thread->process, TIMER_POSIX, id, (clockid_t)argument(thread, 0));
  timer->signal = event.notify == SIGEV_NONE ? 0 : event.signal;
  timer->value = event.value;
  timer->tid = event.notify == SIGEV_THREAD_ID ? id_to_real(event.thread_id) : 0;
  call_return_bytes(thread, 0, argument(thread, 2), &id, sizeof id);
}

// Finds the timer whose id is the call's first argument. If there is no such timer, fails the call.
static Timer *find_posix_timer(Thread *thread) {
  Timer *timer = find_timer(thread->process, TIMER_POSIX, (int)argument(thread, 0));
  if (timer == NULL) call_return(thread, -EINVAL);
  return timer;
}

void on_timer_settime(Thread *thread) {
  Timer *timer = find_posix_timer(thread);
  if (timer != NULL) set_timer(thread, timer, argument(thread, 1) & TIMER_ABSTIME, 2, 1);
}

void on_timer_gettime(Thread *thread) {
  const Timer *timer = find_posix_timer(thread);
  if (timer != NULL) get_timer(thread, timer, 1);
}

void on_timer_delete(Thread *thread) {
  Timer *timer = find_posix_timer(thread);
  if (timer == NULL) return;
  remove_timer(timer);
  call_return(thread, 0);
}

void on_timerfd_create(Thread *thread) {
  // timerfd_create and eventfd2 use the same flag values.
  long descriptor = call_inject(thread, SYS_eventfd2, (const uint64_t[6]){0, argument(thread, 1)});
  if (descriptor_find(thread, (int)descriptor).copy >= 0)
    add_timer(thread->process, TIMER_DESCRIPTOR, (int)descriptor, (clockid_t)argument(thread, 0));
  call_return(thread, descriptor);
}

static Timer *find_descriptor_timer(const Thread *thread) {
  Timer *timer = find_timer(thread->process, TIMER_DESCRIPTOR, (int)argument(thread, 0));
  if (timer == NULL) unsupported("it uses a timerfd that was duplicated or inherited");
  return timer;
}

void on_timerfd_settime(Thread *thread) {
  Timer *timer = find_descriptor_timer(thread);
  int copy = descriptor_cached(thread->process, timer->id).copy;
  eventfd_t discarded = 0;
  if (polling_is_ready(copy, POLLIN)) eventfd_read(copy, &discarded);
  set_timer(thread, timer, argument(thread, 1) & TFD_TIMER_ABSTIME, 2, 1);
}

void on_timerfd_gettime(Thread *thread) { get_timer(thread, find_descriptor_timer(thread), 1); }
