// The options of IPv4 sockets. All are accepted and can be read back, but only the timeouts and SO_REUSEADDR have an
// effect.
#include "supervisor.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

enum { REPORTED_BUFFER_BYTES = 212992, SEGMENT_BYTES = 1460 };

// Returns the index of an option, or the number of options if it has not been set.
static size_t find(const SocketOptions *options, int level, int name) {
  size_t index = 0;
  while (index < options->count && (options->list[index].level != level || options->list[index].name != name)) index++;
  return index;
}

static SocketOption stored(const Socket *socket, int level, int name) {
  size_t index = find(&socket->options, level, name);
  return index < socket->options.count ? socket->options.list[index] : (SocketOption){0};
}

bool socket_has_option(const Socket *socket, int name) { return stored(socket, SOL_SOCKET, name).value.number != 0; }

Deadline socket_deadline(const Socket *socket, short events) {
  struct timeval time = stored(socket, SOL_SOCKET, events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO).value.time;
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

// Returns the default value of a SOL_SOCKET option, which applies if the program has not set the option.
static int socket_level_value(Descriptor descriptor, int name) {
  const Socket *socket = descriptor.socket;
  switch (name) {
  case SO_ERROR:
    return socket_take_error(descriptor);
  case SO_DOMAIN:
    return AF_INET;
  case SO_TYPE:
    return socket->type;
  case SO_PROTOCOL:
    return socket->type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  case SO_ACCEPTCONN:
    return socket->state == SOCKET_LISTENING;
  case SO_SNDBUF:
  case SO_RCVBUF:
    return REPORTED_BUFFER_BYTES;
  default:
    return 0;
  }
}

static socklen_t value_length(int level, int name) {
  if (level == IPPROTO_IP && name == IP_OPTIONS) return 0;
  if (level == IPPROTO_TCP && name == TCP_INFO) return sizeof(struct tcp_info);
  if (level == SOL_SOCKET && name == SO_LINGER) return sizeof(struct linger);
  return level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO) ? sizeof(struct timeval) : sizeof(int);
}

void on_getsockopt(Thread *thread) {
  static const uint8_t tcp_states[] = {[SOCKET_NEW] = TCP_CLOSE,
                                       [SOCKET_LISTENING] = TCP_LISTEN,
                                       [SOCKET_CONNECTING] = TCP_SYN_SENT,
                                       [SOCKET_CONNECTED] = TCP_ESTABLISHED,
                                       [SOCKET_CLOSED] = TCP_CLOSE};
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  int level = (int)argument(thread, 1);
  int name = (int)argument(thread, 2);
  if (descriptor.socket == NULL) {
    if (level == SOL_SOCKET && name == SO_PEERCRED) local_peer_credentials(thread, descriptor.copy);
    return;
  }
  SocketOption option = stored(descriptor.socket, level, name);
  if (option.name == 0 && level == SOL_SOCKET) option.value.number = socket_level_value(descriptor, name);
  if (option.name == 0 && level == IPPROTO_TCP && name == TCP_MAXSEG) option.value.number = SEGMENT_BYTES;
  const struct tcp_info info = {.tcpi_state = tcp_states[descriptor.socket->state]};
  const void *value = level == IPPROTO_TCP && name == TCP_INFO ? (const void *)&info : &option.value;
  // If the option's value does not fit in the buffer, report the truncated length. Calls that return an address report
  // the full length instead.
  socklen_t length = value_length(level, name);
  socklen_t space = length;
  memory_read(thread, argument(thread, 4), &space, sizeof space);
  socket_return_value(thread, 0, 3, value, length < space ? length : space);
}
