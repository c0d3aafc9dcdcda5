// The options of IPv4 sockets. All are accepted and can be read back, but only the timeouts and SO_REUSEADDR have an
// effect.
#include "network.h"

#include <errno.h>
#include <sys/socket.h>

// Returns the index of an option, or the number of options if it has not been set.
static size_t find(const SocketOptions *options, int level, int name) {
  size_t index = 0;
  while (index < options->count && (options->list[index].level != level || options->list[index].name != name)) index++;
  return index;
}

SocketOption socket_option(const Socket *socket, int level, int name) {
  size_t index = find(&socket->options, level, name);
  return index < socket->options.count ? socket->options.list[index] : (SocketOption){0};
}

bool socket_has_option(const Socket *socket, int name) {
  return socket_option(socket, SOL_SOCKET, name).value.number != 0;
}

Deadline socket_deadline(const Socket *socket, short events) {
  struct timeval time = socket_option(socket, SOL_SOCKET, events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO).value.time;
  if ((time.tv_sec == 0 && time.tv_usec == 0) || time.tv_sec > INT32_MAX) return NO_DEADLINE;
  return deadline_after(time.tv_sec < 0 ? 0 : time.tv_sec * SECOND + time.tv_usec % 1000000 * MICROSECOND);
}

void on_setsockopt(Thread *thread) {
  Socket *socket = descriptor_find(thread, (int)argument(thread, 0)).socket;
  if (socket == NULL) return;
  SocketOption option = {.level = (int)argument(thread, 1), .name = (int)argument(thread, 2)};
  socklen_t length = argument(thread, 4);
  size_t index = find(&socket->options, option.level, option.name);
  if (option.level == IPPROTO_IPV6 || index == COUNT(socket->options.list) || length > sizeof option.value) {
    call_return(thread, -ENOPROTOOPT);
  } else if (memory_read(thread, argument(thread, 3), &option.value, length)) {
    socket->options.list[index] = option;
    if (index == socket->options.count) socket->options.count++;
    call_return(thread, 0);
  } else {
    call_return(thread, -EFAULT);
  }
}
