// What the emulated TCP and UDP sockets have in common: their table, their ports and their input.
#include "network.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { FIRST_EPHEMERAL_PORT = 32768, EPHEMERAL_PORTS = 28232, MAX_MIB_PER_SECOND = 256 };

Socket *sockets[MAX_SOCKETS];
size_t socket_count;

Socket *socket_create(int family, int type) {
  if (socket_count == MAX_SOCKETS) unsupported("it has more than %d sockets at once", MAX_SOCKETS);
  const Endpoint any = {family == AF_INET ? ip_from_v4(INADDR_ANY) : in6addr_any, 0};
  Socket *socket = resize(NULL, sizeof *socket);
  *socket = (Socket){.family = family, .type = type, .bound = any, .local = any, .pair.end = -1};
  sockets[socket_count++] = socket;
  return socket;
}

void socket_remove(Socket *socket) {
  size_t index = 0;
  while (sockets[index] != socket) index++;
  for (socket_count--; index < socket_count; index++) sockets[index] = sockets[index + 1];
  pair_close(&socket->pair, socket->error != 0);
}

size_t socket_unread(const Socket *socket) { return socket->input.length - socket->taken; }

void socket_consume(Socket *socket, size_t length) {
  Buffer *input = &socket->input;
  socket->taken += length;
  if (socket->taken < socket_unread(socket)) return;
  input->length -= socket->taken;
  if (input->length > 0) {
    memmove(input->bytes, input->bytes + socket->taken, input->length);
  } else {
    free(input->bytes);
    *input = (Buffer){0};
  }
  socket->taken = 0;
}

int socket_take_error(Descriptor descriptor) {
  Socket *socket = descriptor.socket;
  if (socket != NULL && socket->error == 0) return 0;
  // For an emulated socket, this only clears POLLERR.
  int error = 0;
  getsockopt(descriptor.copy, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
  if (socket == NULL) return error;
  error = socket->error;
  socket->error = 0;
  pair_take_input(&socket->pair, descriptor.copy, socket_unread(socket) > 0);
  return error;
}

static bool is_v6_only(const Socket *socket) { return socket_number(socket, IPPROTO_IPV6, IPV6_V6ONLY); }

bool socket_covers(const Socket *socket, Ip ip) {
  if (!ip_is_any(socket->local.ip)) return ip_equals(socket->local.ip, ip);
  return ip_is_v4(ip) ? !is_v6_only(socket) : !ip_is_v4(socket->local.ip);
}

static bool both_have(const Socket *one, const Socket *other, int option) {
  return socket_number(one, SOL_SOCKET, option) && socket_number(other, SOL_SOCKET, option);
}

static bool overlaps(const Socket *socket, const Socket *other) {
  // A dual-stack UDP socket keeps its IPv4 port when it connects to an IPv6 address.
  if (socket->type == SOCK_DGRAM && socket->family == AF_INET && ip_is_any(socket->local.ip)) return !is_v6_only(other);
  return socket_covers(socket, other->local.ip) || socket_covers(other, socket->local.ip);
}

static bool has_conflict(const Socket *socket, bool may_share) {
  for (size_t i = 0; i < socket_count; i++) {
    const Socket *other = sockets[i];
    if (other == socket || other->type != socket->type || other->local.port != socket->local.port) continue;
    if (!overlaps(socket, other)) continue;
    bool shares = both_have(socket, other, SO_REUSEPORT) ||
                  (both_have(socket, other, SO_REUSEADDR) && other->state != SOCKET_LISTENING);
    if (!shares || !may_share) return true;
  }
  return false;
}

int socket_bind(Socket *socket, Endpoint local) {
  static unsigned ports_tried;
  const Endpoint before = socket->local;
  socket->local = local;
  for (int attempts = local.port == 0 ? EPHEMERAL_PORTS : 1; attempts > 0; attempts--) {
    if (local.port == 0) socket->local.port = FIRST_EPHEMERAL_PORT + ports_tried++ % EPHEMERAL_PORTS;
    if (!has_conflict(socket, local.port != 0)) return 0;
  }
  socket->local = before;
  return EADDRINUSE;
}

int socket_route(const Socket *socket, Ip *destination, Ip *source) {
  const Ip local = socket->local.ip;
  const Ip loopback = ip_from_v4(htonl(INADDR_LOOPBACK));
  if (ip_equals(*destination, in6addr_any)) *destination = ip_is_v4(local) ? loopback : in6addr_loopback;
  if (!ip_is_v4(*destination)) {
    *source = in6addr_loopback;
    if (ip_is_v4(local)) return EAFNOSUPPORT;
    return ip_is_loopback(*destination) ? 0 : ENETUNREACH;
  }
  if (is_v6_only(socket) || ip_equals(local, in6addr_loopback)) return ENETUNREACH;
  bool has_address = ip_is_v4(local) && ip_is_own(local);
  if (ip_is_any(*destination)) *destination = has_address ? local : loopback;
  *source = has_address ? local : ip_is_loopback(*destination) ? loopback : ip_from_v4(network_address());
  return ip_is_loopback(*source) && !ip_is_own(*destination) ? EINVAL : 0;
}

void sockets_count_output(size_t length) {
  static size_t bytes;
  static Time second;
  if (clock_now() - second >= SECOND) {
    second = clock_now();
    bytes = 0;
  }
  bytes += length;
  if (bytes > (size_t)MAX_MIB_PER_SECOND << 20) unsupported("it sends more than %d MiB per second", MAX_MIB_PER_SECOND);
}
