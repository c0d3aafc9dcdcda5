// Sequences of calls on TCP, UDP and Unix sockets. After each call, poll and epoll report the state of every socket.
//
// The sequences avoid the differences that src/environments/simulation/server/README.md lists. Comments that start with
// "Listed" mark those places.
#include "fuzzer.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

enum { LEVEL = 3, EDGE, SOURCE, FIRST, END = FIRST + 6, EVENTS = POLLIN | POLLOUT | POLLRDHUP, EPHEMERAL = 32768 };

typedef struct {
  union {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
    struct sockaddr_un local;
  };
  socklen_t length;
} Name;

typedef struct {
  int family;   // 0 if the descriptor is closed.
  bool is_used; // Whether it has listened or started to connect.
  bool was_refused;
  int events;
  int unread;
} Slot;

static Slot slots[END];
// All sockets of a sequence are of one protocol.
static int type;
static bool is_unix, is_tcp, is_udp;
// Each sequence has its own ports, from `first_port` on. Binds use `port` and the next one.
static int first_port = 1024, port;
static int awaited;

static int get_option(int file, int level, int name) {
  int value = 0;
  return getsockopt(file, level, name, &value, &(socklen_t){sizeof value}) < 0 ? -1 : value;
}

static int tcp_state(int file) { return get_option(file, IPPROTO_TCP, TCP_INFO) & 0xff; }

// Listed: a disconnected TCP socket cannot be reused.
static bool is_disconnected(int file) { return is_tcp && slots[file].is_used && tcp_state(file) == TCP_CLOSE; }

static Name make_name(int family, int host, int number) {
  static const char *const hosts[] = {"::ffff:127.0.0.1", "::ffff:0.0.0.0", "::ffff:127.0.0.2", "::", "::1"};
  Name name = {.v6 = {family, htons(number < 0 ? 0 : first_port + number)}, .length = sizeof name.v6};
  const char *text = hosts[family == AF_INET ? host % 3 : host];
  if (family == AF_INET6) inet_pton(family, text, &name.v6.sin6_addr);
  if (family == AF_INET) inet_pton(family, text + strlen("::ffff:"), &name.v4.sin_addr);
  if (family == AF_UNIX) sprintf(name.local.sun_path, "%c%d", 0, first_port + number);
  printf("%s port %d: ", is_unix ? "abstract" : text, number);
  return name;
}

static Name draw_name(int file, int number) { return make_name(slots[file].family, PICK(0, 0, 0, 1, 2, 3, 4), number); }

// Listed: an IPv6 socket with an address of one IP version cannot use the other.
static Name draw_destination(int file, int number) {
  Name own = {.length = sizeof own.local};
  getsockname(file, &own.any, &own.length);
  if (slots[file].family != AF_INET6 || IN6_IS_ADDR_UNSPECIFIED(&own.v6.sin6_addr)) return draw_name(file, number);
  return make_name(AF_INET6, IN6_IS_ADDR_V4MAPPED(&own.v6.sin6_addr) ? PICK(0, 0, 1, 2) : PICK(3, 4), number);
}

static void show_name(const Name *name) {
  char text[INET6_ADDRSTRLEN] = "";
  int family = name->any.sa_family, number = is_unix ? 0 : ntohs(name->v4.sin_port);
  inet_ntop(family, family == AF_INET ? (void *)&name->v4.sin_addr : (void *)&name->v6.sin6_addr, text, sizeof text);
  printf("  name of %d bytes: %s port %d\n", name->length, text,
         number == 0           ? -1
         : number >= EPHEMERAL ? EPHEMERAL
                               : number - first_port);
}

static int add(int file, int family, bool is_used) {
  if (file >= END) close(file);
  if (file < 0 || file >= END) return -1;
  slots[file] = (Slot){family, is_used};
  epoll_ctl(LEVEL, EPOLL_CTL_ADD, file, &(struct epoll_event){EVENTS, {.fd = file}});
  epoll_ctl(EDGE, EPOLL_CTL_ADD, file, &(struct epoll_event){EVENTS | EPOLLET, {.fd = file}});
  return file;
}

static int create(void) {
  int family = is_unix ? AF_UNIX : PICK(AF_INET, AF_INET6);
  int file = add(show(socket(family, type | SOCK_NONBLOCK, 0), "socket(%d, %d)", family, type), family, false);
  // Listed: small writes are never delayed.
  if (is_tcp) setsockopt(file, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  int reuse = is_unix ? 0 : PICK(0, 0, SO_REUSEADDR, SO_REUSEPORT);
  if (reuse != 0) show(setsockopt(file, SOL_SOCKET, reuse, &(int){1}, sizeof(int)), "  option %d", reuse);
  if (below(8) == 0) show(setsockopt(file, IPPROTO_IPV6, IPV6_V6ONLY, &(int){1}, sizeof(int)), "  IPV6_V6ONLY");
  return file;
}

static void call_close(int file) {
  // Listed: there is no TIME_WAIT.
  if (is_tcp && slots[file].is_used) port += 2;
  if (below(4) == 0)
    show(setsockopt(file, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger)), "linger");
  show(close(file), "close(%d)", file);
  slots[file].family = 0;
}

static int local_port(int file) {
  Name name = {.length = sizeof name.local};
  getsockname(file, &name.any, &name.length);
  return ntohs(name.v4.sin_port);
}

static bool shares_port(int file) {
  for (int other = FIRST; other < END && !is_unix; other++)
    if (other != file && slots[other].family != 0 && local_port(other) == local_port(file)) return true;
  return false;
}

static void call_listen(int file) {
  // Listed: the backlog has no limit, and a socket may listen after a failed connect.
  if (slots[file].was_refused) return;
  if (!is_disconnected(file) && show(listen(file, 64), "listen(%d)", file) == 0) slots[file].is_used = true;
}

static void call_bind(int file) {
  if (is_disconnected(file)) return;
  Name name = draw_name(file, PICK(port, port, port + 1, -1));
  // Listed: a TCP socket releases its port when its connection fails.
  for (int other = FIRST; other < END && name.v4.sin_port != 0; other++)
    if (slots[other].family != 0 && (slots[other].was_refused || is_disconnected(other)) &&
        local_port(other) == ntohs(name.v4.sin_port)) {
      puts("skipped");
      return;
    }
  if (show(bind(file, &name.any, below(16) == 0 ? 1 : name.length), "bind(%d)", file) < 0) return;
  if (below(2)) call_listen(file);
  // Linux chooses among the sockets of one port by a random hash.
  if (shares_port(file) && (get_option(file, SOL_SOCKET, SO_REUSEPORT) || get_option(file, SOL_SOCKET, SO_REUSEADDR)))
    call_close(file);
}

static void connect_to(int file, Name name) {
  // A full queue would block a Unix socket.
  bool blocks = is_tcp && below(2);
  if (blocks) fcntl(file, F_SETFL, 0);
  long result = show(connect(file, &name.any, name.length), "connect(%d)%s", file, blocks ? ", blocking" : "");
  slots[file].is_used |= result == 0 || errno == EINPROGRESS;
  slots[file].was_refused |= result < 0 && errno == ECONNREFUSED;
  fcntl(file, F_SETFL, O_NONBLOCK);
}

static void call_connect(int file) {
  int number = PICK(0, 0, 1, port);
  // Listed: a TCP socket cannot connect to itself.
  if (is_disconnected(file) || (is_tcp && !slots[file].is_used && local_port(file) == first_port + number)) return;
  Name name = draw_destination(file, number);
  if (type == SOCK_DGRAM && below(6) == 0) show(name.any.sa_family = AF_UNSPEC, "family");
  connect_to(file, name);
}

static void call_accept(int file) {
  Name name = {.length = sizeof name.local};
  if (add(show(accept4(file, &name.any, &name.length, SOCK_NONBLOCK), "accept(%d)", file), slots[file].family, true) >=
      0)
    show_name(&name);
}

static void call_shutdown(int file) {
  // Listed: a TCP socket that is not connected reports no hangup.
  if (is_tcp && !slots[file].is_used) return;
  if (is_tcp) port += 2;
  int how = PICK(SHUT_RD, SHUT_WR, SHUT_WR, SHUT_RDWR, 3);
  bool listens = is_tcp && tcp_state(file) == TCP_LISTEN;
  show(shutdown(file, how), "shutdown(%d, %d)", file, how);
  if (!listens || !is_disconnected(file)) return;
  call_accept(file);
  call_close(file);
}

// Makes some calls blocking, with a timeout. Linux rounds it up to a clock tick, so they are rare.
static void set_blocking(int file, bool blocks) {
  if (blocks) printf("with a timeout: ");
  fcntl(file, F_SETFL, blocks ? 0 : O_NONBLOCK);
  for (int name = SO_RCVTIMEO; name <= SO_SNDTIMEO; name++)
    setsockopt(file, SOL_SOCKET, name, &(struct timeval){0, blocks}, sizeof(struct timeval));
}

static void call_send(int file) {
  // Listed: buffers count only the payload, so they fill at other sizes.
  long length = PICK(0, 1, 10, 10, 1000, is_unix ? 100000 : is_udp ? 65528 : 2000), call = below(is_udp ? 5 : 6);
  Name name = below(is_udp ? 4 : 16) < 3 ? draw_destination(file, below(3)) : (Name){0};
  void *to = name.length == 0 ? NULL : &name;
  struct iovec parts[] = {{pattern + below(100), length / 2}, {pattern, length - length / 2}};
  struct mmsghdr list[] = {{{to, name.length, parts, 2}}, {{to, name.length, parts, 1}}};
  off_t offset = PICK(0, 95, 200);
  bool blocks = below(4) == 0;
  if (blocks) set_blocking(file, true);
  printf("descriptor %d, length %ld: ", file, length);
  if (call == 0) show(write(file, pattern, length), "write");
  if (call == 1) show(writev(file, parts, 2), "writev");
  if (call == 2) show(sendto(file, pattern, length, PICK(0, MSG_NOSIGNAL, MSG_DONTWAIT), to, name.length), "sendto");
  if (call == 3) show(sendmsg(file, &list[0].msg_hdr, 0), "sendmsg");
  // Over Linux's loopback, the reset that the first message causes arrives before the second is sent.
  int count = is_tcp && (slots[file].events & POLLRDHUP) ? 1 : 2;
  if (call == 4 && show(sendmmsg(file, list, count, 0), "sendmmsg") > 0)
    show(list[0].msg_len + list[1].msg_len, "  sent");
  if (call == 5 && show(sendfile(file, SOURCE, below(2) ? &offset : NULL, length), "sendfile") >= 0)
    show(offset + lseek(SOURCE, 0, SEEK_CUR), "  offsets");
  if (blocks) set_blocking(file, false);
}

static void call_receive(int file) {
  long length = PICK(0, 1, 10, 4000, 120000), call = below(5), result = 0;
  int flags = PICK(0, 0, 0, MSG_PEEK, MSG_TRUNC, MSG_PEEK | MSG_TRUNC, MSG_WAITALL, MSG_DONTWAIT, MSG_ERRQUEUE);
  Name name = {.length = sizeof name.local};
  struct iovec parts[] = {{received, length / 2}, {received + length / 2, length - length / 2}, {received + length, 5}};
  char control[128] = {0};
  struct mmsghdr list[] = {{{&name, name.length, parts, 2, control, sizeof control}}, {{NULL, 0, parts + 2, 1}}};
  memset(received, 0, 4096);
  bool blocks = below(12) == 0;
  if (blocks) set_blocking(file, true);
  printf("descriptor %d, length %ld, flags %#x: ", file, length, flags);
  if (call == 0) result = show(read(file, received, length), "read");
  if (call == 1) result = show(readv(file, parts, 2), "readv");
  if (call == 2) result = show(recvfrom(file, received, length, flags, &name.any, &name.length), "recvfrom");
  if (call == 3) result = show(recvmsg(file, &list[0].msg_hdr, flags), "recvmsg");
  if (call == 4) result = show(recvmmsg(file, list, 2, flags | PICK(0, MSG_WAITFORONE), NULL), "recvmmsg");
  if (blocks) set_blocking(file, false);
  if (result < 0) return;
  show_bytes(received, 4096);
  if (call >= 2) show_name(&name);
  if (call < 3) return;
  printf("  lengths %d %d, name %d, flags %#x\n", list[0].msg_len, list[1].msg_len, list[0].msg_hdr.msg_namelen,
         list[0].msg_hdr.msg_flags);
  show_bytes(control, list[0].msg_hdr.msg_controllen);
}

static void call_option(int file) {
  static const int options[][2] = {{SOL_SOCKET, SO_KEEPALIVE},  {SOL_SOCKET, SO_SNDBUF},
                                   {IPPROTO_TCP, TCP_KEEPCNT},  {IPPROTO_TCP, TCP_USER_TIMEOUT},
                                   {IPPROTO_IPV6, IPV6_V6ONLY}, {IPPROTO_IPV6, IPV6_RECVPKTINFO}};
  const int *option = options[below(COUNT(options))];
  int value = option[1] == SO_SNDBUF ? 100000 : PICK(0, 30000, -1);
  if (is_disconnected(file)) return;
  show(setsockopt(file, option[0], option[1], &value, sizeof value), "setsockopt(%d, %d, %d, %d)", file, option[0],
       option[1], value);
  show(get_option(file, option[0], option[1]), "  value");
}

static void inspect(int file) {
  int option = PICK(SO_ERROR, SO_ERROR, SO_TYPE, SO_DOMAIN, SO_PROTOCOL, SO_ACCEPTCONN);
  show(get_option(file, SOL_SOCKET, option), "getsockopt(%d, %d)", file, option);
  Name name = {.length = sizeof name.local};
  if (show(getpeername(file, &name.any, &name.length), "getpeername") == 0) show_name(&name);
  // After a failed connect, Linux reports a port that the socket no longer has.
  if (is_tcp && tcp_state(file) == TCP_CLOSE) return;
  if (show(getsockname(file, &name.any, &name.length), "getsockname") == 0) show_name(&name);
}

static void block(int file) {
  static char sink[16];
  if (count_blocked_calls() > 0) return interrupt_calls(below(2));
  fcntl(awaited = file, F_SETFL, 0);
  int flags = PICK(0, MSG_PEEK, MSG_WAITALL);
  printf("descriptor %d, flags %#x: ", file, flags);
  start_call("recv", SYS_recvfrom, (long[6]){file, (long)sink, sizeof sink, flags});
}

static void read_events(int epoll, int events[END]) {
  struct epoll_event list[END];
  for (int count = epoll_wait(epoll, list, END, 0); count-- > 0;) events[list[count].data.fd] = list[count].events;
}

static void show_states(void) {
  int levels[END] = {0}, edges[END] = {0}, repeated[END] = {0};
  struct pollfd list[END];
  for (int file = 0; file < END; file++) list[file] = (struct pollfd){slots[file].family != 0 ? file : -1, EVENTS};
  poll(list, END, 0);
  read_events(LEVEL, levels);
  read_events(EDGE, edges);
  read_events(EDGE, repeated);
  for (int file = FIRST; file < END; file++) {
    Slot *slot = &slots[file];
    int events = list[file].revents, unread = 0;
    if (events != levels[file] || repeated[file] != 0) printf("  %d: epoll differs from poll\n", file);
    if (events & POLLIN) ioctl(file, FIONREAD, &unread);
    // Listed: a TCP socket that is not connected reports no hangup, and a UDP error is POLLIN.
    if (is_tcp && !slot->is_used) events &= ~POLLHUP;
    if (is_udp && (events & POLLERR)) events = (events & ~POLLERR) | POLLIN;
    if (events == slot->events && unread == slot->unread) continue;
    // Listed: whether an edge is reported although nothing is new.
    bool is_new = (events & ~slot->events) || (type != SOCK_DGRAM && unread > slot->unread);
    printf("  %d: events %#x, %d unread%s\n", file, events, unread, is_new && edges[file] != 0 ? ", edge" : "");
    slot->events = events;
    slot->unread = unread;
  }
}

static void start_with_connection(void) {
  int server = create(), client = create();
  Name name = make_name(slots[server].family, PICK(0, 1, 3, 3), 0);
  show(bind(server, &name.any, name.length), "bind(%d)", server);
  call_listen(server);
  connect_to(client, make_name(slots[client].family, PICK(0, 0, 0, 3), 0));
  settle();
  if (below(4) > 0) call_accept(server);
}

void run_sockets(void) {
  static void (*const steps[])(int) = {
      call_send,   call_send,    call_send,   call_send,     call_receive, call_receive, call_receive, call_bind,
      call_listen, call_connect, call_accept, call_shutdown, call_close,   call_option,  inspect,      block};
  is_unix = below(4) == 0;
  type = PICK(SOCK_STREAM, SOCK_DGRAM, is_unix ? SOCK_SEQPACKET : SOCK_STREAM);
  is_tcp = !is_unix && type == SOCK_STREAM;
  is_udp = !is_unix && type == SOCK_DGRAM;
  first_port += port + 4;
  port = awaited = 0;
  memset(slots, 0, sizeof slots);
  epoll_create1(0);
  epoll_create1(0);
  show(pwrite(memfd_create("source", 0), pattern, 100, 0), "pwrite");
  start_with_connection();
  for (int calls = 5 + below(20); calls > 0; calls--) {
    int file = FIRST + PICK(0, type == SOCK_DGRAM ? 0 : 2, 1, 1, 1, 2, 2, 3, 4);
    if (file == awaited)
      interrupt_calls(below(2));
    else if (slots[file].family != 0)
      steps[below(COUNT(steps))](file);
    else if ((file = create()) >= 0)
      (below(2) ? call_bind : call_connect)(file);
    if (is_tcp || awaited != 0) settle();
    if (awaited != 0 && count_blocked_calls() == 0) {
      fcntl(awaited, F_SETFL, O_NONBLOCK);
      awaited = 0;
    }
    show_states();
  }
}
