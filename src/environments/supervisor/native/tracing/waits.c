// The list of threads, and their changes between running and waiting.
#include "tracing.h"

enum {
  // After this many calls that only poll or yield, a thread is put to sleep for a millisecond.
  MAX_IDLE_CALLS = 16,
  // Once a server's thread has had this many turns in a row, its sleeps are extended to last at least until the next
  // step. Go's monitor thread would otherwise wake every 20 microseconds. The limit still allows the two short sleeps
  // that the monitor needs to hand over a blocked thread's work.
  MAX_LONE_TURNS = 3,
};

// Every wait takes at least this long, so that a loop of empty waits lets time pass.
#define MIN_WAIT (20 * MICROSECOND)

Thread *threads[MAX_THREADS];
size_t thread_count;

// The number of consecutive turns that the running thread has had in this step.
static int lone_turns;

static pid_t poller_id;

void thread_count_turn(bool had_last_turn) { lone_turns = had_last_turn ? lone_turns + 1 : 1; }

void thread_wait(Thread *thread, ThreadState state) {
  if (thread->state == GONE) return;
  thread->state = state;
  thread->is_throttled = false;
  bool sleeps_alone = network_is_enabled() && state == WAITS_FOR_TIME && lone_turns >= MAX_LONE_TURNS;
  Time min_wait = sleeps_alone ? LOOKAHEAD : MIN_WAIT;
  if (thread->wake != WAKE_NONE || deadline_remaining(thread->deadline) >= min_wait) return;
  thread->deadline = deadline_after(min_wait);
  // In a node program, which runs without the simulated network, the watchdog counts a very short wait such as sleep(0)
  // as polling rather than as idle time.
  thread->is_throttled = !network_is_enabled();
  poller_id = thread->id;
}

void thread_wake(Thread *thread, Wake wake) {
  thread->state = RUNNABLE;
  thread->wake = wake;
}

bool thread_throttle(Thread *thread, ThreadState state) {
  thread->yields = true;
  poller_id = thread->id;
  if (++thread->idle_calls < MAX_IDLE_CALLS) return false;
  thread->deadline = deadline_after(MILLISECOND / 2);
  thread_wait(thread, state);
  thread->is_throttled = true;
  return true;
}

Thread *thread_find_poller(void) { return id_find_thread(poller_id); }
