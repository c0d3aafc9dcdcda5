// The system calls that take or return process and thread ids. Every id is translated, so the program can name only its
// own processes.
#include "process.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/wait.h>

// An id that the kernel never assigns (PID_MAX_LIMIT).
enum { NO_PROCESS = 1 << 22 };

// Translates a pid argument from a virtual to a real id. The value 0 has a special meaning, and negative numbers are
// process groups.
static pid_t translate_with(pid_t (*to_real)(pid_t id), uint64_t value) {
  pid_t id = (pid_t)value;
  if (id == 0 || id == INT32_MIN) return id;
  pid_t real = to_real(id < 0 ? -id : id);
  if (real == 0) real = NO_PROCESS;
  return id < 0 ? -real : real;
}

static pid_t translate_argument(uint64_t value) { return translate_with(id_to_real, value); }

// A wait reaches only children, so it may name a group that has only zombies left. The value -1 means any child.
static pid_t translate_child(uint64_t value) {
  return (pid_t)value == -1 ? -1 : translate_with(id_to_last_real, value);
}

// Translates a real id, or a process group as a negative number, to the virtual one.
static pid_t translate_output(pid_t real) { return real < 0 ? -id_to_virtual(-real) : id_to_virtual(real); }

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

void on_kcmp(Thread *thread) {
  const uint64_t arguments[6] = {translate_argument(argument(thread, 0)), translate_argument(argument(thread, 1)),
                                 argument(thread, 2), argument(thread, 3), argument(thread, 4)};
  call_return(thread, call_inject(thread, SYS_kcmp, arguments));
}

// Handles getpriority and ioprio_get. The caller stands for all processes of a user.
void on_get_priority(Thread *thread) {
  // The kinds of target of ioprio_get are those of getpriority plus 1.
  uint64_t process = call_number(thread) == SYS_ioprio_get ? PRIO_PROCESS + 1 : PRIO_PROCESS;
  uint64_t arguments[6] = {process, 0};
  if ((uint32_t)argument(thread, 0) != process + PRIO_USER) {
    arguments[0] = argument(thread, 0);
    arguments[1] = translate_argument(argument(thread, 1));
  }
  call_return(thread, call_inject(thread, call_number(thread), arguments));
}

// Completes a call whose argument `index` points to `count` integers, the last of which is an id. The kernel gets a
// translated copy. Returns that id as the program gave it, or 0 if the call has failed.
static pid_t pass_id(Thread *thread, int index, size_t count) {
  pid_t fields[2] = {0};
  // The kernel reports an invalid address.
  if (!memory_read(thread, argument(thread, index), fields, count * sizeof(pid_t))) return 0;
  pid_t id = fields[count - 1];
  fields[count - 1] = translate_argument(id);
  long result = call_with(thread, index, vdso_share(thread, fields, sizeof fields));
  call_return(thread, result);
  return result < 0 ? 0 : id;
}

// Handles capget and capset. A probe for the version has no id, and gets its answer in the header.
void on_capabilities(Thread *thread) {
  struct __user_cap_header_struct header = {0};
  // A server must not drop the capability that it shares with the supervisor. See users_drop_capabilities.
  if (call_number(thread) == SYS_capset && network_is_enabled() && users_are_all_mapped())
    call_return(thread, 0);
  else if (memory_read(thread, argument(thread, 0), &header, sizeof header) && header.pid != 0)
    pass_id(thread, 0, 2);
}

void on_set_owner(Thread *thread) {
  long result = call_with(thread, 2, translate_argument(argument(thread, 2)));
  if (result == 0) signals_watch_owner((pid_t)argument(thread, 2));
  call_return(thread, result);
}

void on_set_owner_ex(Thread *thread) {
  struct f_owner_ex owner = {0};
  memory_read(thread, argument(thread, 2), &owner, sizeof owner);
  pid_t id = pass_id(thread, 2, 2);
  signals_watch_owner(owner.type == F_OWNER_PGRP ? -id : id);
}

void on_ioctl_set_id(Thread *thread) {
  pid_t id = pass_id(thread, 2, 1);
  if ((uint32_t)argument(thread, 1) != TIOCSPGRP) signals_watch_owner(id);
}

// Uses F_GETOWN_EX, because the result of F_GETOWN for a process group can look like an error.
void on_get_owner(Thread *thread) {
  struct f_owner_ex owner = {0};
  Address address = vdso_share(thread, &owner, sizeof owner);
  long result = call_inject(thread, SYS_fcntl, (const uint64_t[6]){argument(thread, 0), F_GETOWN_EX, address});
  if (result == 0 && memory_read(thread, address, &owner, sizeof owner))
    result = translate_output(owner.type == F_OWNER_PGRP ? -owner.pid : owner.pid);
  call_return(thread, result);
}

// Translates an id that the call has written at `offset` from the address in its third argument.
static void translate_field(const Thread *thread, size_t offset) {
  pid_t id = 0;
  if (!memory_read(thread, argument(thread, 2) + offset, &id, sizeof id)) return;
  id = translate_output(id);
  memory_write(thread, argument(thread, 2) + offset, &id, sizeof id);
}

void on_get_owner_ex(Thread *thread) {
  if (call_succeeds(thread)) translate_field(thread, offsetof(struct f_owner_ex, pid));
}

void on_ioctl_get_id(Thread *thread) {
  if (call_succeeds(thread)) translate_field(thread, 0);
}

// The holder of an open file description lock is -1.
void on_get_lock(Thread *thread) {
  struct flock lock;
  if (call_succeeds(thread) && memory_read(thread, argument(thread, 2), &lock, sizeof lock) && lock.l_type != F_UNLCK &&
      lock.l_pid > 0)
    translate_field(thread, offsetof(struct flock, l_pid));
}

void on_shared_memory_status(Thread *thread) {
  if (!call_succeeds(thread)) return;
  translate_field(thread, offsetof(struct shmid_ds, shm_cpid));
  translate_field(thread, offsetof(struct shmid_ds, shm_lpid));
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
  const uint64_t arguments[6] = {translate_child(argument(thread, 0)), argument(thread, 1), options | WNOHANG};
  long result = call_inject(thread, SYS_wait4, arguments);
  if (result > 0) clear_usage(thread, argument(thread, 3));
  if (result == 0 && wait_for_child(thread, options)) return;
  call_return(thread, translate_result(result));
}

void on_waitid(Thread *thread) {
  uint64_t type = argument(thread, 0);
  uint64_t target = argument(thread, 1);
  uint64_t options = argument(thread, 3);
  if (type == P_PID || type == P_PGID) target = translate_child(target);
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
  thread->registers.result = thread->id;
  registers_store(thread, &thread->registers);
}
