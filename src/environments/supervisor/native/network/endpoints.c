// IP addresses and ports. A host has one IPv4 address besides loopback, and no IPv6 address but ::1.
#include "network.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

Ip ip_from_v4(in_addr_t address) { return (Ip){.s6_addr32 = {0, 0, htonl(0xffff), address}}; }

bool ip_is_v4(Ip ip) { return IN6_IS_ADDR_V4MAPPED(&ip); }

bool ip_equals(Ip one, Ip other) { return IN6_ARE_ADDR_EQUAL(&one, &other); }

bool ip_is_any(Ip ip) { return ip_equals(ip, in6addr_any) || ip_equals(ip, ip_from_v4(INADDR_ANY)); }

bool ip_is_loopback(Ip ip) { return ip_is_v4(ip) ? ip.s6_addr[12] == IN_LOOPBACKNET : ip_equals(ip, in6addr_loopback); }

bool ip_is_own(Ip ip) { return ip_is_loopback(ip) || ip_equals(ip, ip_from_v4(network_address())); }

bool ip_is_group(Ip ip) {
  return ip_is_v4(ip) && (IN_MULTICAST(ntohl(ip.s6_addr32[3])) || ip.s6_addr[15] == UINT8_MAX);
}

bool endpoint_equals(Endpoint one, Endpoint other) { return one.port == other.port && ip_equals(one.ip, other.ip); }

int endpoint_family(const Thread *thread, Address address, socklen_t length) {
  sa_family_t family = 0;
  return address != 0 && length >= sizeof family && memory_read(thread, address, &family, sizeof family) ? family : -1;
}

int endpoint_read(const Thread *thread, Address address, socklen_t length, int family, Endpoint *endpoint) {
  SocketAddress name;
  size_t needed = family == AF_INET ? sizeof name.v4 : offsetof(struct sockaddr_in6, sin6_scope_id);
  if (length < needed || length > sizeof(struct sockaddr_storage)) return EINVAL;
  if (!memory_read(thread, address, &name, needed)) return EFAULT;
  endpoint->ip = family == AF_INET ? ip_from_v4(name.v4.sin_addr.s_addr) : name.v6.sin6_addr;
  endpoint->port = ntohs(name.v4.sin_port);
  return name.v4.sin_family == family ? 0 : EAFNOSUPPORT;
}

socklen_t endpoint_encode(Endpoint endpoint, int family, SocketAddress *address) {
  if (family == AF_INET) {
    address->v4 = (struct sockaddr_in){AF_INET, htons(endpoint.port), {endpoint.ip.s6_addr32[3]}, {0}};
    return sizeof address->v4;
  }
  address->v6 = (struct sockaddr_in6){AF_INET6, htons(endpoint.port), 0, endpoint.ip, 0};
  return sizeof address->v6;
}

EndpointText endpoint_format(Endpoint endpoint) {
  char address[INET6_ADDRSTRLEN];
  if (ip_is_v4(endpoint.ip))
    inet_ntop(AF_INET, &endpoint.ip.s6_addr32[3], address, sizeof address);
  else
    inet_ntop(AF_INET6, &endpoint.ip, address, sizeof address);
  EndpointText result;
  snprintf(result.text, sizeof result.text, "%s %d", address, endpoint.port);
  return result;
}

Endpoint endpoint_parse(char **text) {
  Endpoint endpoint;
  const char *address = strsep(text, " ");
  if (inet_pton(AF_INET6, address, &endpoint.ip) != 1) endpoint.ip = ip_from_v4(inet_addr(address));
  endpoint.port = strtoul(strsep(text, " \n"), NULL, 10);
  return endpoint;
}
