// Stalls a single thread before it writes to standard output or standard error, or syncs a file. Harness is asked at
// each such call. A question does not affect the program, so a run without stalls is the same as an unwatched run.
#include "session.h"

#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { MAX_OUTPUT_BYTES = 400 };

// Reads the start of the output that the thread is about to write.
static bool read_output(const Thread *thread, char *text) {
  Vector vector;
  if (!vector_read(thread, &vector)) return false;
  size_t length = vector.bytes < MAX_OUTPUT_BYTES ? vector.bytes : MAX_OUTPUT_BYTES;
  text[length] = '\0';
  return vector_gather(thread, &vector, 0, text, length);
}

static bool read_synced_path(const Thread *thread, char path[PATH_MAX]) {
  char link[64];
  snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->tid, (int)argument(thread, 0));
  return disk_relative_path(link, path);
}

static bool should_stall(const Thread *thread, const char *call, const char *text) {
  char id[16];
  snprintf(id, sizeof id, "%d", thread->id);
  const char *parts[] = {id, thread_name(thread), call, text, stack_describe(thread)};
  static Buffer question;
  question.length = 0;
  for (size_t i = 0; i < COUNT(parts); i++) buffer_append(&question, parts[i], strlen(parts[i]) + 1);
  return channel_ask(QUESTION_STALL, &question).halts;
}

StallOutcome stalls_check(const Thread *thread) {
  if (!filter_watches_output()) return STALL_NONE;
  const long number = call_number(thread);
  const int descriptor = (int)argument(thread, 0);
  char text[PATH_MAX];
  if (number == SYS_fsync || number == SYS_fdatasync)
    return read_synced_path(thread, text) && should_stall(thread, "sync", text) ? STALL_HOLD : STALL_NONE;
  if ((number != SYS_write && number != SYS_writev) || (descriptor != STDOUT_FILENO && descriptor != STDERR_FILENO))
    return STALL_NONE;
  if (read_output(thread, text) && should_stall(thread, "log", text)) return STALL_HOLD;
  return thread->process->stops_at_output ? STALL_NONE : STALL_IGNORE_STOP;
}

void stalls_release(pid_t id) {
  Thread *thread = id_find_thread(id);
  if (thread != NULL && thread->state == PREEMPTED) thread_wake(thread, WAKE_READY);
}
