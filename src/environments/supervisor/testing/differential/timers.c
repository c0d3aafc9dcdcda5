// Sequences of calls on clocks, sleeps, timerfds, POSIX timers and alarms.
#include "fuzzer.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

static int epoll;
static int posix_timer;
static sigset_t alarms;

static int draw_descriptor(void) { return epoll + 1 + PICK(0, 0, 0, 1, 1, 2); }

static int draw_clock(void) {
  return PICK(CLOCK_MONOTONIC, CLOCK_MONOTONIC, CLOCK_REALTIME, CLOCK_BOOTTIME, CLOCK_MONOTONIC_RAW,
              CLOCK_REALTIME_COARSE, 99);
}

// Draws a setting that disarms a timer, expires at once or never, or is invalid.
static struct itimerspec draw_setting(bool is_absolute, long units_per_second) {
  struct itimerspec setting = {
      {is_absolute ? 0 : PICK(0, FAR_SECONDS), 0},
      {is_absolute ? 0 : PICK(0, 0, 0, 0, 2 * FAR_SECONDS, -1), PICK(0, 1, 1, 1, 1, units_per_second)}};
  printf("in %ld s and %ld, every %ld s: ", setting.it_value.tv_sec, setting.it_value.tv_nsec,
         setting.it_interval.tv_sec);
  return setting;
}

static long round_seconds(long seconds) { return (seconds + FAR_SECONDS / 2) / FAR_SECONDS * FAR_SECONDS; }

static void show_setting(long result, const struct itimerspec *setting) {
  if (result == 0) show(round_seconds(setting->it_value.tv_sec), "  every %ld s, left", setting->it_interval.tv_sec);
}

static void create_timerfd(void) {
  int clock = draw_clock();
  show(timerfd_create(clock, TFD_NONBLOCK), "timerfd_create(%d)", clock);
}

static void set_timerfd(void) {
  int file = below(20) == 0 ? epoll : draw_descriptor(), flags = PICK(0, 0, 0, 0, TFD_TIMER_ABSTIME, 64);
  struct itimerspec old, setting = draw_setting(flags != 0, 1000000000);
  show_setting(show(timerfd_settime(file, flags, &setting, &old), "timerfd_settime(%d, %d)", file, flags), &old);
}

static void use_timerfd(void) {
  int file = draw_descriptor(), other = draw_descriptor(), length = PICK(8, 8, 8, 4);
  struct itimerspec setting;
  struct pollfd watch = {file, POLLIN | POLLOUT, 0};
  struct epoll_event events[8] = {{EPOLLIN | PICK(0, EPOLLET), {0}}};
  switch (below(11)) {
  case 0:
    show(dup(file), "dup(%d)", file);
    break;
  case 1:
    show(dup2(file, other), "dup2(%d, %d)", file, other);
    break;
  case 2:
    show(close(file), "close(%d)", file);
    break;
  case 3:
    show_setting(show(timerfd_gettime(file, &setting), "timerfd_gettime(%d)", file), &setting);
    break;
  case 4:
    show(write(file, pattern, 8), "write(%d)", file);
    break;
  case 5:
    show(epoll_ctl(epoll, EPOLL_CTL_ADD, file, events), "epoll_ctl(%d, %#x)", file, events->events);
    break;
  case 6:
    show(epoll_wait(epoll, events, COUNT(events), 0), "epoll_wait");
    break;
  case 7:
    poll(&watch, 1, 0);
    show(watch.revents, "poll(%d)", file);
    break;
  default:
    show_bytes(received, show(read(file, received, length), "read(%d, %d)", file, length));
  }
}

static void use_in_child(void) {
  if (below(4) > 0) return;
  if (fork() == 0) {
    set_timerfd();
    _exit(0);
  }
  wait(NULL);
}

static void take_signal(void) {
  siginfo_t info;
  if (show(sigtimedwait(&alarms, &info, &(struct timespec){0}), "sigtimedwait") == SIGVTALRM)
    show(info.si_value.sival_int, "  code %d, value", info.si_code);
}

static void use_posix_timer(void) {
  int clock = draw_clock(), flags = PICK(0, 0, TIMER_ABSTIME);
  struct sigevent event = {.sigev_notify = PICK(SIGEV_SIGNAL, SIGEV_SIGNAL, SIGEV_SIGNAL, 77),
                           .sigev_signo = PICK(SIGVTALRM, SIGVTALRM, SIGVTALRM, 99),
                           .sigev_value.sival_int = 7};
  struct itimerspec old, setting;
  if (posix_timer < 0)
    if (show(syscall(SYS_timer_create, clock, &event, &posix_timer), "timer_create(%d, %d, %d)", clock,
             event.sigev_notify, event.sigev_signo) < 0)
      posix_timer = -1;
  setting = draw_setting(flags != 0, 1000000000);
  show_setting(show(syscall(SYS_timer_settime, posix_timer, flags, &setting, &old), "timer_settime(%d)", flags), &old);
  settle();
  take_signal();
  show_setting(show(syscall(SYS_timer_gettime, posix_timer, &old), "timer_gettime"), &old);
  show(syscall(SYS_timer_getoverrun, posix_timer), "timer_getoverrun");
}

static void use_alarm(void) {
  int which = PICK(ITIMER_REAL, ITIMER_REAL, ITIMER_REAL, 9), seconds = PICK(0, FAR_SECONDS);
  struct itimerspec old, setting = draw_setting(false, 1000000);
  show_setting(show(syscall(SYS_setitimer, which, &setting, &old), "setitimer(%d)", which), &old);
  settle();
  take_signal();
  show_setting(show(syscall(SYS_getitimer, which, &old), "getitimer(%d)", which), &old);
  if (below(3) == 0) show(round_seconds(alarm(seconds)), "alarm(%d)", seconds);
}

static void use_clock(void) {
  static const struct timespec far = {FAR_SECONDS, 0};
  int clock = draw_clock(), flags = PICK(0, TIMER_ABSTIME);
  struct timespec time = {0, PICK(0, 1000, -1)};
  show(clock_nanosleep(clock, flags, &time, NULL), "clock_nanosleep(%d, %d, %ld)", clock, flags, time.tv_nsec);
  show(clock_gettime(clock, &time), "clock_gettime(%d)", clock);
  show(time.tv_sec > 1000000000, "  is a date");
  show(clock_getres(clock, &time), "clock_getres(%d)", clock);
  if (below(4) == 0 && start_call("nanosleep", SYS_nanosleep, (long[6]){(long)&far, (long)&time})) {
    interrupt_calls(below(2));
    show(round_seconds(time.tv_sec), "  left");
  }
}

void run_timers(void) {
  static void (*const steps[])(void) = {create_timerfd, set_timerfd,     set_timerfd, set_timerfd, use_timerfd,
                                        use_timerfd,    use_timerfd,     use_timerfd, use_timerfd, use_timerfd,
                                        use_in_child,   use_posix_timer, use_alarm,   use_clock};
  sigaddset(&alarms, SIGALRM);
  sigaddset(&alarms, SIGVTALRM);
  sigprocmask(SIG_BLOCK, &alarms, NULL);
  epoll = epoll_create1(0);
  posix_timer = -1;
  timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
  for (int calls = 5 + below(20); calls > 0; calls--) {
    void (*step)(void) = steps[below(COUNT(steps))];
    step();
    if (step == set_timerfd || step == use_in_child) settle();
  }
  show(syscall(SYS_timer_delete, posix_timer), "timer_delete");
  alarm(0);
}
