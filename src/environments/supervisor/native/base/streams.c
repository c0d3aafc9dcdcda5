// The streams between harness and the program: 0 is standard input, 1 standard output and 2 standard error.
//
// Each is a pipe. The supervisor fills and drains them only while no thread can make progress, so that the program
// finds the same amount in them in every run.
#include "base.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

enum { PIPE_BYTES = 65536 };

// The supervisor's end of each stream's pipe.
static int pipes[STREAM_COUNT] = {-1, -1, -1};
static Buffer input;
static size_t input_offset;

static size_t max_output_bytes;
// The number of bytes that the program has written in the current second.
static size_t output_bytes;
static Time output_second;
static bool has_output;

void streams_open(int ends[STREAM_COUNT]) {
  for (int stream = 0; stream < STREAM_COUNT; stream++) {
    int pair[2];
    if (pipe2(pair, O_CLOEXEC) != 0) fail("pipe");
    bool is_input = stream == STDIN_FILENO;
    ends[stream] = pair[is_input ? 0 : 1];
    pipes[stream] = pair[is_input ? 1 : 0];
    fcntl(pipes[stream], F_SETFL, O_NONBLOCK);
  }
}

void streams_limit_output(size_t max_bytes) { max_output_bytes = max_bytes; }

void streams_add_input(const char *bytes, size_t length) {
  if (input.length - input_offset > max_output_bytes) session_end(EVENT_FLOOD, STDIN_FILENO, "");
  // Discard the input that has been consumed. Otherwise the buffer would keep growing if the program never reads all of
  // its input.
  if (input_offset > input.length / 2) {
    input.length -= input_offset;
    memmove(input.bytes, input.bytes + input_offset, input.length);
    input_offset = 0;
  }
  buffer_append(&input, bytes, length);
}

void streams_feed(void) {
  if (input.length == 0) return;
  ssize_t count = write(pipes[STDIN_FILENO], input.bytes + input_offset, input.length - input_offset);
  if (count > 0) input_offset += count;
  if (input_offset == input.length || (count < 0 && errno == EPIPE)) input.length = input_offset = 0;
}

// An untraced program has no pipes, and writes to the standard streams that it has inherited.
int streams_output_pipe(int stream) { return pipes[stream] < 0 ? stream : pipes[stream]; }

static size_t forward(int stream) {
  static char bytes[PIPE_BYTES];
  ssize_t count = read(pipes[stream], bytes, sizeof bytes);
  if (count <= 0) return 0;
  has_output |= stream == STDOUT_FILENO;
  memcpy(channel_add_event(EVENT_DATA, stream, count), bytes, count);
  return count;
}

bool streams_drain(int stream) {
  if (clock_now() - output_second >= SECOND) {
    output_second = clock_now();
    output_bytes = 0;
  }
  size_t count = forward(stream);
  output_bytes += count;
  if (output_bytes > max_output_bytes) session_end(EVENT_FLOOD, stream, "");
  return count > 0;
}

bool streams_have_output(void) { return has_output; }

void streams_finish(void) {
  for (int stream = STDOUT_FILENO; stream < STREAM_COUNT; stream++)
    while (forward(stream) > 0) continue;
}
