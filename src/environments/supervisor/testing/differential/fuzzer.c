// Usage: fuzzer native|supervised KIND FIRST_SEED COUNT OUTSIDER
#include "fuzzer.h"

#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static const struct {
  const char *name;
  void (*run)(void);
} kinds[] = {{"files", run_files},     {"polls", run_polls},     {"timers", run_timers},
             {"futexes", run_futexes}, {"sockets", run_sockets}, {"ids", run_ids}};

_Alignas(4096) char pattern[BUFFER_BYTES];
_Alignas(4096) char received[BUFFER_BYTES];

int outsider;

static bool is_native;

long below(long bound) { return random() % bound; }

long show(long result, const char *format, ...) {
  int error = errno;
  va_list values;
  va_start(values, format);
  vprintf(format, values);
  va_end(values);
  if (result == -1)
    printf(" = %s\n", strerrorname_np(error));
  else
    printf(" = %ld\n", result);
  errno = error;
  return result;
}

void show_bytes(const void *bytes, long length) {
  uint32_t hash = 0;
  for (long i = 0; i < length; i++) hash = hash * 31 + ((const unsigned char *)bytes)[i];
  if (length > 0) show(hash, "  bytes");
}

typedef struct {
  const char *name; // Null if the slot is free.
  long number;
  long arguments[6];
  pthread_t thread;
  _Atomic pid_t tid;
  _Atomic bool has_returned;
  long result;
  int error;
} Call;

static Call calls[4];

static void *make_call(void *slot) {
  Call *call = slot;
  const long *a = call->arguments;
  call->tid = gettid();
  call->result = syscall(call->number, a[0], a[1], a[2], a[3], a[4], a[5]);
  call->error = errno;
  call->has_returned = true;
  return NULL;
}

bool start_call(const char *name, long number, const long arguments[6]) {
  for (Call *call = calls; call < calls + COUNT(calls); call++) {
    if (call->name != NULL) continue;
    *call = (Call){.name = name, .number = number};
    memcpy(call->arguments, arguments, sizeof call->arguments);
    printf("thread %td starts %s\n", call - calls, name);
    if (pthread_create(&call->thread, NULL, make_call, call) != 0) abort();
    settle();
    return true;
  }
  return false;
}

static bool is_running(const Call *call) {
  if (call->name == NULL || call->has_returned) return false;
  char text[256] = {0};
  snprintf(text, sizeof text, "/proc/self/task/%d/stat", call->tid);
  int file = open(text, O_RDONLY);
  bool is_asleep = read(file, text, sizeof text - 1) > 0 && strstr(text, ") S ") != NULL;
  close(file);
  return !is_asleep;
}

void settle(void) {
  for (bool is_busy = true; is_busy;) {
    usleep(is_native ? 20 : 2000);
    is_busy = false;
    for (size_t i = 0; is_native && i < COUNT(calls); i++) is_busy |= is_running(&calls[i]);
  }
  for (Call *call = calls; call < calls + COUNT(calls); call++) {
    if (call->name == NULL || !call->has_returned) continue;
    pthread_join(call->thread, NULL);
    errno = call->error;
    show(call->result, "thread %td ends %s", call - calls, call->name);
    call->name = NULL;
  }
}

int count_blocked_calls(void) {
  int count = 0;
  for (size_t i = 0; i < COUNT(calls); i++) count += calls[i].name != NULL;
  return count;
}

void interrupt_calls(bool restart) {
  for (size_t i = 0; i < COUNT(calls); i++) {
    if (calls[i].name == NULL) continue;
    printf("signal to thread %zu%s\n", i, restart ? " with SA_RESTART" : "");
    pthread_kill(calls[i].thread, restart ? SIGUSR2 : SIGUSR1);
    settle();
  }
}

static void do_nothing(int signal) { (void)signal; }

// Enters an empty network namespace, and stays on one CPU, where timers expire in order.
static void isolate(void) {
  cpu_set_t cpus = {0};
  CPU_SET(sched_getcpu(), &cpus);
  sched_setaffinity(0, sizeof cpus, &cpus);
  prctl(PR_SET_TIMERSLACK, 1);
  umask(S_IWGRP | S_IWOTH);
  struct ifreq up = {.ifr_name = "lo", .ifr_flags = IFF_UP};
  if (unshare(CLONE_NEWUSER | CLONE_NEWNET) == 0 && ioctl(socket(AF_INET, SOCK_DGRAM, 0), SIOCSIFFLAGS, &up) == 0)
    return;
  perror("network namespace");
  exit(1);
}

int main(int count, char **arguments) {
  if (count != 6) return 2;
  is_native = strcmp(arguments[1], "native") == 0;
  outsider = atoi(arguments[5]);
  if (is_native) isolate();
  signal(SIGPIPE, SIG_IGN);
  sigaction(SIGUSR1, &(struct sigaction){.sa_handler = do_nothing}, NULL);
  sigaction(SIGUSR2, &(struct sigaction){.sa_handler = do_nothing, .sa_flags = SA_RESTART}, NULL);
  setvbuf(stdout, NULL, _IOLBF, 0);
  for (size_t i = 0; i < sizeof pattern; i++) pattern[i] = (char)below(256);
  for (int seed = atoi(arguments[3]), end = seed + atoi(arguments[4]); seed < end; seed++) {
    syscall(SYS_close_range, 3, ~0U, 0);
    srandom(seed);
    printf("seed %d\n", seed);
    for (size_t i = 0; i < COUNT(kinds); i++)
      if (strcmp(arguments[2], kinds[i].name) == 0) kinds[i].run();
    interrupt_calls(false);
  }
  return 0;
}
