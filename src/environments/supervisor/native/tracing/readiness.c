// Asks the kernel whether the supervisor's copies of descriptors are ready, and makes threads wait for that.
#include "tracing.h"

#include <errno.h>

// The supervisor's copies of the watched descriptors, which it passes to the kernel for polling.
static Buffer copies;

void polling_resize_watches(Thread *thread, size_t count) {
  if (count != thread->watch_count) thread->watches = resize(thread->watches, count * sizeof *thread->watches);
  thread->watch_count = count;
}

void polling_add(int copy, short events) {
  buffer_append(&copies, &(struct pollfd){copy, events, 0}, sizeof(struct pollfd));
}

const struct pollfd *polling_check(void) {
  struct pollfd *list = (struct pollfd *)copies.bytes;
  while (copies.length > 0 && poll(list, copies.length / sizeof *list, 0) < 0)
    if (errno != EINTR) fail("poll");
  copies.length = 0;
  return list;
}

bool polling_is_ready(int copy, short events) {
  polling_add(copy, events);
  return polling_check()->revents != 0;
}

void polling_wait_for(Thread *thread, int number, short events) {
  polling_resize_watches(thread, 1);
  thread->watches[0] = (struct pollfd){number, events, 0};
  thread_wait(thread, WAITS_FOR_DESCRIPTORS);
}
