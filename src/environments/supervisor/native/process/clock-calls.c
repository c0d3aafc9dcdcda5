// The system calls that read a clock or sleep.
#include "process.h"

#include <errno.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>

bool time_read(Thread *thread, Address address, Time unit, Time *time) {
  int64_t parts[2];
  int error = memory_read(thread, address, parts, sizeof parts) ? 0 : EFAULT;
  // Only select accepts more than a second of microseconds.
  Time limit = call_number(thread) == SYS_select ? INT32_MAX : SECOND / unit;
  if (error == 0 && (parts[0] < 0 || parts[1] < 0 || parts[1] >= limit)) error = EINVAL;
  if (error != 0) {
    call_return(thread, -error);
    return false;
  }
  *time = (parts[0] < MAX_WAIT_SECONDS ? parts[0] : MAX_WAIT_SECONDS) * SECOND + parts[1] * unit;
  return true;
}

bool time_write(const Thread *thread, Address address, Time unit, Time time) {
  const int64_t parts[2] = {time / SECOND, time % SECOND / unit};
  return address == 0 || memory_write(thread, address, parts, sizeof parts);
}

// Throttles a thread that reads the clock through system calls in a tight loop, because each ptrace stop costs as much
// CPU time as hundreds of vDSO reads. Returns false if the thread must sleep first.
static bool may_read_clock(Thread *thread) {
  if (thread->wake != WAKE_NONE) return true;
  if (thread_throttle(thread, WAITS_FOR_TIME)) return false;
  // The end of a turn would report the output so far, which changes the order of the writes to different sockets.
  if (clock_is_free()) thread->yields = false;
  return true;
}

// The kernel reports an invalid clock.
static bool is_clock(clockid_t clock) { return clock <= CLOCK_BOOTTIME_ALARM || clock == CLOCK_TAI; }

bool clock_has_timers(clockid_t clock) {
  return is_clock(clock) && clock != CLOCK_MONOTONIC_RAW && clock != CLOCK_REALTIME_COARSE &&
         clock != CLOCK_MONOTONIC_COARSE;
}

void on_clock_gettime(Thread *thread) {
  if (!is_clock((clockid_t)argument(thread, 0)) || !may_read_clock(thread)) return;
  clock_allow_reads();
  Time time = clock_read((clockid_t)argument(thread, 0));
  call_return(thread, time_write(thread, argument(thread, 1), 1, time) ? 0 : -EFAULT);
}

void on_clock_getres(Thread *thread) {
  clockid_t clock = (clockid_t)argument(thread, 0);
  if (!is_clock(clock)) return;
  // A negative clock contains the id of a process or thread. clock_getcpuclockid checks that id with this call.
  pid_t id = clock < 0 ? ~clock >> 3 : 0;
  if (id != 0 && id_to_real(id) == 0)
    call_return(thread, -EINVAL);
  else
    call_return(thread, time_write(thread, argument(thread, 1), 1, 1) ? 0 : -EFAULT);
}

void on_gettimeofday(Thread *thread) {
  if (!may_read_clock(thread)) return;
  const struct timezone utc = {0};
  if (argument(thread, 1) != 0) memory_write(thread, argument(thread, 1), &utc, sizeof utc);
  call_return(thread, time_write(thread, argument(thread, 0), MICROSECOND, clock_read(CLOCK_REALTIME)) ? 0 : -EFAULT);
}

void on_time(Thread *thread) {
  if (!may_read_clock(thread)) return;
  time_t seconds = clock_read(CLOCK_REALTIME) / SECOND;
  call_return_bytes(thread, seconds, argument(thread, 0), &seconds, argument(thread, 0) != 0 ? sizeof seconds : 0);
}

static void sleep_thread(Thread *thread, clockid_t clock, bool absolute, Address request, Address remaining) {
  if (thread->wake == WAKE_NONE) {
    Time time = 0;
    if (!time_read(thread, request, 1, &time)) return;
    thread->deadline = absolute ? deadline_at(clock, time) : deadline_after(time);
    thread_wait(thread, WAITS_FOR_TIME);
    return;
  }
  if (thread->wake == WAKE_SIGNAL && !absolute) time_write(thread, remaining, 1, deadline_remaining(thread->deadline));
  call_return(thread, thread->wake == WAKE_SIGNAL ? -EINTR : 0);
}

void on_nanosleep(Thread *thread) {
  sleep_thread(thread, CLOCK_MONOTONIC, false, argument(thread, 0), argument(thread, 1));
}

void on_clock_nanosleep(Thread *thread) {
  if (!clock_has_timers((clockid_t)argument(thread, 0))) return;
  bool absolute = argument(thread, 1) & TIMER_ABSTIME;
  sleep_thread(thread, (clockid_t)argument(thread, 0), absolute, argument(thread, 2), argument(thread, 3));
}

void on_sched_yield(Thread *thread) {
  if (thread->wake != WAKE_NONE || !thread_throttle(thread, WAITS_FOR_TIME)) call_return(thread, 0);
}
