// Virtual process and thread ids, and the system calls that take or return ids.
//
// The ids are translated here because pid namespaces are often forbidden. They lie above the kernel's largest id, so a
// call that is not translated cannot reach another process.
#include "supervisor.h"

#include <errno.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { FIRST_ID = 4200000, REMEMBERED_PROCESSES = 1024, MAX_ZOMBIES = 1000 };

static pid_t next_id;

// The ids of the most recent processes. A dead process keeps its id until its parent has waited for it.
static struct {
  pid_t real;
  pid_t id;
} recent[REMEMBERED_PROCESSES];
static size_t recent_count;

void ids_start(int offset) { next_id = FIRST_ID + offset; }

// Ends the session if the program has too many zombies. Each zombie takes up one of the machine's pids until its parent
// waits for it.
static void limit_zombies(void) {
  static int zombies;
  for (size_t i = 0; i < REMEMBERED_PROCESSES; i++) zombies += read_proc_state(recent[i].real) == 'Z';
  if (zombies > MAX_ZOMBIES)
    unsupported("more than %d of its child processes have exited without being reaped", MAX_ZOMBIES);
}

pid_t id_assign(pid_t real, bool is_process) {
  if (is_process) {
    if (recent_count > 0 && recent_count % REMEMBERED_PROCESSES == 0 && network_is_enabled()) limit_zombies();
    size_t slot = recent_count++ % REMEMBERED_PROCESSES;
    recent[slot].real = real;
    recent[slot].id = next_id;
  }
  return next_id++;
}

pid_t id_to_virtual(pid_t real) {
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i]->tid == real && threads[i]->state != GONE) return threads[i]->id;
  // The kernel reuses real pids, so take the most recent process that had this pid.
  pid_t id = 0;
  for (size_t i = 0; i < REMEMBERED_PROCESSES; i++)
    if (recent[i].real == real && recent[i].id > id) id = recent[i].id;
  return id;
}

pid_t id_to_real(pid_t id) {
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i]->id == id && threads[i]->state != GONE) return threads[i]->tid;
  for (size_t i = 0; i < REMEMBERED_PROCESSES; i++)
    if (recent[i].id == id) return recent[i].real;
  return 0;
}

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
