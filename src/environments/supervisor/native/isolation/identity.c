// The identity of a program that has a network: its address, its host name, its user and the files that name them.
//
// The kernel's network in the program's namespace leads nowhere. It exists so that the program can list its addresses.
#include "isolation.h"

#include <arpa/inet.h>
#include <limits.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

static bool is_enabled;
static char address_text[INET_ADDRSTRLEN];
static char host_name[HOST_NAME_MAX + 1];
static char *hosts;

void network_enable(const char *settings) {
  if (sscanf(settings, "%15s %64s", address_text, host_name) != 2) unsupported("its network settings are invalid");
  if (asprintf(&hosts, "127.0.0.1 localhost\n%s\n", settings) < 0) fail("asprintf");
  is_enabled = true;
}

bool network_is_enabled(void) { return is_enabled; }

in_addr_t network_address(void) { return inet_addr(address_text); }

// The address is an alias of the loopback interface, because other kinds of interfaces need kernel modules.
bool network_configure(void) {
  struct ifreq up = {.ifr_name = "lo", .ifr_flags = IFF_UP};
  struct ifreq alias = {.ifr_name = "lo:0"};
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {network_address()}};
  memcpy(&alias.ifr_addr, &address, sizeof address);
  int control = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  bool configured = ioctl(control, SIOCSIFFLAGS, &up) == 0 && ioctl(control, SIOCSIFADDR, &alias) == 0;
  close(control);
  return configured && sethostname(host_name, strlen(host_name)) == 0;
}

const char *network_fixed_file(const char *path) {
  static char text[256];
  if (!is_enabled || root_contains(path)) return NULL;
  if (strcmp(path, "/etc/resolv.conf") == 0) return "nameserver 127.0.0.1\n";
  if (strcmp(path, "/etc/nsswitch.conf") == 0) return "passwd: files\ngroup: files\nhosts: files dns\n";
  if (strcmp(path, "/etc/host.conf") == 0 || strcmp(path, "/etc/gai.conf") == 0) return "";
  if (strcmp(path, "/etc/passwd") == 0) return "node:x:1000:1000::/dev/shm/node:/bin/sh\n";
  if (strcmp(path, "/etc/group") == 0) return "node:x:1000:\n";
  if (strcmp(path, "/etc/hosts") == 0) return hosts;
  if (strcmp(path, "/etc/hostname") == 0 || strcmp(path, "/proc/sys/kernel/hostname") == 0)
    snprintf(text, sizeof text, "%s\n", host_name);
  else
    return NULL;
  return text;
}
