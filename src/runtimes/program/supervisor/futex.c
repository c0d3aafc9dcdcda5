// Futexes. The waiters are kept in the supervisor, and are woken in the order of their arrival.
#include "supervisor.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <time.h>

static uint64_t next_ticket;

static bool waits_at(const Thread *thread, Address address, uint32_t bits) {
  return thread->state == WAITS_FOR_FUTEX && thread->futex.address == address && (thread->futex.bits & bits) != 0;
}

int futex_wake(const Process *process, Address address, int count, uint32_t bits, bool shared) {
  // The supervisor does not know which memory is shared, so it wakes all candidates in other processes. Programs must
  // tolerate spurious wakeups.
  for (size_t i = 0; shared && i < thread_count; i++)
    if (threads[i]->process != process && threads[i]->state == WAITS_FOR_FUTEX && threads[i]->futex.shared)
      thread_wake(threads[i], WAKE_READY);

  int woken = 0;
  for (; woken < count; woken++) {
    Thread *first = NULL;
    for (size_t i = 0; i < thread_count; i++) {
      Thread *thread = threads[i];
      if (thread->process != process || !waits_at(thread, address, bits)) continue;
      if (first == NULL || thread->futex.ticket < first->futex.ticket) first = thread;
    }
    if (first == NULL) break;
    thread_wake(first, WAKE_READY);
  }
  return woken;
}

// Checks that the futex still has the expected value. If not, fails the call.
static bool has_value(Thread *thread, uint32_t expected) {
  uint32_t value = 0;
  int error = !memory_read(thread, argument(thread, 0), &value, sizeof value) ? EFAULT : value != expected ? EAGAIN : 0;
  if (error != 0) call_return(thread, -error);
  return error == 0;
}

static void start_wait(Thread *thread, int operation, uint32_t bits) {
  if (!has_value(thread, argument(thread, 2))) return;
  if (argument(thread, 3) != 0) {
    Time time = 0;
    if (!time_read(thread, argument(thread, 3), 1, &time)) return;
    clockid_t clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    thread->deadline = (operation & FUTEX_CMD_MASK) == FUTEX_WAIT ? deadline_after(time) : deadline_at(clock, time);
  }
  thread->futex.address = argument(thread, 0);
  thread->futex.bits = bits;
  thread->futex.shared = !(operation & FUTEX_PRIVATE_FLAG);
  thread->futex.ticket = next_ticket++;
  thread_wait(thread, WAITS_FOR_FUTEX);
}

static void finish_wait(Thread *thread) {
  if (thread->wake == WAKE_SIGNAL && thread->deadline.at == NEVER)
    call_interrupt(thread);
  else
    call_return(thread, thread->wake == WAKE_READY ? 0 : thread->wake == WAKE_TIMEOUT ? -ETIMEDOUT : -EINTR);
}

void on_futex(Thread *thread) {
  if (thread->wake != WAKE_NONE) {
    finish_wait(thread);
    return;
  }
  Address address = argument(thread, 0);
  int operation = (int)argument(thread, 1);
  int command = operation & FUTEX_CMD_MASK;
  int count = (int)argument(thread, 2);
  bool shared = !(operation & FUTEX_PRIVATE_FLAG);
  uint32_t bits = command == FUTEX_WAIT_BITSET || command == FUTEX_WAKE_BITSET ? argument(thread, 5) : UINT32_MAX;
  switch (command) {
  case FUTEX_WAIT:
  case FUTEX_WAIT_BITSET:
    start_wait(thread, operation, bits);
    break;
  case FUTEX_WAKE:
  case FUTEX_WAKE_BITSET:
    call_return(thread, futex_wake(thread->process, address, count > 0 ? count : 1, bits, shared));
    break;
  case FUTEX_REQUEUE:
  case FUTEX_CMP_REQUEUE:
    // Requeueing only saves wakeups, so all waiters are woken instead.
    if (command == FUTEX_REQUEUE || has_value(thread, argument(thread, 5)))
      call_return(thread, futex_wake(thread->process, address, INT_MAX, bits, shared));
    break;
  default:
    unsupported("it uses the futex operation %d, which the supervisor does not emulate", command);
  }
}
