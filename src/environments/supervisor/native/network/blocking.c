// Decides whether a call on a socket or a pipe proceeds, waits or fails.
#include "network.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>

bool io_is_blocking(int copy, uint64_t flags) {
  return !(flags & MSG_DONTWAIT) && !(fcntl(copy, F_GETFL) & O_NONBLOCK);
}

bool io_await(Thread *thread, Descriptor descriptor, short events, uint64_t flags) {
  if (descriptor.copy < 0 || polling_is_ready(descriptor.copy, events)) return true;
  if (!io_is_blocking(descriptor.copy, flags)) {
    if (thread->wake == WAKE_NONE && thread_throttle(thread, WAITS_FOR_DESCRIPTORS))
      polling_wait_for(thread, (int)argument(thread, 0), events);
    else
      call_return(thread, -EAGAIN);
  } else if (thread->wake == WAKE_SIGNAL) {
    call_interrupt(thread);
  } else if (thread->wake == WAKE_TIMEOUT) {
    call_return(thread, -EAGAIN);
  } else {
    if (descriptor.socket != NULL && thread->wake == WAKE_NONE)
      thread->deadline = socket_deadline(descriptor.socket, events);
    polling_wait_for(thread, (int)argument(thread, 0), events);
  }
  return false;
}
