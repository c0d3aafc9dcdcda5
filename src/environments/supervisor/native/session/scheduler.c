// Runs one thread at a time. A thread keeps its turn until it waits or yields, and the seed picks the next one.
#include "session.h"

#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
  // If threads keep making system calls without waiting, the clock advances by a millisecond for every this many stops.
  STOPS_PER_MILLISECOND = 10000,
  MAX_STOPS_WITHOUT_WAITING = 500000,
  // The delay of a thread in a busy-wait loop doubles up to this many times.
  MAX_SPIN_DOUBLINGS = 11,
  // After this many delays, which take 4.5 s, the watchdog reports the thread.
  MAX_SPINS_IN_A_ROW = 32,
  // It also reports a thread that keeps returning to its loop, because each detection takes real time.
  MAX_SPINS = 100,
};

// The program's clock may run this far ahead of harness before the step ends.
#define MAX_LEAD MILLISECOND
// The maximum delay of a preempted thread. The delay is needed because runtimes such as Go's switch to other work only
// after some time has passed.
#define MAX_PREEMPTION_DELAY (200 * MICROSECOND)
#define MIN_SPIN_DELAY (100 * MICROSECOND)

static long stops_without_waiting;
static uint32_t preemption_period;

void scheduler_set_preemption(uint32_t period) { preemption_period = period; }

static void handle_call(Thread *thread) {
  const int idle_calls = thread->idle_calls;
  syscalls_handle(thread);
  thread->wake = WAKE_NONE;
  // With a free clock, only an unbroken series of idle calls puts a thread to sleep.
  if (thread->state != RUNNABLE || (clock_is_free() && thread->idle_calls == idle_calls)) thread->idle_calls = 0;
}

static void preempt(Thread *thread) {
  thread->state = PREEMPTED;
  thread->call_postponed = true;
  thread->deadline = deadline_after((Time)random_choice(MAX_PREEMPTION_DELAY));
  // Keeps the watchdog from counting the preemption as a voluntary wait.
  thread->is_throttled = true;
}

static void stall(Thread *thread) {
  thread->state = PREEMPTED;
  thread->call_postponed = true;
  thread->is_throttled = false;
}

// Returns false if the stop must be ignored.
static bool start_call(Thread *thread) {
  registers_load(thread);
  const StallOutcome outcome = stalls_check(thread);
  if (outcome == STALL_IGNORE_STOP) return false;
  thread->deadline = NO_DEADLINE;
  thread->has_wait_mask = false;
  thread->awaited_signals = 0;
  thread->written = 0;
  thread->spins_in_a_row = 0;
  // If the turn has lasted too long, end it now and handle the call in the thread's next turn, because other threads
  // could change the call's outcome.
  thread->call_postponed = clock_lead() >= MAX_LEAD;
  if (outcome == STALL_HOLD)
    stall(thread);
  else if (thread->call_postponed)
    thread->yields = true;
  else if (preemption_period != 0 && !syscalls_is_probe(thread) && random_choice(preemption_period) == 0)
    preempt(thread);
  else
    handle_call(thread);
  return true;
}

static void finish_clone(Thread *thread) {
  if (!call_finish(thread)) return;
  thread->registers.result = thread->clone_result;
  thread->clone_result = 0;
  registers_store(thread, &thread->registers);
}

// Handles a stop other than at a system call, and returns the signal with which the thread continues.
static int handle_stop(Thread *thread, int status) {
  switch (status >> 16) {
  case PTRACE_EVENT_CLONE:
  case PTRACE_EVENT_FORK:
  case PTRACE_EVENT_VFORK:
    thread_cloned(thread);
    return 0;
  case PTRACE_EVENT_EXEC:
    exec_prepare(thread);
    debug_set_breakpoints(thread);
    return 0;
  default:
    if (WSTOPSIG(status) == SIGTRAP && debug_handle_trap(thread)) return 0;
    return signal_intercept(thread, WSTOPSIG(status));
  }
}

static void count_stop(const Thread *thread) {
  if (++stops_without_waiting % STOPS_PER_MILLISECOND != 0) return;
  if (stops_without_waiting >= MAX_STOPS_WITHOUT_WAITING)
    watchdog_stop_spin(thread, "it made %d system calls without ever waiting", MAX_STOPS_WITHOUT_WAITING);
  clock_advance_to(clock_now() + MILLISECOND);
}

static void delay_spinning(Thread *thread) {
  thread->state = SPINS;
  thread->spins++;
  int count = thread->spins_in_a_row++;
  thread->deadline = deadline_after(MIN_SPIN_DELAY << (count < MAX_SPIN_DOUBLINGS ? count : MAX_SPIN_DOUBLINGS));
  watchdog_reset();
}

// Lets the thread run until it stops, dies or is delayed in a busy-wait loop. Returns the wait status of the stop. The
// watchdog's interruptions come at real times, so they must leave no other trace.
static int resume(Thread *thread, int signal) {
  for (;; signal = 0) {
    ptrace(PTRACE_CONT, thread->tid, 0, signal);
    thread->may_be_interrupted = disk_is_enabled() && thread_count > 1 && thread->spins_in_a_row < MAX_SPINS_IN_A_ROW &&
                                 thread->spins < MAX_SPINS;
    int status = thread_await(thread);
    thread->may_be_interrupted = false;
    if (!thread->is_interrupted || thread->state == GONE) return status;
    if (status >> 16 == PTRACE_EVENT_SECCOMP) {
      // Take the signal first, so that it cannot interrupt the call.
      registers_load(thread);
      call_rewind(thread);
      continue;
    }
    if (status >> 8 != SIGSTOP) return status;
    if (spin_stop(thread, &status)) delay_spinning(thread);
    thread->is_interrupted = false;
    if (status != 0 || thread->state != RUNNABLE) return status;
  }
}

static void run_turn(Thread *thread) {
  placement_follow(thread);
  if (thread->call_postponed) {
    thread->wake = WAKE_NONE;
    thread->deadline = NO_DEADLINE;
  }
  if (thread->wake != WAKE_NONE || thread->call_postponed) handle_call(thread);
  thread->call_postponed = false;
  int signal = 0;
  thread->yields = watch_is_halted();
  while (thread->state == RUNNABLE && !thread->yields) {
    if (thread->clone_result != 0) {
      finish_clone(thread);
      continue;
    }
    int status = resume(thread, signal);
    if (thread->state != RUNNABLE) return;
    const bool is_call = status >> 16 == PTRACE_EVENT_SECCOMP;
    signal = is_call ? 0 : handle_stop(thread, status);
    if (!is_call || start_call(thread)) count_stop(thread);
    watchdog_check_usage(thread);
  }
}

static Thread *pick_runnable(void) {
  size_t count = 0;
  for (size_t i = 0; i < thread_count; i++) count += threads[i]->state == RUNNABLE;
  if (count == 0) return NULL;
  size_t skip = random_choice(count);
  for (size_t i = 0;; i++)
    if (threads[i]->state == RUNNABLE && skip-- == 0) return threads[i];
}

// Polls the output streams and the descriptors that threads wait for. Returns true if it drained any output, because
// that may have made another descriptor ready.
static bool poll_streams_and_threads(void) {
  for (int stream = STDOUT_FILENO; stream < STREAM_COUNT; stream++) polling_add(streams_output_pipe(stream), POLLIN);
  polling_add(sockets_descriptor(), POLLIN);
  for (size_t i = 0; i < thread_count; i++) {
    const Thread *thread = threads[i];
    for (size_t j = 0; thread->state == WAITS_FOR_DESCRIPTORS && j < thread->watch_count; j++)
      polling_add(descriptor_cached(thread->process, thread->watches[j].fd).copy, thread->watches[j].events);
  }
  const struct pollfd *result = polling_check();
  bool drained = false;
  for (int stream = STDOUT_FILENO; stream < STREAM_COUNT; stream++, result++)
    if (result->revents & POLLIN) drained |= streams_drain(stream);
  if (result++->revents & POLLIN) drained |= sockets_drain();
  for (size_t i = 0; i < thread_count; i++) {
    Thread *thread = threads[i];
    if (thread->state != WAITS_FOR_DESCRIPTORS) continue;
    for (size_t j = 0; j < thread->watch_count; j++, result++)
      if (result->revents != 0) thread_wake(thread, WAKE_READY);
  }
  return drained;
}

#define SHARED_POLL_INTERVAL (100 * MILLISECOND)

// Wakes the threads whose wait is over. Returns the earliest deadline that remains.
static Time wake_threads(void) {
  Time earliest = timers_fire();
  // Another service may make a descriptor ready through a shared volume, as with inotify. No event announces that.
  if (root_has_shared_mount() && earliest - clock_now() > SHARED_POLL_INTERVAL)
    earliest = clock_now() + SHARED_POLL_INTERVAL;
  streams_feed();
  sockets_flush();
  while (poll_streams_and_threads()) continue;
  for (size_t i = 0; i < thread_count; i++) {
    if (threads[i]->state == RUNNABLE) continue;
    Time deadline = deadline_monotonic(threads[i]->deadline);
    if (deadline <= clock_now())
      thread_wake(threads[i], threads[i]->state == SPINS ? WAKE_NONE : WAKE_TIMEOUT);
    else if (deadline < earliest)
      earliest = deadline;
  }
  return earliest;
}

static bool is_any_throttled(void) {
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i]->is_throttled) return true;
  return false;
}

Time scheduler_run(void) {
  // Non-futex waits are checked only when no thread can run or a thread has yielded, because the check costs a system
  // call.
  bool check_waits = true;
  pid_t last_id = 0;
  while (clock_lead() < MAX_LEAD && !watch_is_halted()) {
    Time earliest = check_waits ? wake_threads() : NEVER;
    Thread *thread = check_waits ? signals_wake_thread() : NULL;
    if (thread == NULL) thread = pick_runnable();
    if (thread != NULL) {
      thread_count_turn(thread->id == last_id);
      last_id = thread->id;
      run_turn(thread);
      check_waits = thread->yields;
      threads_sweep();
    } else if (!check_waits) {
      check_waits = true;
    } else if (earliest - clock_now() <= LOOKAHEAD - clock_lead()) {
      clock_advance_to(earliest);
    } else {
      stops_without_waiting = 0;
      watchdog_count_step(!is_any_throttled());
      return clock_step_for(earliest);
    }
  }
  if (watch_is_halted()) {
    // Deliver what the program has sent before its last call.
    while (poll_streams_and_threads()) continue;
    return NEVER;
  }
  // Reset the count if time passed with only a few stops, as it does when a thread spins on the clock. Only the
  // watchdog limits such a thread.
  if (stops_without_waiting < STOPS_PER_MILLISECOND) stops_without_waiting = 0;
  watchdog_count_step(false);
  return clock_step_for(clock_now());
}
