// Futexes. Only waits stop a thread. A waiter is woken once its futex no longer has the expected value.
//
// Wake calls go to the kernel, where they find no waiters. To the program, a waiter thus looks like a thread that was
// delayed just before its call, which every user of futexes must tolerate. This saves a stop per wakeup, and covers
// futexes in shared memory and those that the kernel changes when a thread exits.
#include "process.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <sys/uio.h>
#include <time.h>

// Wakes the waiter at `index` only if it is the oldest waiter on its futex. That thread may restore the futex's value,
// in which case the other waiters keep waiting.
static void wake_if_first(Thread *const *waiters, const bool *changed, size_t count, size_t index) {
  for (size_t i = 0; i < count; i++)
    if (changed[i] && waiters[i]->futex.address == waiters[index]->futex.address &&
        waiters[i]->futex.ticket < waiters[index]->futex.ticket)
      return;
  thread_wake(waiters[index], WAKE_READY);
}

// Checks the futexes of several waiters in one process, reading all their values with a single system call.
static void check_waiters(Thread *const *waiters, size_t count) {
  static struct iovec remote[IOV_MAX];
  static uint32_t values[IOV_MAX];
  static bool changed[IOV_MAX];
  for (size_t i = 0; i < count; i++) remote[i] = (struct iovec){(void *)waiters[i]->futex.address, sizeof *values};
  struct iovec local = {values, count * sizeof *values};
  ssize_t bytes = process_vm_readv(waiters[0]->tid, &local, 1, remote, count, 0);
  // The read stops at the first unmapped futex, whose waiter is then woken.
  size_t readable = bytes < 0 ? 0 : bytes / sizeof *values;
  for (size_t i = 0; i < count; i++) changed[i] = i < readable ? values[i] != waiters[i]->futex.value : i == readable;
  for (size_t i = 0; i < count; i++)
    if (changed[i]) wake_if_first(waiters, changed, count, i);
}

void futex_wake_threads(void) {
  static Thread *waiters[IOV_MAX];
  size_t count = 0;
  for (size_t i = 0; i < thread_count; i++) {
    if (threads[i]->state != WAITS_FOR_FUTEX) continue;
    if (count == IOV_MAX || (count > 0 && waiters[0]->process != threads[i]->process)) {
      check_waiters(waiters, count);
      count = 0;
    }
    waiters[count++] = threads[i];
  }
  if (count > 0) check_waiters(waiters, count);
}

// Starts a futex wait. It does not compare the futex with the expected value, because the scheduler calls
// futex_wake_threads next, which does.
static void start_wait(Thread *thread) {
  static uint64_t next_ticket;
  int operation = (int)argument(thread, 1);
  int command = operation & FUTEX_CMD_MASK;
  if (command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET)
    unsupported("it uses the futex operation %d, which the supervisor does not emulate", command);
  if (argument(thread, 3) != 0) {
    Time time = 0;
    if (!time_read(thread, argument(thread, 3), 1, &time)) return;
    clockid_t clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    thread->deadline = command == FUTEX_WAIT ? deadline_after(time) : deadline_at(clock, time);
  }
  thread->futex.address = argument(thread, 0);
  thread->futex.value = argument(thread, 2);
  thread->futex.ticket = next_ticket++;
  thread_wait(thread, WAITS_FOR_FUTEX);
}

void on_futex(Thread *thread) {
  if (thread->wake == WAKE_NONE)
    start_wait(thread);
  else if (thread->wake == WAKE_SIGNAL && thread->deadline.at == NEVER)
    call_interrupt(thread);
  else
    call_return(thread, thread->wake == WAKE_READY ? 0 : thread->wake == WAKE_TIMEOUT ? -ETIMEDOUT : -EINTR);
}
