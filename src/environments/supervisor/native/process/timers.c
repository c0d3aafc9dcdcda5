// Timers on virtual time: alarm and setitimer, POSIX timers, and timerfd. Timers of CPU time never fire.
//
// A timerfd is a real one that is never armed, and to which the supervisor adds the expirations. Its real interval
// holds the timer's id, by which duplicates are recognized.
#include "process.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

// From linux/timerfd.h, which conflicts with the C library's headers.
#define SET_TICKS _IOW('T', 0, uint64_t)

typedef enum { TIMER_ALARM, TIMER_POSIX, TIMER_DESCRIPTOR } TimerKind;

typedef struct {
  Process *process;
  TimerKind kind;
  int id;
  int descriptor; // One of the descriptors of a timerfd, in `process`.
  int copy;       // The supervisor's own duplicate of it.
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
static int last_timerfd_id;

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

// Finds a descriptor of a timerfd in a process, outside a range. Returns -1 if there is none.
static int find_duplicate(const Timer *timer, pid_t pid, unsigned first, unsigned last) {
  char name[NAME_MAX + 16];
  char expected[64];
  snprintf(name, sizeof name, "/proc/%d/fd", pid);
  snprintf(expected, sizeof expected, "it_interval: (%d, 0)", timer->id);
  DIR *descriptors = opendir(name);
  if (descriptors == NULL) return -1;
  int found = -1;
  for (const struct dirent *entry; found < 0 && (entry = readdir(descriptors)) != NULL;) {
    unsigned number = strtoul(entry->d_name, NULL, 10);
    if (number >= first && number <= last) continue;
    char text[512];
    snprintf(name, sizeof name, "fdinfo/%s", entry->d_name);
    read_proc_file(pid, name, text, sizeof text);
    if (strstr(text, expected) != NULL) found = (int)number;
  }
  closedir(descriptors);
  return found;
}

// Removes a timerfd, unless it has a descriptor other than these of its process.
static void release_timerfd(Timer *timer, unsigned first, unsigned last) {
  for (size_t i = 0; i < thread_count; i++) {
    Process *process = threads[i]->process;
    if (threads[i]->tid != process->pid || process->gone) continue;
    timer->descriptor = find_duplicate(timer, process->pid, process == timer->process ? first : UINT_MAX, last);
    if (timer->descriptor < 0) continue;
    timer->process = process;
    return;
  }
  close(timer->copy);
  remove_timer(timer);
}

void timers_close_descriptors(const Process *process, unsigned first, unsigned last) {
  for (size_t i = timer_count; i-- > 0;)
    if (timers[i].kind == TIMER_DESCRIPTOR && timers[i].process == process && (unsigned)timers[i].descriptor >= first &&
        (unsigned)timers[i].descriptor <= last)
      release_timerfd(&timers[i], first, last);
}

void timers_remove(const Process *process, bool keep_alarm) {
  for (size_t i = timer_count; i-- > 0;) {
    if (timers[i].process != process || (keep_alarm && timers[i].kind == TIMER_ALARM)) continue;
    if (timers[i].kind == TIMER_DESCRIPTOR)
      release_timerfd(&timers[i], UINT_MAX, UINT_MAX);
    else
      remove_timer(&timers[i]);
  }
}

static void add_expirations(int copy, uint64_t count) {
  uint64_t unread = 0;
  if (polling_is_ready(copy, POLLIN) && read(copy, &unread, sizeof unread) > 0) count += unread;
  if (ioctl(copy, SET_TICKS, &count) != 0)
    unsupported("it uses a timerfd, which needs a kernel with CONFIG_CHECKPOINT_RESTORE");
}

static void fire(Timer *timer) {
  Time overdue = clock_now() - deadline_monotonic(timer->deadline);
  Time expirations = timer->interval == 0 ? 1 : 1 + overdue / timer->interval;
  timer->deadline.at = timer->interval == 0 ? NEVER : timer->deadline.at + expirations * timer->interval;
  if (timer->kind == TIMER_DESCRIPTOR) add_expirations(timer->copy, expirations);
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

// Discards the expirations of a timerfd.
static void reset_timerfd(const Timer *timer) {
  timerfd_settime(timer->copy, 0, &(struct itimerspec){.it_interval.tv_sec = timer->id}, NULL);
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
  if (timer->kind == TIMER_DESCRIPTOR) reset_timerfd(timer);
  timer->interval = first == 0 && timer->kind != TIMER_DESCRIPTOR ? 0 : interval;
  timer->deadline = absolute ? deadline_at(timer->clock, first) : deadline_after(first);
  if (first == 0 || clock_counts_cpu_time(timer->clock)) timer->deadline = NO_DEADLINE;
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
  if ((unsigned)argument(thread, 0) > ITIMER_PROF) return;
  set_timer(thread, find_alarm(thread->process, (int)argument(thread, 0)), false, 1, MICROSECOND);
}

void on_getitimer(Thread *thread) {
  if ((unsigned)argument(thread, 0) > ITIMER_PROF) return;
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
  // The kernel reports invalid arguments.
  if (!clock_has_timers((clockid_t)argument(thread, 0)) || (unsigned)event.notify > SIGEV_THREAD_ID) return;
  if (event.notify != SIGEV_NONE && (event.signal <= 0 || event.signal >= NSIG)) return;
  const Thread *target = event.notify == SIGEV_THREAD_ID ? id_find_thread(event.thread_id) : thread;
  if (target == NULL || target->process != thread->process) {
    call_return(thread, -EINVAL);
    return;
  }
  Timer *timer = add_timer(thread->process, TIMER_POSIX, id, (clockid_t)argument(thread, 0));
  timer->signal = event.notify == SIGEV_NONE ? 0 : event.signal;
  timer->value = event.value;
  timer->tid = event.notify == SIGEV_THREAD_ID ? target->tid : 0;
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

void on_timer_getoverrun(Thread *thread) {
  if (find_posix_timer(thread) != NULL) call_return(thread, 0);
}

void on_timer_delete(Thread *thread) {
  Timer *timer = find_posix_timer(thread);
  if (timer == NULL) return;
  remove_timer(timer);
  call_return(thread, 0);
}

void on_timerfd_create(Thread *thread) {
  clockid_t clock = (clockid_t)argument(thread, 0);
  int descriptor = (int)call_with(thread, 0, clock);
  if (descriptor >= 0) {
    Timer *timer = add_timer(thread->process, TIMER_DESCRIPTOR, ++last_timerfd_id, clock);
    timer->descriptor = descriptor;
    timer->copy = fcntl(descriptor_find(thread, descriptor).copy, F_DUPFD_CLOEXEC, 0);
    reset_timerfd(timer);
  }
  call_return(thread, descriptor);
}

// Returns null if the call's first argument is not a timerfd, which the kernel then reports.
static Timer *find_timerfd(Thread *thread) {
  struct itimerspec setting;
  if (timerfd_gettime(descriptor_find(thread, (int)argument(thread, 0)).copy, &setting) != 0) return NULL;
  for (size_t i = 0; i < timer_count; i++)
    if (timers[i].kind == TIMER_DESCRIPTOR && timers[i].id == setting.it_interval.tv_sec) return &timers[i];
  unsupported("it passed the last descriptor of a timerfd over a socket");
}

void on_timerfd_settime(Thread *thread) {
  Timer *timer = find_timerfd(thread);
  int flags = (int)argument(thread, 1);
  if (timer != NULL && !(flags & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)))
    set_timer(thread, timer, flags & TFD_TIMER_ABSTIME, 2, 1);
}

void on_timerfd_gettime(Thread *thread) {
  const Timer *timer = find_timerfd(thread);
  if (timer != NULL) get_timer(thread, timer, 1);
}
