// The ways in which a session ends, and the reports of refused calls.
#include "base.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

// The exit code with which env(1) and Docker say that they could not start a command.
enum { EXIT_NOT_STARTED = 125 };

static void (*stop_program)(void);
static char final_reason[512];

void session_before_end(void (*stop)(void)) { stop_program = stop; }

void session_set_reason(const char *reason) { snprintf(final_reason, sizeof final_reason, "%s", reason); }

bool session_has_reason(void) { return final_reason[0] != '\0'; }

void session_end(EventKind kind, uint32_t number, const char *text) {
  if (session_has_reason()) kind = EVENT_UNSUPPORTED, number = UNSUPPORTED_SPIN, text = final_reason;
  // An untraced command has no session, and no channel to harness.
  if (stop_program == NULL) {
    dprintf(STDERR_FILENO, "%s\n", text);
    _exit(EXIT_NOT_STARTED);
  }
  stop_program();
  memcpy(channel_add_event(kind, number, strlen(text)), text, strlen(text));
  channel_respond(NEVER);
  _exit(0);
}

void unsupported(const char *format, ...) {
  char reason[512];
  va_list values;
  va_start(values, format);
  vsnprintf(reason, sizeof reason, format, values);
  va_end(values);
  session_end(EVENT_UNSUPPORTED, 0, reason);
}

void report_refusal(const char *call) {
  // Skip consecutive duplicates, because a program may repeat the call in a loop.
  static const char *last;
  if (call != last) memcpy(channel_add_event(EVENT_REFUSED, 0, strlen(call)), call, strlen(call));
  last = call;
  recent_add(RECENT_DECLINED, call);
}

void report_blocked(BlockedKind kind, const char *target) {
  memcpy(channel_add_event(EVENT_BLOCKED, kind, strlen(target)), target, strlen(target));
}

void fail(const char *call) { unsupported("%s failed in its supervisor (%s)", call, strerror(errno)); }
