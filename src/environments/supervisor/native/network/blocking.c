// Decides whether a call on a socket or a pipe proceeds, waits or fails.
#include "network.h"

#include <errno.h>
#include <fcntl.h>

bool io_is_blocking(int copy, uint64_t flags) {
  return !(flags & MSG_DONTWAIT) && !(fcntl(copy, F_GETFL) & O_NONBLOCK);
}

// Returns the deadline that SO_RCVTIMEO or SO_SNDTIMEO gives a call that starts to wait.
static Deadline find_deadline(Descriptor descriptor, short events) {
  int name = events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO;
  struct timeval time = {0};
  if (descriptor.socket != NULL)
    time = socket_option(descriptor.socket, SOL_SOCKET, name).value.time;
  else if (descriptor.socket_type != 0)
    getsockopt(descriptor.copy, SOL_SOCKET, name, &time, &(socklen_t){sizeof time});
  if ((time.tv_sec == 0 && time.tv_usec == 0) || time.tv_sec > INT32_MAX) return NO_DEADLINE;
  return deadline_after(time.tv_sec < 0 ? 0 : time.tv_sec * SECOND + time.tv_usec * MICROSECOND);
}

void io_wait(Thread *thread, Descriptor descriptor, short events, uint64_t flags, size_t progress) {
  bool is_blocking = io_is_blocking(descriptor.copy, flags);
  if (is_blocking && (thread->wake == WAKE_NONE || thread->wake == WAKE_READY)) {
    // Such a thread would be woken again and again, without the stops that the watchdog counts.
    if (thread->wake == WAKE_READY && polling_is_ready(descriptor.copy, events))
      unsupported("it blocks in system call %ld on a descriptor that is ready", call_number(thread));
    if (thread->wake == WAKE_NONE) thread->deadline = find_deadline(descriptor, events);
    polling_wait_for(thread, (int)argument(thread, 0), events);
  } else if (progress > 0) {
    call_return(thread, (long)progress);
  } else if (is_blocking && thread->wake == WAKE_SIGNAL) {
    // A call with a timeout is never restarted. See signal(7).
    if (thread->deadline.at == NEVER)
      call_interrupt(thread);
    else
      call_return(thread, -EINTR);
  } else if (thread->wake == WAKE_NONE && thread_throttle(thread, WAITS_FOR_DESCRIPTORS)) {
    polling_wait_for(thread, (int)argument(thread, 0), events);
    // Make the watchdog count this forced wait as polling, but only in a node program. Node programs are the programs
    // that run without the simulated network.
    thread->is_throttled = !network_is_enabled();
  } else {
    call_return(thread, -EAGAIN);
  }
}

bool io_await(Thread *thread, Descriptor descriptor, short events, uint64_t flags) {
  if (descriptor.copy < 0 || polling_is_ready(descriptor.copy, events)) return true;
  io_wait(thread, descriptor, events, flags, 0);
  return false;
}

long io_attempt(Thread *thread, int copy) {
  int flags = fcntl(copy, F_GETFL);
  fcntl(copy, F_SETFL, flags | O_NONBLOCK);
  long result = call_with(thread, 0, argument(thread, 0));
  fcntl(copy, F_SETFL, flags);
  return result;
}
