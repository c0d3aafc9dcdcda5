// The connection to harness: two pipes, which harness opens through /proc.
//
// Harness sends a request and blocks until the response arrives. Both consist of a header and a list of events. Times
// are nanoseconds, encoded as doubles because JavaScript reads those fastest. Before its response,
// the supervisor may send questions. A question is the last event of a response with the time ASKING, and its answer
// is a request header whose two times are the fields of Answer.
#include "base.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

typedef struct {
  double monotonic;
  double wall;
  uint32_t length; // Of the events, in bytes.
  uint32_t takes_questions;
} RequestHeader;

typedef struct {
  double next; // The monotonic time of the next step, or -1 if only input can wake the program.
  uint32_t length;
  uint32_t padding;
} ResponseHeader;

typedef struct {
  uint32_t kind;
  uint32_t number;
  uint32_t length; // Of the bytes that follow.
} EventHeader;

enum { ACCEPT_TIMEOUT_MS = 60000, READ_BYTES = 65536, ASKING = -2 };

static int requests = -1;
static int responses = -1;
static Buffer request;
static size_t request_offset;
static Buffer response;
static bool takes_questions;

bool pipes_open(Pipes *pipes) {
  return pipe2(pipes->requests, O_CLOEXEC) == 0 && pipe2(pipes->responses, O_CLOEXEC) == 0;
}

void pipes_close(const Pipes *pipes) {
  for (int end = 0; end < 2; end++) {
    close(pipes->requests[end]);
    close(pipes->responses[end]);
  }
}

void pipes_describe(const Pipes *pipes, pid_t pid, char *text, size_t size) {
  snprintf(text, size, "%d %d %d", pid, pipes->requests[1], pipes->responses[0]);
}

bool channel_accept(const Pipes *pipes) {
  // A new supervisor inherits the launcher's channel. Close that channel first.
  if (requests >= 0) {
    close(requests);
    close(responses);
  }
  requests = pipes->requests[0];
  responses = pipes->responses[1];
  struct pollfd watch = {requests, POLLIN, 0};
  char greeting = 0;
  if (poll(&watch, 1, ACCEPT_TIMEOUT_MS) != 1 || read(requests, &greeting, 1) != 1) return false;
  close(pipes->requests[1]);
  close(pipes->responses[0]);
  return true;
}

static bool receive_at_least(size_t length) {
  while (request.length < length) {
    ssize_t count = read(requests, buffer_extend(&request, READ_BYTES), READ_BYTES);
    request.length -= READ_BYTES;
    if (count > 0) request.length += count;
    if (count == 0 || (count < 0 && errno != EINTR)) return false;
    if (count < 0) ticks_slow_down();
  }
  return true;
}

static void start_response(void) {
  response.length = 0;
  buffer_extend(&response, sizeof(ResponseHeader));
}

bool channel_receive(Time *monotonic, Time *wall) {
  RequestHeader header;
  request.length = 0;
  if (!receive_at_least(sizeof header)) return false;
  memcpy(&header, request.bytes, sizeof header);
  *monotonic = (Time)header.monotonic;
  *wall = (Time)header.wall;
  takes_questions = header.takes_questions != 0;
  request_offset = sizeof header;
  start_response();
  return receive_at_least(sizeof header + header.length);
}

bool channel_next_event(Event *event) {
  EventHeader header;
  if (request_offset >= request.length) return false;
  memcpy(&header, request.bytes + request_offset, sizeof header);
  *event = (Event){header.kind, header.number, request.bytes + request_offset + sizeof header, header.length};
  request_offset += sizeof header + header.length;
  return true;
}

void *channel_add_event(EventKind kind, uint32_t number, size_t length) {
  EventHeader header = {kind, number, length};
  buffer_append(&response, &header, sizeof header);
  return buffer_extend(&response, length);
}

void channel_respond(Time next) {
  ResponseHeader header = {next == NEVER ? -1 : (double)next, response.length - sizeof header, 0};
  memcpy(response.bytes, &header, sizeof header);
  for (size_t sent = 0; sent < response.length;) {
    ssize_t count = write(responses, response.bytes + sent, response.length - sent);
    if (count < 0 && errno != EINTR) return;
    if (count > 0) sent += count;
  }
}

bool channel_takes_questions(void) { return takes_questions; }

Answer channel_ask(QuestionKind kind, const Buffer *question) {
  memcpy(channel_add_event(EVENT_QUESTION, kind, question->length), question->bytes, question->length);
  channel_respond(ASKING);
  start_response();
  // The header arrives in one piece, because it is smaller than PIPE_BUF. It stays zero if the channel is closed.
  RequestHeader header = {0};
  while (read(requests, &header, sizeof header) < 0 && errno == EINTR) continue;
  return (Answer){(long)header.monotonic, header.wall != 0};
}

bool channel_is_closed(void) {
  struct pollfd watch = {requests, 0, 0};
  return poll(&watch, 1, 0) == 1;
}
