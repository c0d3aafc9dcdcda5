// Asks harness before each call that changes the disk, in the steps for which harness has requested that. Harness may
// fail the call, shorten it, or halt the program right after it. The question itself does not affect the program.
#include "disk.h"

#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>

static bool is_halted;

// Returns the name of the thread's system call. Returns "" for a call such as msync, which a tracer like strace cannot
// select by the path of the affected file.
static const char *name_call(const Thread *thread) {
#define NAME(call) [SYS_##call] = #call
  static const char *const names[CALL_TABLE_SIZE] = {
      NAME(write),    NAME(writev),   NAME(pwrite64),  NAME(pwritev),  NAME(pwritev2),  NAME(copy_file_range),
      NAME(sendfile), NAME(fsync),    NAME(fdatasync), NAME(truncate), NAME(ftruncate), NAME(fallocate),
      NAME(open),     NAME(openat),   NAME(creat),     NAME(mkdir),    NAME(mkdirat),   NAME(link),
      NAME(linkat),   NAME(symlink),  NAME(symlinkat), NAME(unlink),   NAME(unlinkat),  NAME(rmdir),
      NAME(rename),   NAME(renameat), NAME(renameat2)};
#undef NAME
  const char *name = names[call_number(thread)];
  return name != NULL ? name : "";
}

long watch_call(Thread *thread, DiskCall call) {
  if (!channel_takes_questions()) return 0;
  const uint32_t requester = call.requester != 0 ? call.requester : (uint32_t)thread->id;
  char numbers[128];
  snprintf(numbers, sizeof numbers, "%d %u %ld %ld %ld", call.kind, requester, call.size, call.start, call.end);
  const char *parts[] = {numbers, call.path, call.target != NULL ? call.target : "", stack_describe(thread),
                         name_call(thread)};
  static Buffer question;
  question.length = 0;
  for (size_t i = 0; i < COUNT(parts); i++) buffer_append(&question, parts[i], strlen(parts[i]) + 1);
  const Answer answer = channel_ask(QUESTION_DISK, &question);
  if (answer.halts) thread->halts_after_call = true;
  return answer.result;
}

long watch_file_call(Thread *thread, int file, DiskCall call) {
  if (!channel_takes_questions()) return 0;
  char path[PATH_MAX];
  call.path = path;
  const struct stat status = status_of(file);
  const off_t reserved = *inode_reserved(status.st_ino);
  call.size = status.st_size > reserved ? status.st_size : reserved;
  // No change to an unlinked file outlives the program.
  return status.st_nlink > 0 && disk_relative_path(link_to(file).text, path) ? watch_call(thread, call) : 0;
}

long watch_write(Thread *thread, int file, Buffer *data, off_t offset, int options, uint32_t requester) {
  if (!channel_takes_questions() || data->length == 0) return 0;
  off_t start = contents_write_start(file, offset, options);
  const DiskCall call = {CALL_WRITE, .start = start, .end = start + (off_t)data->length, .requester = requester};
  long result = watch_file_call(thread, file, call);
  if (result > 0) data->length = result;
  return result < 0 ? result : 0;
}

bool watch_fails_call(Thread *thread, DiskCall call) {
  long result = watch_call(thread, call);
  if (result < 0) call_return(thread, result);
  return result < 0;
}

void watch_halt(void) {
  is_halted = true;
  disk_report(REPORT_HALT, (Report){0}, "");
}

bool watch_is_halted(void) { return is_halted; }
