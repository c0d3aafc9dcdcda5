// Tells harness what may explain the death or the silence of a server. This does not affect the server.
#include "session.h"

#include <stdio.h>
#include <string.h>

static void send_item(uint32_t list, const char *text) {
  memcpy(channel_add_event(EVENT_DIAGNOSIS, list, strlen(text)), text, strlen(text));
}

static const char *describe_object(const Thread *thread) {
  if (thread->state == WAITS_FOR_DISK) return " for the disk";
  if (thread->state != WAITS_FOR_DESCRIPTORS || thread->watch_count != 1) return "";
  Descriptor descriptor = descriptor_cached(thread->process, thread->watches[0].fd);
  if (descriptor.socket != NULL) return " on a network socket";
  if (thread->watches[0].fd == 0) return " on standard input";
  return descriptor.kind == DESCRIPTOR_PIPE ? " on a pipe or Unix socket" : "";
}

void diagnosis_send(void) {
  for (RecentKind kind = 0; kind < RECENT_KINDS; kind++)
    for (size_t i = 0; recent_item(kind, i) != NULL; i++) send_item(kind, recent_item(kind, i));
  for (size_t i = 0; i < thread_count; i++) {
    const Thread *thread = threads[i];
    if (thread->state == GONE) continue;
    bool is_busy = thread->state == RUNNABLE || thread->is_throttled;
    char text[400];
    if (call_number(thread) < 0)
      snprintf(text, sizeof text, "busy without system calls\n%s", thread_name(thread));
    else
      snprintf(text, sizeof text, "%s %s%s%s\n%s", is_busy ? "busy with" : "in", syscalls_name(call_number(thread)),
               describe_object(thread), !is_busy && thread->deadline.at == NEVER ? " without a timeout" : "",
               thread_name(thread));
    send_item(RECENT_KINDS, text);
    snprintf(text, sizeof text, "%d", thread->tid);
    if (thread->tid == thread->process->pid) send_item(RECENT_KINDS + 1, text);
  }
}
