// UDP sockets. A datagram to this host arrives at once, and harness carries the others.
#include "network.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

enum { MAX_V4_BYTES = 65507, MAX_V6_BYTES = 65527 };

// In a socket's input, each of these is followed by its payload.
typedef struct {
  Endpoint from;
  Endpoint to;
  size_t length;
} Datagram;

// Returns the socket that matches most closely, or null. Sockets with SO_REUSEPORT share the senders among them.
static Socket *find_socket(Endpoint local, Endpoint peer) {
  Socket *best = NULL;
  int best_score = 0;
  unsigned ties = 0;
  for (size_t i = 0; i < socket_count; i++) {
    Socket *socket = sockets[i];
    if (socket->type != SOCK_DGRAM || socket->local.port != local.port || !socket_covers(socket, local.ip)) continue;
    if (socket->peer.port != 0 && !endpoint_equals(socket->peer, peer)) continue;
    int score = 4 * !ip_is_any(socket->local.ip) + 2 * (socket->peer.port != 0) + (socket->family == AF_INET);
    if (score < best_score) continue;
    ties = score == best_score ? ties + 1 : 1;
    best_score = score;
    if (!socket_number(socket, SOL_SOCKET, SO_REUSEPORT) || (peer.port + peer.ip.s6_addr[15]) % ties == 0)
      best = socket;
  }
  return best;
}

// Returns false if the port is closed. A full receive buffer drops the datagram.
static bool deliver(Datagram datagram, const char *payload) {
  Socket *socket = find_socket(datagram.to, datagram.from);
  if (socket == NULL) return false;
  if (socket_unread(socket) > (size_t)socket_number(socket, SOL_SOCKET, SO_RCVBUF)) return true;
  buffer_append(&socket->input, &datagram, sizeof datagram);
  buffer_append(&socket->input, payload, datagram.length);
  pair_signal_input(&socket->pair);
  return true;
}

// Tells a connected socket that its peer's port is closed.
static void refuse(Endpoint local, Endpoint peer) {
  Socket *socket = find_socket(local, peer);
  if (socket == NULL || socket->peer.port == 0) return;
  socket->error = ECONNREFUSED;
  pair_signal_input(&socket->pair);
}

static void report(EventKind kind, Datagram datagram, const char *payload) {
  char text[160];
  int length =
      snprintf(text, sizeof text, "%s %s\n", endpoint_format(datagram.to).text, endpoint_format(datagram.from).text);
  char *bytes = channel_add_event(kind, DATAGRAM_STREAM, length + datagram.length);
  memcpy(mempcpy(bytes, text, length), payload, datagram.length);
}

void udp_handle(const Event *event) {
  char text[160] = {0};
  char *rest = memcpy(text, event->bytes, MIN(event->length, sizeof text - 1));
  const Endpoint to = endpoint_parse(&rest);
  const Endpoint from = endpoint_parse(&rest);
  if (event->kind == EVENT_UNREACHABLE)
    refuse(to, from);
  else if (!deliver((Datagram){from, to, event->length - (rest - text)}, event->bytes + (rest - text)))
    report(EVENT_UNREACHABLE, (Datagram){to, from, 0}, "");
}

// An IPv6 socket also takes IPv4 addresses in their own form.
static int read_destination(const Thread *thread, const Socket *socket, Address address, socklen_t length,
                            Endpoint *to) {
  int family = endpoint_family(thread, address, length) == AF_INET ? AF_INET : socket->family;
  return endpoint_read(thread, address, length, family, to);
}

int udp_connect(const Thread *thread, Socket *socket) {
  int family = endpoint_family(thread, argument(thread, 1), argument(thread, 2));
  if (family == AF_UNSPEC) {
    socket->peer = (Endpoint){0};
    socket->local = socket->bound;
    return 0;
  }
  if (socket->local.port == 0 && socket_bind(socket, socket->local) != 0) return EAGAIN;
  if (family == AF_INET && socket_number(socket, IPPROTO_IPV6, IPV6_V6ONLY)) return EAFNOSUPPORT;
  Endpoint peer;
  Ip source;
  int error = read_destination(thread, socket, argument(thread, 1), argument(thread, 2), &peer);
  if (error == 0) error = socket_route(socket, &peer.ip, &source);
  if (error != 0) return error;
  socket->local.ip = source;
  socket->peer = peer;
  return 0;
}

// Takes effect even if it fails, which programs use to wake a thread that reads.
int udp_shutdown(Socket *socket, int how) {
  socket->input_ended |= how != SHUT_WR;
  socket->output_ended |= how != SHUT_RD;
  pair_signal_shutdown(socket);
  return socket->peer.port == 0 ? ENOTCONN : 0;
}

// Sets the endpoints of a datagram. Returns 0 or an errno.
static int address_datagram(const Thread *thread, const Socket *socket, const struct msghdr *header,
                            Datagram *datagram) {
  datagram->from = socket->local;
  datagram->to = socket->peer;
  bool has_name = header->msg_name != NULL && header->msg_namelen > 0;
  int error =
      has_name ? read_destination(thread, socket, (Address)header->msg_name, header->msg_namelen, &datagram->to) : 0;
  if (error != 0) return error;
  if (datagram->to.port == 0) return has_name ? EINVAL : EDESTADDRREQ;
  if (!ip_is_group(datagram->to.ip)) return socket_route(socket, &datagram->to.ip, &datagram->from.ip);
  report_refusal("a UDP broadcast or multicast");
  return ENETUNREACH;
}

long udp_send(const Thread *thread, Descriptor descriptor, const Message *message) {
  static char payload[MAX_V6_BYTES];
  Socket *socket = descriptor.socket;
  if (socket->local.port == 0 && socket_bind(socket, socket->local) != 0) return -EAGAIN;
  Datagram datagram = {.length = message->vector.bytes};
  int error = address_datagram(thread, socket, &message->header, &datagram);
  if (error != 0) return -error;
  if (datagram.length > (ip_is_v4(datagram.to.ip) ? MAX_V4_BYTES : MAX_V6_BYTES)) return -EMSGSIZE;
  if (socket->error != 0) return -socket_take_error(descriptor);
  if (socket->output_ended) return -EPIPE;
  if (message->flags & MSG_MORE) report_refusal("MSG_MORE on a UDP socket");
  if (!vector_gather(thread, &message->vector, 0, payload, datagram.length)) return -EFAULT;
  sockets_count_output(datagram.length);
  char host[NAME_MAX + 1];
  if (directory_is_confined() && datagram.to.port == DNS_PORT &&
      outside_find_host((const unsigned char *)payload, datagram.length, host))
    report_blocked(BLOCKED_LOOKUP, host);
  if (!ip_is_own(datagram.to.ip))
    report(EVENT_DATAGRAM, datagram, payload);
  else if (!deliver(datagram, payload))
    refuse(datagram.from, datagram.to);
  return (long)datagram.length;
}

static Datagram next_datagram(const Socket *socket) {
  Datagram datagram = {0};
  if (socket_unread(socket) > 0) memcpy(&datagram, socket->input.bytes + socket->taken, sizeof datagram);
  return datagram;
}

size_t udp_next_length(const Socket *socket) { return next_datagram(socket).length; }

static void add_control(Buffer *control, int level, int type, const void *value, size_t length) {
  const struct cmsghdr header = {.cmsg_len = CMSG_LEN(length), .cmsg_level = level, .cmsg_type = type};
  char *bytes = memset(buffer_extend(control, CMSG_SPACE(length)), 0, CMSG_SPACE(length));
  memcpy(mempcpy(bytes, &header, sizeof header), value, length);
}

// Returns the ancillary data that names the address to which a datagram was sent.
static struct iovec describe_destination(const Socket *socket, Ip ip) {
  enum { INTERFACE = 1 };
  static Buffer control;
  control.length = 0;
  const struct in6_pktinfo v6 = {ip, INTERFACE};
  const struct in_pktinfo v4 = {INTERFACE, {ip.s6_addr32[3]}, {ip.s6_addr32[3]}};
  if (socket_number(socket, IPPROTO_IPV6, IPV6_RECVPKTINFO))
    add_control(&control, IPPROTO_IPV6, IPV6_PKTINFO, &v6, sizeof v6);
  if (socket_number(socket, IPPROTO_IP, IP_PKTINFO) && ip_is_v4(ip))
    add_control(&control, IPPROTO_IP, IP_PKTINFO, &v4, sizeof v4);
  return (struct iovec){control.bytes, control.length};
}

long udp_receive(const Thread *thread, Descriptor descriptor, Message *message) {
  Socket *socket = descriptor.socket;
  if (socket->error != 0) return -socket_take_error(descriptor);
  if (socket_unread(socket) == 0) {
    if (!socket->input_ended || !io_is_blocking(descriptor.copy, message->flags)) return -EAGAIN;
    message_finish(thread, message, (struct iovec){0}, 0, (struct iovec){0});
    return 0;
  }
  const Datagram datagram = next_datagram(socket);
  size_t count = MIN(datagram.length, message->vector.bytes);
  bool copied =
      vector_scatter(thread, &message->vector, 0, socket->input.bytes + socket->taken + sizeof datagram, count);
  if (!(message->flags & MSG_PEEK)) socket_consume(socket, sizeof datagram + datagram.length);
  pair_take_input(&socket->pair, descriptor.copy, socket_unread(socket) > 0);
  if (!copied) return -EFAULT;
  SocketAddress sender;
  message_finish(thread, message, (struct iovec){&sender, endpoint_encode(datagram.from, socket->family, &sender)},
                 count < datagram.length ? MSG_TRUNC : 0, describe_destination(socket, datagram.to.ip));
  return (long)(message->flags & MSG_TRUNC ? datagram.length : count);
}
