// The system calls that take or return process and thread ids.
#include "process.h"

#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>

// Translates a pid argument from a virtual to a real id. The values 0 and -1 have special meanings, and other negative
// numbers are process groups.
static pid_t translate_argument(uint64_t value) {
  pid_t id = (pid_t)value;
  if (id == 0 || id == -1) return id;
  pid_t real = id_to_real(id < 0 ? -id : id);
  if (real == 0) real = FIRST_ID;
  return id < 0 ? -real : real;
}

static long translate_result(long result) { return result > 0 ? id_to_virtual((pid_t)result) : result; }

void on_getpid(Thread *thread) { call_return(thread, thread->process->id); }

void on_gettid(Thread *thread) { call_return(thread, thread->id); }

void on_getppid(Thread *thread) { call_return(thread, thread->process->parent_id); }

// Handles getpgrp, getpgid, setpgid, getsid and setsid.
void on_process_group(Thread *thread) {
  const uint64_t arguments[6] = {translate_argument(argument(thread, 0)), translate_argument(argument(thread, 1))};
  call_return(thread, translate_result(call_inject(thread, call_number(thread), arguments)));
}

// Handles a call whose first argument is an id, or 0 for the caller.
void on_call_with_pid(Thread *thread) {
  if ((pid_t)argument(thread, 0) != 0)
    call_return(thread, call_with(thread, 0, translate_argument(argument(thread, 0))));
}

// Handles a wait call that has found no child to report, usually by making the thread wait. Returns false if the call
// should instead return at once with no child.
static bool wait_for_child(Thread *thread, uint64_t options) {
  if (options & WNOHANG) return thread->wake == WAKE_NONE && thread_throttle(thread, WAITS_FOR_CHILD);
  if (thread->wake == WAKE_SIGNAL)
    call_interrupt(thread);
  else
    thread_wait(thread, WAITS_FOR_CHILD);
  return true;
}

static void clear_usage(const Thread *thread, Address address) {
  const struct rusage none = {0};
  if (address != 0) memory_write(thread, address, &none, sizeof none);
}

void on_wait4(Thread *thread) {
  uint64_t options = argument(thread, 2);
  const uint64_t arguments[6] = {translate_argument(argument(thread, 0)), argument(thread, 1), options | WNOHANG};
  long result = call_inject(thread, SYS_wait4, arguments);
  if (result > 0) clear_usage(thread, argument(thread, 3));
  if (result == 0 && wait_for_child(thread, options)) return;
  call_return(thread, translate_result(result));
}

void on_waitid(Thread *thread) {
  uint64_t type = argument(thread, 0);
  uint64_t target = argument(thread, 1);
  uint64_t options = argument(thread, 3);
  if (type == P_PID || type == P_PGID) target = translate_argument(target);
  siginfo_t info = {0};
  Address address = argument(thread, 2) != 0 ? argument(thread, 2) : vdso_share(thread, &info, sizeof info);
  long result = call_inject(thread, SYS_waitid, (const uint64_t[6]){type, target, address, options | WNOHANG});
  if (result == 0 && memory_read(thread, address, &info, sizeof info)) {
    if (info.si_pid == 0 && wait_for_child(thread, options)) return;
    info.si_pid = (pid_t)translate_result(info.si_pid);
    memory_write(thread, address, &info, sizeof info);
    clear_usage(thread, argument(thread, 4));
  }
  call_return(thread, result);
}

void on_set_tid_address(Thread *thread) {
  thread->clear_tid = argument(thread, 0);
  if (!call_finish(thread)) return;
  thread->registers.rax = thread->id;
  registers_store(thread, &thread->registers);
}
