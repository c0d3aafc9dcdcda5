// Waiting for file locks. The kernel keeps the locks, and a waiting thread tries again at intervals.
#include "process.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>

#define RETRY_INTERVAL (5 * MILLISECOND)

// Tries to take the lock, by executing the call with the non-blocking `command` as its second argument.
static void try_lock(Thread *thread, uint64_t command) {
  long result = call_with(thread, 1, command);
  if (result != -EAGAIN) {
    call_return(thread, result);
  } else if (thread->wake == WAKE_SIGNAL) {
    call_interrupt(thread);
  } else {
    thread->deadline = deadline_after(RETRY_INTERVAL);
    thread_wait(thread, WAITS_FOR_TIME);
  }
}

void on_flock(Thread *thread) {
  if (!(argument(thread, 1) & (LOCK_NB | LOCK_UN))) try_lock(thread, argument(thread, 1) | LOCK_NB);
}

void on_fcntl(Thread *thread) {
  int command = (int)argument(thread, 1);
  if (command == F_SETLKW) try_lock(thread, F_SETLK);
  if (command == F_OFD_SETLKW) try_lock(thread, F_OFD_SETLK);
}
