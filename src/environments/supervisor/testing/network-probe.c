// A program for the tests of the supervisor's network. Its argument selects a scenario, which prints what it observes.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/netlink.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// The test refuses connections to ports without a listener, and resets a connection that sends "reset".
enum { PORT = 80, CLOSED_PORT = 81, LARGE = 1 << 20 };

#define INET(text, port) (struct sockaddr *)&(struct sockaddr_in){AF_INET, htons(port), {inet_addr(text)}}, 16

static char bytes[LARGE];

static void show(const char *label, long result) {
  if (result < 0)
    printf("%s: %s\n", label, strerror(errno));
  else
    printf("%s: %ld\n", label, result);
}

static void show_address(const char *label, const void *address) {
  const struct sockaddr_in *inet = address;
  printf("%s: %s:%d\n", label, inet_ntoa(inet->sin_addr), ntohs(inet->sin_port));
}

static void show_name(const char *label, int (*get)(int, struct sockaddr *, socklen_t *), int socket) {
  struct sockaddr address;
  get(socket, &address, &(socklen_t){sizeof address});
  show_address(label, &address);
}

static long milliseconds(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static int option(int socket, int level, int name) {
  int value = -1;
  getsockopt(socket, level, name, &value, &(socklen_t){sizeof value});
  return value;
}

static int tcp(int flags) { return socket(AF_INET, SOCK_STREAM | flags, 0); }

static int start_listener(void) {
  int listener = tcp(0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  return bind(listener, INET("0.0.0.0", PORT)) == 0 && listen(listener, 1) == 0 ? listener : -1;
}

static void open_pair(int *client, int *server) {
  int listener = start_listener();
  connect(*client = tcp(0), INET("10.0.0.7", PORT));
  *server = accept(listener, NULL, NULL);
  close(listener);
}

static void addresses(void) {
  int listener = start_listener();
  int client = tcp(0);
  show("taken", bind(client, INET("127.0.0.1", PORT)));
  show("foreign", bind(client, INET("10.0.0.8", 0)));
  show("refused", connect(client, INET("10.0.0.7", CLOSED_PORT)));
  show("retried", connect(client, INET("10.0.0.7", PORT)));
  show_name("local", (void *)getsockname, client);
  show_name("peer", (void *)getpeername, client);
  show_name("accepted", (void *)accept, listener);
  setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  printf("options: %d %d %d\n", option(client, SOL_SOCKET, SO_DOMAIN), option(client, SOL_SOCKET, SO_PROTOCOL),
         option(client, IPPROTO_TCP, TCP_NODELAY));
  close(listener);
  show("listens again", start_listener() >= 0);
}

static void nonblocking(void) {
  start_listener();
  for (int port = PORT; port <= CLOSED_PORT; port++) {
    int client = tcp(SOCK_NONBLOCK);
    int poller = epoll_create1(0);
    struct epoll_event event = {EPOLLOUT | EPOLLET, {0}};
    epoll_ctl(poller, EPOLL_CTL_ADD, client, &event);
    show("connect", connect(client, INET("127.0.0.1", port)));
    show("early events", epoll_wait(poller, &event, 1, 0));
    show("early write", write(client, "a", 1));
    epoll_wait(poller, &event, 1, -1);
    printf("%s: %s\n", event.events & EPOLLERR ? "error" : "writable", strerror(option(client, SOL_SOCKET, SO_ERROR)));
  }
}

static void transfer(void) {
  int client, server;
  open_pair(&client, &server);
  for (int i = 0; i < LARGE; i++) bytes[i] = (char)(i % 251);
  show("sent", sendmsg(client, &(struct msghdr){.msg_iov = &(struct iovec){bytes, LARGE}, .msg_iovlen = 1}, 0));
  shutdown(client, SHUT_WR);
  show("after shutdown", send(client, "a", 1, MSG_NOSIGNAL));
  static char received[LARGE + 1];
  show("received", recv(server, received, sizeof received, MSG_WAITALL));
  show("difference", memcmp(bytes, received, LARGE) != 0);
  write(server, "ok", 2);
  show("reply", read(client, bytes, LARGE));
  setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){3, 0}, sizeof(struct timeval));
  long start = milliseconds();
  show("timeout", read(client, bytes, LARGE));
  show("seconds", (milliseconds() - start) / 1000);
}

static void reset(void) {
  int client, server;
  open_pair(&client, &server);
  write(client, "reset", 5);
  show("read", read(client, bytes, LARGE));
  show("read", read(client, bytes, LARGE));
  show("write", send(client, "a", 1, MSG_NOSIGNAL));
  write(client, "a", 1);
}

static void inherit(void) {
  int client, server;
  open_pair(&client, &server);
  if (fork() == 0) {
    dup2(client, STDOUT_FILENO);
    execl("/bin/sh", "sh", "-c", "sleep 1; echo late", NULL);
  }
  close(client);
  show("read", read(server, bytes, LARGE));
  show("read", read(server, bytes, LARGE));
}

static void identity(void) {
  gethostname(bytes, LARGE);
  printf("%s@%s %d:%d\n", getpwuid(getuid())->pw_name, bytes, getuid(), getgid());
  const char *names[] = {bytes, "n8", "localhost", "name.invalid"};
  long start = milliseconds();
  for (int i = 0; i < 4; i++) {
    struct addrinfo *found;
    if (getaddrinfo(names[i], "80", &(struct addrinfo){.ai_family = AF_INET}, &found) == 0)
      show_address(names[i], found->ai_addr);
  }
  show("seconds", (milliseconds() - start) / 1000);
  struct ifaddrs *list;
  for (getifaddrs(&list); list != NULL; list = list->ifa_next)
    if (list->ifa_addr != NULL && list->ifa_addr->sa_family == AF_INET) show_address(list->ifa_name, list->ifa_addr);
  int netlink = socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
  struct sockaddr_nl name = {AF_NETLINK};
  bind(netlink, (struct sockaddr *)&name, sizeof name);
  getsockname(netlink, (struct sockaddr *)&name, &(socklen_t){sizeof name});
  show("netlink port is fixed", name.nl_pid < 100);
  show("UDP", sendto(socket(AF_INET, SOCK_DGRAM, 0), "a", 1, 0, INET("127.0.0.1", PORT)));
}

// The test listens on the socket "outside" in the working directory.
static void local(void) {
  struct sockaddr_un own = {AF_UNIX, "own"};
  struct sockaddr_un outside = {AF_UNIX, "outside"};
  int listener = socket(AF_UNIX, SOCK_STREAM, 0);
  bind(listener, (struct sockaddr *)&own, sizeof own);
  listen(listener, 1);
  if (fork() == 0) {
    int client = socket(AF_UNIX, SOCK_STREAM, 0);
    sleep(1);
    connect(client, (struct sockaddr *)&own, sizeof own);
    _exit(write(client, "ok", 2));
  }
  show("own", read(accept(listener, NULL, NULL), bytes, LARGE));
  show("exists", access(outside.sun_path, F_OK) == 0);
  show("outside", connect(socket(AF_UNIX, SOCK_STREAM, 0), (struct sockaddr *)&outside, sizeof outside));
}

// Two processes that never wait print a letter after each system call.
static void interleave(void) {
  const char *letter = fork() == 0 ? "c" : "p";
  for (int i = 0; i < 100; i++) write(STDOUT_FILENO, letter, getpid() > 0);
  wait(NULL);
}

#define SCENARIO(name) if (strcmp(arguments[count - 1], #name) == 0) name()

int main(int count, char **arguments) {
  setvbuf(stdout, NULL, _IONBF, 0);
  SCENARIO(addresses);
  SCENARIO(nonblocking);
  SCENARIO(transfer);
  SCENARIO(reset);
  SCENARIO(inherit);
  SCENARIO(identity);
  SCENARIO(local);
  SCENARIO(interleave);
}
