// The streams between harness and the program: 0 is standard input, 1 standard output and 2 standard error.
//
// The program holds a pipe for each. Input goes through its pipe. Output is copied from the program's memory at each
// write, so those pipes stay empty and never block.
#include "supervisor.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static int input_pipe = -1;
static Buffer input;
static size_t input_offset;

static struct stat pipes[3];
static size_t max_output_bytes;
// The output of the current second.
static size_t output_bytes;
static Time output_second;

void streams_open(int ends[3]) {
  for (int stream = 0; stream < 3; stream++) {
    int pair[2];
    if (pipe2(pair, O_CLOEXEC) != 0 || fstat(pair[0], &pipes[stream]) != 0) fail("pipe");
    ends[stream] = pair[stream == STDIN_FILENO ? 0 : 1];
    if (stream == STDIN_FILENO) input_pipe = pair[1];
  }
  fcntl(input_pipe, F_SETFL, O_NONBLOCK);
}

void streams_limit_output(size_t max_bytes) { max_output_bytes = max_bytes; }

int streams_find_output(dev_t device, ino_t inode) {
  for (int stream = STDOUT_FILENO; stream <= STDERR_FILENO; stream++)
    if (pipes[stream].st_dev == device && pipes[stream].st_ino == inode) return stream;
  return -1;
}

void streams_add_input(const char *bytes, size_t length) { buffer_append(&input, bytes, length); }

void streams_feed(void) {
  if (input.length == 0) return;
  ssize_t count = write(input_pipe, input.bytes + input_offset, input.length - input_offset);
  if (count > 0) input_offset += count;
  if (input_offset == input.length || (count < 0 && errno == EPIPE)) input.length = input_offset = 0;
}

void *streams_add_output(int stream, size_t length) {
  if (clock_now() - output_second >= SECOND) {
    output_second = clock_now();
    output_bytes = 0;
  }
  output_bytes += length;
  if (output_bytes > max_output_bytes) session_end(EVENT_FLOOD, 0, "");
  return channel_add_event(EVENT_DATA, stream, length);
}
