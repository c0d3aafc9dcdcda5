// Waiting for descriptors: poll, select and epoll. The supervisor asks the kernel about its copies of the descriptors.
#include "process.h"

#include <errno.h>
#include <string.h>
#include <sys/syscall.h>

enum { MAX_WATCHES = 65536 };

// Sets `revents` for each descriptor that the thread watches, and returns how many descriptors have events.
static int check_watches(Thread *thread) {
  for (size_t i = 0; i < thread->watch_count; i++)
    polling_add(descriptor_find(thread, thread->watches[i].fd).copy, thread->watches[i].events);
  const struct pollfd *results = polling_check();
  int ready = 0;
  for (size_t i = 0; i < thread->watch_count; i++) {
    struct pollfd *watch = &thread->watches[i];
    Descriptor descriptor = descriptor_cached(thread->process, watch->fd);
    if (descriptor.copy >= 0 || watch->fd < 0)
      watch->revents = results[i].revents;
    else
      watch->revents =
          (short)(descriptor.kind == DESCRIPTOR_UNKNOWN ? POLLNVAL
                                                        : watch->events & (POLLIN | POLLOUT | POLLRDNORM | POLLWRNORM));
    ready += watch->revents != 0;
  }
  return ready;
}

// Starts the timeout that is given in argument `index`. If `unit` is 0, the argument is a number of milliseconds.
// Otherwise it points to a timespec or timeval whose fractional part is in `unit`. Returns false if the call has
// failed.
static bool start_timeout(Thread *thread, int index, Time unit) {
  uint64_t value = argument(thread, index);
  Time timeout = (int)value * MILLISECOND;
  if (unit == 0 ? timeout < 0 : value == 0) return true;
  if (unit != 0 && !time_read(thread, value, unit, &timeout)) return false;
  thread->deadline = deadline_after(timeout);
  return true;
}

// Makes the thread keep waiting because none of its descriptors is ready. Returns false if the call has timed out.
static bool keep_waiting(Thread *thread) {
  if (thread->wake == WAKE_SIGNAL) {
    if (thread->has_wait_mask)
      signals_interrupt_with_mask(thread);
    else
      call_return(thread, -EINTR);
    return true;
  }
  if (deadline_remaining(thread->deadline) == 0)
    return thread->wake == WAKE_NONE && thread_throttle(thread, WAITS_FOR_DESCRIPTORS);
  thread_wait(thread, WAITS_FOR_DESCRIPTORS);
  return true;
}

static void write_remaining_time(const Thread *thread, int index, Time unit) {
  if (thread->wake == WAKE_NONE || argument(thread, index) == 0) return;
  time_write(thread, argument(thread, index), unit,
             thread->wake == WAKE_TIMEOUT ? 0 : deadline_remaining(thread->deadline));
}

// Handles poll and ppoll.
void on_poll(Thread *thread) {
  bool is_ppoll = call_number(thread) == SYS_ppoll;
  size_t count = (unsigned)argument(thread, 1);
  size_t bytes = count * sizeof(struct pollfd);
  if (thread->wake == WAKE_NONE) {
    if (count > MAX_WATCHES) unsupported("it polls more than %d descriptors at once", MAX_WATCHES);
    polling_resize_watches(thread, count);
    // The kernel reports an invalid address.
    if (!memory_read(thread, argument(thread, 0), thread->watches, bytes)) return;
    if (!start_timeout(thread, 2, is_ppoll ? 1 : 0)) return;
    if (is_ppoll) signals_read_wait_mask(thread, argument(thread, 3));
  }
  if (is_ppoll) write_remaining_time(thread, 2, 1);
  int ready = check_watches(thread);
  if (ready == 0 && keep_waiting(thread)) return;
  call_return_bytes(thread, ready, argument(thread, 0), thread->watches, bytes);
}

// The events that correspond to the three sets of select.
static const short requested_events[3] = {POLLIN, POLLOUT, POLLPRI};
static const short reported_events[3] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};

typedef uint64_t DescriptorSet[MAX_WATCHES / 64];

static size_t set_bytes(const Thread *thread) { return ((unsigned)argument(thread, 0) + 63UL) / 64 * sizeof(uint64_t); }

static void read_sets(Thread *thread) {
  int limit = (int)argument(thread, 0);
  if (limit > MAX_WATCHES) unsupported("it polls more than %d descriptors at once", MAX_WATCHES);
  polling_resize_watches(thread, 0);
  for (int kind = 0; kind < 3; kind++) {
    DescriptorSet set;
    Address address = argument(thread, 1 + kind);
    if (address == 0 || !memory_read(thread, address, set, set_bytes(thread))) continue;
    for (int number = 0; number < limit; number++) {
      if (!(set[number / 64] >> number % 64 & 1)) continue;
      polling_resize_watches(thread, thread->watch_count + 1);
      thread->watches[thread->watch_count - 1] = (struct pollfd){number, requested_events[kind], 0};
    }
  }
}

// Whether a descriptor has an event that select reports. Stops watching those with only another event, such as a
// hangup, which would end every wait at once.
static bool check_sets(Thread *thread) {
  bool is_ready = false;
  check_watches(thread);
  for (size_t i = 0; i < thread->watch_count; i++) {
    struct pollfd *watch = &thread->watches[i];
    int kind = 0;
    while (requested_events[kind] != watch->events) kind++;
    if (watch->revents & (reported_events[kind] | POLLNVAL))
      is_ready = true;
    else if (watch->revents != 0)
      watch->fd = -1;
  }
  return is_ready;
}

// Writes the ready descriptors to the sets, and returns the result of the call.
static int write_sets(const Thread *thread) {
  for (size_t i = 0; i < thread->watch_count; i++)
    if (thread->watches[i].revents & POLLNVAL) return -EBADF;
  int ready = 0;
  for (int kind = 0; kind < 3; kind++) {
    if (argument(thread, 1 + kind) == 0) continue;
    DescriptorSet set;
    memset(set, 0, set_bytes(thread));
    for (size_t i = 0; i < thread->watch_count; i++) {
      const struct pollfd *watch = &thread->watches[i];
      if (watch->events != requested_events[kind] || !(watch->revents & reported_events[kind])) continue;
      set[watch->fd / 64] |= (uint64_t)1 << watch->fd % 64;
      ready++;
    }
    if (!memory_write(thread, argument(thread, 1 + kind), set, set_bytes(thread))) return -EFAULT;
  }
  return ready;
}

// Handles select and pselect6.
void on_select(Thread *thread) {
  bool is_pselect = call_number(thread) == SYS_pselect6;
  Time unit = is_pselect ? 1 : MICROSECOND;
  if (thread->wake == WAKE_NONE) {
    if ((int)argument(thread, 0) < 0) return;
    read_sets(thread);
    if (!start_timeout(thread, 4, unit)) return;
    Address mask = 0;
    if (is_pselect && argument(thread, 5) != 0) memory_read(thread, argument(thread, 5), &mask, sizeof mask);
    signals_read_wait_mask(thread, mask);
  }
  write_remaining_time(thread, 4, unit);
  if (!check_sets(thread) && keep_waiting(thread)) return;
  call_return(thread, write_sets(thread));
}

// Handles epoll_wait, epoll_pwait and epoll_pwait2. The kernel executes the call once it has events.
void on_epoll_wait(Thread *thread) {
  if (thread->wake == WAKE_NONE) {
    // The kernel reports invalid arguments.
    if (!descriptor_find(thread, (int)argument(thread, 0)).is_epoll || (int)argument(thread, 2) <= 0) return;
    long number = call_number(thread);
    polling_resize_watches(thread, 1);
    thread->watches[0] = (struct pollfd){(int)argument(thread, 0), POLLIN, 0};
    if (!start_timeout(thread, 3, number == SYS_epoll_wait || number == SYS_epoll_pwait ? 0 : 1)) return;
    if (number != SYS_epoll_wait) signals_read_wait_mask(thread, argument(thread, 4));
  }
  if (check_watches(thread) == 0 && !keep_waiting(thread)) call_return(thread, 0);
}
