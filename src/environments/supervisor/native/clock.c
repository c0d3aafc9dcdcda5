// The virtual clocks, deadlines, and the system calls that read a clock or sleep.
//
// Each step moves the clocks to the time of harness. Reading a clock also takes a little time, so the program can be
// slightly ahead of harness. Clocks of CPU time follow the monotonic clock.
#include "supervisor.h"

#include <errno.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// Longer times are clamped to this value (over 100 years), so that sums do not overflow.
#define MAX_SECONDS ((Time)4000000000)

// A thread that spins on the clock yields after this many readings.
enum { READS_PER_STOP = 256 };

static Clocks *clocks;
static Time step_monotonic;
static Time step_wall = INT64_MIN;

void clock_start(void) {
  clocks = vdso_create();
  if (clocks == NULL) _exit(1);
}

void clock_set_read_time(Time time) { clocks->read_time = time; }

void clock_set(Time monotonic, Time wall) {
  Time last_wall_reading = clock_wall();
  step_monotonic = MONOTONIC_START + monotonic;
  clock_advance_to(step_monotonic);
  clocks->wall_offset = WALL_START + wall - step_monotonic;
  // The program's clocks can be ahead of harness, so a wall clock that merely runs slowly could appear to step back
  // here. Prevent that.
  if (wall >= step_wall && clock_wall() < last_wall_reading)
    clocks->wall_offset = last_wall_reading - clocks->monotonic;
  step_wall = wall;
  clocks->reads_left = READS_PER_STOP;
}

Time clock_now(void) { return clocks->monotonic; }

Time clock_wall(void) { return clocks->monotonic + clocks->wall_offset; }

static bool is_wall_clock(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
}

Time clock_read(clockid_t clock) {
  clocks->monotonic += clocks->read_time;
  return clocks->monotonic + (is_wall_clock(clock) ? clocks->wall_offset : 0);
}

void clock_advance_to(Time monotonic) {
  if (monotonic > clocks->monotonic) clocks->monotonic = monotonic;
}

Time clock_lead(void) { return clocks->monotonic - step_monotonic; }

// Rounds up to whole milliseconds, so that nearby deadlines share a step.
Time clock_step_for(Time monotonic) {
  if (monotonic - step_monotonic > MAX_SECONDS / 1000 * SECOND) return NEVER;
  return (monotonic - MONOTONIC_START + MILLISECOND - 1) / MILLISECOND * MILLISECOND;
}

Deadline deadline_after(Time duration) { return (Deadline){clocks->monotonic + duration, false}; }

Deadline deadline_at(clockid_t clock, Time time) { return (Deadline){time, is_wall_clock(clock)}; }

Time deadline_monotonic(Deadline deadline) {
  return deadline.wall && deadline.at != NEVER ? deadline.at - clocks->wall_offset : deadline.at;
}

Time deadline_remaining(Deadline deadline) {
  Time remaining = deadline_monotonic(deadline) - clocks->monotonic;
  return remaining > 0 ? remaining : 0;
}

bool time_read(Thread *thread, Address address, Time unit, Time *time) {
  int64_t parts[2];
  int error = memory_read(thread, address, parts, sizeof parts) ? 0 : EFAULT;
  if (error == 0 && (parts[0] < 0 || parts[1] < 0 || parts[1] >= SECOND)) error = EINVAL;
  if (error != 0) {
    call_return(thread, -error);
    return false;
  }
  *time = (parts[0] < MAX_SECONDS ? parts[0] : MAX_SECONDS) * SECOND + parts[1] * unit;
  return true;
}

bool time_write(const Thread *thread, Address address, Time unit, Time time) {
  const int64_t parts[2] = {time / SECOND, time % SECOND / unit};
  return address == 0 || memory_write(thread, address, parts, sizeof parts);
}

// Throttles a thread that reads the clock through system calls in a tight loop, because each ptrace stop costs as much
// CPU time as hundreds of vDSO reads. Returns false if the thread must sleep first.
static bool may_read_clock(Thread *thread) {
  return thread->wake != WAKE_NONE || !thread_throttle(thread, WAITS_FOR_TIME);
}

void on_clock_gettime(Thread *thread) {
  if (!may_read_clock(thread)) return;
  clocks->reads_left = READS_PER_STOP;
  Time time = clock_read((clockid_t)argument(thread, 0));
  call_return(thread, time_write(thread, argument(thread, 1), 1, time) ? 0 : -EFAULT);
}

void on_clock_getres(Thread *thread) {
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
  bool absolute = argument(thread, 1) & TIMER_ABSTIME;
  sleep_thread(thread, (clockid_t)argument(thread, 0), absolute, argument(thread, 2), argument(thread, 3));
}
