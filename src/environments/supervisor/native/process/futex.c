// Futexes, except for those with priority inheritance. Waiters are woken in the order of their arrival, as in Linux.
#include "process.h"

#include <errno.h>
#include <linux/futex.h>
#include <time.h>

static uint64_t next_ticket;

// The futex in an argument of the current call.
static Futex futex_in(const Thread *thread, int index) {
  return (Futex){argument(thread, index), !(argument(thread, 1) & FUTEX_PRIVATE_FLAG), FUTEX_BITSET_MATCH_ANY, 0};
}

static bool waits_for(const Thread *waiter, const Thread *waker, Futex futex) {
  const Futex *own = &waiter->futex;
  if (waiter->state != WAITS_FOR_FUTEX || own->is_shared != futex.is_shared || !(own->mask & futex.mask)) return false;
  if (waiter->process == waker->process && own->address == futex.address) return true;
  if (!futex.is_shared || own->address % MIN_PAGE_BYTES != futex.address % MIN_PAGE_BYTES) return false;
  Region one;
  Region other;
  return region_find_shared(waker, futex.address, futex.address + 1, &one) &&
         region_find_shared(waiter, own->address, own->address + 1, &other) && one.device == other.device &&
         one.inode == other.inode &&
         futex.address - one.start + one.offset == own->address - other.start + other.offset;
}

// Returns the oldest waiter whose ticket is at least `first` and below `end`, or null.
static Thread *find_waiter(const Thread *waker, Futex futex, uint64_t first, uint64_t end) {
  Thread *oldest = NULL;
  for (size_t i = 0; i < thread_count; i++) {
    uint64_t ticket = threads[i]->futex.ticket;
    if (ticket < first || ticket >= end || !waits_for(threads[i], waker, futex)) continue;
    oldest = threads[i];
    end = ticket;
  }
  return oldest;
}

// Wakes up to `count` waiters. Like Linux, it wakes one even if `count` is not positive.
static long wake(const Thread *waker, Futex futex, int count) {
  long woken = 0;
  for (Thread *waiter; (waiter = find_waiter(waker, futex, 0, next_ticket)) != NULL;) {
    thread_wake(waiter, WAKE_READY);
    if (++woken >= count) break;
  }
  return woken;
}

// Returns 0 if the futex has the value in argument `index`, and otherwise a negative errno.
static long compare(const Thread *thread, int index) {
  uint32_t value = 0;
  if (!memory_read(thread, argument(thread, 0), &value, sizeof value)) return -EFAULT;
  return value == (uint32_t)argument(thread, index) ? 0 : -EAGAIN;
}

static long requeue(const Thread *thread, bool compares) {
  int to_wake = (int)argument(thread, 2);
  int to_move = (int)argument(thread, 3);
  if (to_wake < 0 || to_move < 0) return -EINVAL;
  long result = compares ? compare(thread, 5) : 0;
  if (result < 0) return result;
  if (to_wake > 0) result = wake(thread, futex_in(thread, 0), to_wake);
  for (uint64_t first = 0, end = next_ticket; to_move > 0; to_move--, result++) {
    Thread *waiter = find_waiter(thread, futex_in(thread, 0), first, end);
    if (waiter == NULL) break;
    if (waiter->process != thread->process) unsupported("it requeues the futex waiters of another process");
    first = waiter->futex.ticket + 1;
    if (!waits_for(waiter, thread, futex_in(thread, 4))) waiter->futex.ticket = next_ticket++;
    waiter->futex.address = argument(thread, 4);
  }
  return result;
}

// FUTEX_WAKE_OP. The kernel changes the second futex, and finds no waiters.
static long change_and_wake(Thread *thread) {
  int32_t old = 0;
  memory_read(thread, argument(thread, 4), &old, sizeof old);
  long error = call_with(thread, 2, 0);
  if (error < 0) return error;
  uint32_t code = argument(thread, 5);
  int32_t limit = (int32_t)(code << 20) >> 20;
  const bool comparisons[16] = {[FUTEX_OP_CMP_EQ] = old == limit,  [FUTEX_OP_CMP_NE] = old != limit,
                                [FUTEX_OP_CMP_LT] = (old < limit), [FUTEX_OP_CMP_LE] = old <= limit,
                                [FUTEX_OP_CMP_GT] = (old > limit), [FUTEX_OP_CMP_GE] = old >= limit};
  long woken = wake(thread, futex_in(thread, 0), (int)argument(thread, 2));
  return woken + (comparisons[code >> 24 & 15] ? wake(thread, futex_in(thread, 4), (int)argument(thread, 3)) : 0);
}

static void start_wait(Thread *thread, Futex futex, bool is_absolute) {
  if (argument(thread, 3) != 0) {
    Time time = 0;
    if (!time_read(thread, argument(thread, 3), 1, &time)) return;
    clockid_t clock = argument(thread, 1) & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    thread->deadline = is_absolute ? deadline_at(clock, time) : deadline_after(time);
  }
  long error = !is_absolute && (argument(thread, 1) & FUTEX_CLOCK_REALTIME) ? -ENOSYS : compare(thread, 2);
  if (error != 0) {
    thread->yields = true;
    call_return(thread, error);
    return;
  }
  thread->futex = futex;
  thread->futex.ticket = next_ticket++;
  thread_wait(thread, WAITS_FOR_FUTEX);
}

static void start_operation(Thread *thread) {
  int command = (int)argument(thread, 1) & FUTEX_CMD_MASK;
  bool requeues = command == FUTEX_REQUEUE || command == FUTEX_CMP_REQUEUE;
  Futex futex = futex_in(thread, 0);
  if (command == FUTEX_WAIT_BITSET || command == FUTEX_WAKE_BITSET) futex.mask = argument(thread, 5);
  // The kernel reports invalid arguments.
  if (futex.mask == 0 || (futex.address | (requeues ? argument(thread, 4) : 0)) % sizeof(uint32_t) != 0) return;
  if (command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET)
    start_wait(thread, futex, command == FUTEX_WAIT_BITSET);
  else if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET)
    call_return(thread, wake(thread, futex, (int)argument(thread, 2)));
  else if (requeues)
    call_return(thread, requeue(thread, command == FUTEX_CMP_REQUEUE));
  else if (command == FUTEX_WAKE_OP)
    call_return(thread, change_and_wake(thread));
  else
    unsupported("it uses the futex operation %d, which the supervisor does not emulate", command);
}

void on_futex(Thread *thread) {
  if (thread->wake == WAKE_NONE)
    start_operation(thread);
  else if (thread->wake == WAKE_SIGNAL && thread->deadline.at == NEVER)
    call_interrupt(thread);
  else
    call_return(thread, thread->wake == WAKE_READY ? 0 : thread->wake == WAKE_TIMEOUT ? -ETIMEDOUT : -EINTR);
}

// Wakes the thread that joins this one. It runs only after the kernel has cleared the futex. See set_tid_address(2).
void on_exit_thread(Thread *thread) {
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i]->state == WAITS_FOR_FUTEX && threads[i]->process == thread->process &&
        threads[i]->futex.address == thread->clear_tid)
      thread_wake(threads[i], WAKE_READY);
  thread_prepare_exit(thread);
}
