// The seccomp filters, which decide in the kernel whether a system call stops the thread.
//
// A stop costs more than most calls, so frequent calls are exempt if their arguments show that they are harmless.
#include "tracing.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)
// A conditional jump that skips `if_true` instructions if the comparison holds, and `if_false` instructions otherwise.
#define JUMP(comparison, value, if_true, if_false) BPF_JUMP(BPF_JMP | (comparison) | BPF_K, value, if_true, if_false)
#define RETURN_IF(comparison, value, action) JUMP(comparison, value, 0, 1), RETURN(action)
#define RETURN_UNLESS(comparison, value, action) JUMP(comparison, value, 1, 0), RETURN(action)

// Without this flag, some kernels slow down filtered processes with mitigations that are meant for sandboxes.
#define FLAGS SECCOMP_FILTER_FLAG_SPEC_ALLOW

enum { GLIBC_AFFINITY_BYTES = 32 };

// clang-format off
static const struct sock_filter special_cases[] = {
    LOAD(arch),
    RETURN_UNLESS(BPF_JEQ, ARCH_AUDIT, SECCOMP_RET_TRACE),
    LOAD(nr),
    RETURN_IF(BPF_JGT, LAST_KNOWN_CALL, SECCOMP_RET_TRACE),

    // The most frequent call comes first.
    RETURN_IF(BPF_JEQ, SYS_futex, SECCOMP_RET_TRACE),

    // Writes to standard output and standard error. See watchdog.c and filter_stop_at_output.
    JUMP(BPF_JEQ, SYS_write, 1, 0),
    JUMP(BPF_JEQ, SYS_writev, 0, 6),
    LOAD(args[0]),
    RETURN_IF(BPF_JEQ, STDOUT_FILENO, SECCOMP_RET_ALLOW),
    RETURN_IF(BPF_JEQ, STDERR_FILENO, SECCOMP_RET_ALLOW),
    RETURN(SECCOMP_RET_TRACE),

    // The commands of fcntl, except for those that locks.c handles.
    JUMP(BPF_JEQ, SYS_fcntl, 0, 5),
    LOAD(args[1]),
    JUMP(BPF_JEQ, F_SETLKW, 2, 0),
    JUMP(BPF_JEQ, F_OFD_SETLKW, 1, 0),
    RETURN(SECCOMP_RET_ALLOW),
    LOAD(nr),

    // The requests of ioctl, except for those that socket-status.c handles.
    JUMP(BPF_JEQ, SYS_ioctl, 0, 5),
    LOAD(args[1]),
    JUMP(BPF_JEQ, FIONREAD, 2, 0),
    JUMP(BPF_JEQ, TIOCOUTQ, 1, 0),
    RETURN(SECCOMP_RET_ALLOW),
    LOAD(nr),

    // Mappings whose writes do not reach a file.
    JUMP(BPF_JEQ, SYS_mmap, 0, 5),
    LOAD(args[3]),
    BPF_STMT(BPF_ALU | BPF_AND | BPF_K, MAP_SHARED | MAP_ANONYMOUS),
    RETURN_UNLESS(BPF_JEQ, MAP_SHARED, SECCOMP_RET_ALLOW),
    LOAD(nr),

    // Fail the sched_getaffinity call of glibc's pthread_getattr_np with ENOSYS, which glibc tolerates. This avoids a
    // stop, and Ruby makes the call for each new thread.
    JUMP(BPF_JEQ, SYS_sched_getaffinity, 0, 6),
    LOAD(args[0]),
    JUMP(BPF_JEQ, 0, 3, 0),
    LOAD(args[1]),
    RETURN_IF(BPF_JEQ, GLIBC_AFFINITY_BYTES, SECCOMP_RET_ERRNO | ENOSYS),
    RETURN(SECCOMP_RET_TRACE),
};

// Let epoll calls with a zero timeout pass without a stop, because Go and libuv make them often. Their polling loops
// also read the clock, so other threads still get a turn.
static const struct sock_filter server_cases[] = {
    JUMP(BPF_JEQ, SYS_epoll_wait, 1, 0),
    JUMP(BPF_JEQ, SYS_epoll_pwait, 0, 4),
    LOAD(args[3]),
    RETURN_IF(BPF_JEQ, 0, SECCOMP_RET_ALLOW),
    RETURN(SECCOMP_RET_TRACE),
};

// The commands of fcntl that disk-direct.c handles.
static const struct sock_filter disk_cases[] = {
    LOAD(nr),
    JUMP(BPF_JEQ, SYS_fcntl, 0, 5),
    LOAD(args[1]),
    RETURN_IF(BPF_JEQ, F_GETFL, SECCOMP_RET_TRACE),
    RETURN_IF(BPF_JEQ, F_SETFL, SECCOMP_RET_TRACE),
};

static const struct sock_filter all_writes[] = {
    LOAD(nr),
    RETURN_IF(BPF_JEQ, SYS_write, SECCOMP_RET_TRACE),
    RETURN_IF(BPF_JEQ, SYS_writev, SECCOMP_RET_TRACE),
    RETURN(SECCOMP_RET_ALLOW),
};
// clang-format on

static bool watches_output;

void filter_watch_output(void) { watches_output = true; }

bool filter_watches_output(void) { return watches_output; }

bool filter_install(uint32_t (*action_for)(unsigned number), const Command *commands) {
  static struct sock_filter filter[BPF_MAXINSNS];
  unsigned short length = 0;
  for (const Command *command = commands; command->handler != NULL; command++) {
    const struct sock_filter test[] = {LOAD(nr), JUMP(BPF_JEQ, command->number, 0, 3), LOAD(args[command->index]),
                                       RETURN_IF(BPF_JEQ, command->value, SECCOMP_RET_TRACE)};
    memcpy(filter + length, test, sizeof test);
    length += COUNT(test);
  }
  if (watches_output) {
    // Leave out the last instruction, which allows all other calls.
    memcpy(filter + length, all_writes, sizeof all_writes);
    length += COUNT(all_writes) - 1;
  }
  if (disk_is_enabled()) {
    memcpy(filter + length, disk_cases, sizeof disk_cases);
    length += COUNT(disk_cases);
  }
  memcpy(filter + length, special_cases, sizeof special_cases);
  length += COUNT(special_cases);
  if (network_is_enabled()) {
    memcpy(filter + length, server_cases, sizeof server_cases);
    length += COUNT(server_cases);
  }
  for (unsigned number = 0; number <= LAST_KNOWN_CALL; number++) {
    uint32_t action = action_for(number);
    if (action == SECCOMP_RET_ALLOW) continue;
    filter[length++] = (struct sock_filter)JUMP(BPF_JEQ, number, 0, 1);
    filter[length++] = (struct sock_filter)RETURN(action);
  }
  filter[length++] = (struct sock_filter)RETURN(SECCOMP_RET_ALLOW);
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, FLAGS, &(struct sock_fprog){length, filter}) == 0;
}

void filter_stop_at_output(Thread *thread) {
  if (thread->process->stops_at_output) return;
  thread->process->stops_at_output = true;
  struct {
    struct sock_fprog program;
    struct sock_filter filter[COUNT(all_writes)];
  } shared = {{COUNT(all_writes), (struct sock_filter *)(vdso_scratch(thread) + sizeof shared.program)}, {{0}}};
  memcpy(shared.filter, all_writes, sizeof all_writes);
  const uint64_t arguments[6] = {SECCOMP_SET_MODE_FILTER, FLAGS | SECCOMP_FILTER_FLAG_TSYNC,
                                 vdso_share(thread, &shared, sizeof shared)};
  if (call_inject(thread, SYS_seccomp, arguments) != 0) unsupported("a seccomp filter could not be added to it");
}
