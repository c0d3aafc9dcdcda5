// The life cycle of a supervisor: it starts the program, runs one step per request, and reports the end.
#include "session.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static Buffer arguments;
static Buffer variables;
static char *directory;

static char *copy_text(const Event *event) {
  char *text = resize(NULL, event->length + 1);
  memcpy(text, event->bytes, event->length);
  text[event->length] = '\0';
  return text;
}

static void append_string(Buffer *list, char *text) { *(char **)buffer_extend(list, sizeof text) = text; }

static void start(const Event *event) {
  char *settings = copy_text(event);
  char *rest = settings;
  random_start(strtoul(rest, &rest, 10));
  ids_start((int)strtol(rest, &rest, 10));
  Time cpu_limit = strtol(rest, &rest, 10) * MILLISECOND;
  watchdog_start(cpu_limit, strtol(rest, &rest, 10));
  streams_limit_output(strtoul(rest, &rest, 10));
  clock_set_read_time(strtol(rest, &rest, 10));
  free(settings);
  append_string(&arguments, NULL);
  append_string(&variables, NULL);
  launch_program(&(Launch){(char **)arguments.bytes, (char **)variables.bytes, directory});
}

static void enable_network(const Event *event) {
  char *settings = copy_text(event);
  network_enable(settings);
  scheduler_set_preemption(event->number);
  free(settings);
}

static void send_signal(const Event *event) {
  if (event->number == 0) session_end(EVENT_SIGNAL, SIGKILL, "");
  char *pid = copy_text(event);
  launch_signal((pid_t)strtol(pid, NULL, 10), (int)event->number);
  free(pid);
}

static void handle(const Event *event) {
  switch (event->kind) {
  case EVENT_DATA:
    if (event->number < STREAM_COUNT)
      streams_add_input(event->bytes, event->length);
    else
      tcp_handle(event);
    break;
  case EVENT_CONNECTED:
  case EVENT_ACCEPT:
  case EVENT_SHUTDOWN:
  case EVENT_RESET:
  case EVENT_WINDOW:
    tcp_handle(event);
    break;
  case EVENT_DATAGRAM:
  case EVENT_UNREACHABLE:
    udp_handle(event);
    break;
  case EVENT_NETWORK:
    enable_network(event);
    break;
  case EVENT_STALLS:
    if (event->number == 0)
      filter_watch_output();
    else
      stalls_release((pid_t)event->number);
    break;
  case EVENT_ASSERTIONS:
    assertions_enable();
    break;
  case EVENT_BLOCKED:
    directory_confine();
    break;
  case EVENT_ROOT:
    root_enable(copy_text(event), event->number != 0);
    break;
  case EVENT_MOUNT:
    root_add_mount(event->number, copy_text(event));
    break;
  case EVENT_USER: {
    char *settings = copy_text(event);
    credentials_receive(settings);
    free(settings);
    break;
  }
  case EVENT_SIGNAL:
    send_signal(event);
    break;
  case EVENT_DISK:
    disk_receive(event);
    break;
  case EVENT_INODES:
    inodes_receive(event);
    break;
  case EVENT_DEBUG:
    debug_receive(event);
    break;
  case EVENT_ARGUMENT:
    append_string(&arguments, copy_text(event));
    break;
  case EVENT_VARIABLE:
    append_string(&variables, copy_text(event));
    break;
  case EVENT_DIRECTORY:
    directory = copy_text(event);
    break;
  case EVENT_START:
    start(event);
    break;
  default:
    unsupported("its supervisor received an event of the unknown kind %d", event->kind);
  }
}

static void stop_program(void) {
  if (disk_is_enabled()) diagnosis_send();
  threads_kill_all();
  temporary_save();
  mappings_collect(ALL_FILES, 0, INT64_MAX);
  streams_finish();
  assertions_drain();
  sockets_drain();
}

// After the watchdog has sent SIGABRT, keeps the program running so that it can print its stacks and exit. Ends the
// session after at most a second of virtual time.
static _Noreturn void await_stacks(Time monotonic, Time wall) {
  for (Time elapsed = 0; elapsed < SECOND; elapsed += 10 * MILLISECOND) {
    clock_set(monotonic + elapsed, wall + elapsed);
    scheduler_run();
  }
  session_end(EVENT_UNSUPPORTED, 0, "");
}

void session_run(void) {
  session_before_end(stop_program);
  clock_start();
  Time monotonic = 0;
  Time wall = 0;
  while (channel_receive(&monotonic, &wall)) {
    if (monotonic < 0) {
      for (Event event; channel_next_event(&event);) handle(&event);
      diagnosis_send();
      channel_respond(NEVER);
      continue;
    }
    placement_settle();
    clock_set(monotonic, wall);
    mappings_collect_if_due();
    for (Event event; channel_next_event(&event);) handle(&event);
    Time next = scheduler_run();
    if (session_has_reason()) await_stacks(monotonic, wall);
    placement_release();
    assertions_drain();
    channel_respond(next);
  }
  threads_kill_all();
  temporary_save();
  _exit(0);
}
