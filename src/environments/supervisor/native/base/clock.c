// The virtual clocks and deadlines.
//
// Each step moves the clocks to the time of harness. Reading a clock also takes a little time, so the program can be
// slightly ahead of harness. Nothing else takes CPU time.
#include "base.h"

#include <time.h>
#include <unistd.h>

// A thread that spins on the clock yields after this many readings.
enum { READS_PER_STOP = 256 };

static Clocks *clocks;
static Time read_time;
static Time step_monotonic;
static Time step_wall = INT64_MIN;

void clock_start(void) {
  clocks = vdso_create();
  if (clocks == NULL) _exit(1);
}

void clock_set_read_time(Time time) { clocks->read_time = read_time = time; }

bool clock_is_free(void) { return read_time == 0; }

void clock_scale_read_time(int factor) { clocks->read_time = factor * read_time; }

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
  clock_allow_reads();
}

void clock_allow_reads(void) { clocks->reads_left = READS_PER_STOP; }

Time clock_now(void) { return clocks->monotonic; }

Time clock_wall(void) { return clocks->monotonic + clocks->wall_offset; }

static bool is_wall_clock(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
         clock == CLOCK_TAI;
}

bool clock_counts_cpu_time(clockid_t clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

Time clock_read(clockid_t clock) {
  clocks->monotonic += clocks->read_time;
  clocks->cpu += clocks->read_time;
  if (clock_counts_cpu_time(clock)) return clocks->cpu;
  return clocks->monotonic + (is_wall_clock(clock) ? clocks->wall_offset : 0);
}

void clock_advance_to(Time monotonic) {
  if (monotonic > clocks->monotonic) clocks->monotonic = monotonic;
}

Time clock_lead(void) { return clocks->monotonic - step_monotonic; }

// Rounds up to whole milliseconds, so that nearby deadlines share a step.
Time clock_step_for(Time monotonic) {
  if (monotonic - step_monotonic > MAX_WAIT_SECONDS / 1000 * SECOND) return NEVER;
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
