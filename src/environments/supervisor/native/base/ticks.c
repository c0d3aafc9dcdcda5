// The periodic signal that interrupts the supervisor for its watchdog.
#include "base.h"

#include <sys/time.h>

// The range of the interval between ticks. The interval is short while the program fills its output pipes, and then
// grows again.
#define MIN_TICK (100 * MICROSECOND)
#define MAX_TICK (50 * MILLISECOND)

static Time tick;
static volatile sig_atomic_t has_ticked;

static void on_tick(int signal) {
  (void)signal;
  has_ticked = true;
}

static void set_tick(Time period) {
  if (period == tick) return;
  tick = period;
  struct timeval interval = {0, period / MICROSECOND};
  setitimer(ITIMER_REAL, &(struct itimerval){interval, interval}, NULL);
}

void ticks_slow_down(void) { set_tick(2 * tick < MAX_TICK ? 2 * tick : MAX_TICK); }

void ticks_speed_up(void) { set_tick(MIN_TICK); }

void ticks_start(void) {
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_tick}, NULL);
  set_tick(MAX_TICK);
}

Time ticks_interval(void) { return tick; }

bool ticks_take(void) {
  bool result = has_ticked;
  has_ticked = false;
  return result;
}
