// Signals. The kernel queues and delivers them, but only to a thread that runs. So the supervisor wakes a waiting
// thread for each pending signal.
#include "process.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define BIT(signal) ((uint64_t)1 << ((signal) - 1))
#define IGNORED_BY_DEFAULT (BIT(SIGCHLD) | BIT(SIGCONT) | BIT(SIGURG) | BIT(SIGWINCH))

enum { STATUS_BYTES = 8192 };

// Whether any process may have a pending signal.
static bool may_be_pending;
static bool has_file_owners;

static void set_ready(int copy, bool ready) {
  eventfd_t count = 0;
  if (ready == polling_is_ready(copy, POLLIN)) return;
  if (ready)
    eventfd_write(copy, 1);
  else
    eventfd_read(copy, &count);
}

void signalfd_update(const Process *process, pid_t tid) {
  for (size_t number = 0; number < process->descriptor_count; number++) {
    const Descriptor *descriptor = &process->descriptors[number];
    if (descriptor->signals != 0) set_ready(descriptor->copy, signals_pending(tid) & descriptor->signals);
  }
}

void signals_expect(Process *process) {
  may_be_pending = process->may_have_signal = true;
  signalfd_update(process, process->pid);
}

void signal_send(Process *process, pid_t tid, const siginfo_t *info) {
  int signal = info->si_signo;
  if (signal == SIGSTOP) unsupported("it stops a process with SIGSTOP");
  if (signal == SIGKILL)
    process_kill(process);
  else if (info->si_code == SI_USER)
    kill(process->pid, signal);
  else if (info->si_code == SI_TKILL)
    syscall(SYS_tgkill, process->pid, tid, signal);
  else if (tid == 0)
    syscall(SYS_rt_sigqueueinfo, process->pid, signal, info);
  else
    syscall(SYS_rt_tgsigqueueinfo, process->pid, tid, signal, info);
  signals_expect(process);
}

static uint64_t parse_set(const char *status, const char *field) {
  const char *line = strstr(status, field);
  return line == NULL ? 0 : strtoull(line + strlen(field), NULL, 16);
}

static uint64_t parse_pending(const char *status) {
  return parse_set(status, "\nSigPnd:") | parse_set(status, "\nShdPnd:");
}

uint64_t signals_pending(pid_t tid) {
  char status[STATUS_BYTES];
  read_proc_file(tid, "status", status, sizeof status);
  return parse_pending(status);
}

static bool is_interruptible(const Thread *thread) {
  return thread->state == WAITS_FOR_TIME || thread->state == WAITS_FOR_FUTEX ||
         thread->state == WAITS_FOR_DESCRIPTORS || thread->state == WAITS_FOR_CHILD;
}

static bool has_signal_to_handle(const Thread *thread) {
  char status[STATUS_BYTES];
  read_proc_file(thread->tid, "status", status, sizeof status);
  uint64_t pending = parse_pending(status);
  uint64_t blocked = thread->has_wait_mask ? thread->wait_mask : parse_set(status, "\nSigBlk:");
  uint64_t ignored = parse_set(status, "\nSigIgn:") | (IGNORED_BY_DEFAULT & ~parse_set(status, "\nSigCgt:"));
  return (pending & (thread->awaited_signals | ~(blocked | ignored))) != 0;
}

Thread *signals_wake_thread(void) {
  for (size_t i = 0; has_file_owners && i < thread_count; i++)
    if (threads[i]->state != GONE && threads[i]->process->owns_file) signals_expect(threads[i]->process);
  if (!may_be_pending) return NULL;
  for (size_t i = 0; i < thread_count; i++) {
    Thread *thread = threads[i];
    if (!thread->process->may_have_signal || !is_interruptible(thread) || !has_signal_to_handle(thread)) continue;
    thread_wake(thread, WAKE_SIGNAL);
    return thread;
  }
  // Keep the flag set if a runnable thread may have a signal, because the thread may wait again before it takes the
  // signal.
  may_be_pending = false;
  for (size_t i = 0; i < thread_count; i++)
    if ((threads[i]->state == RUNNABLE || threads[i]->state == PREEMPTED) && threads[i]->process->may_have_signal)
      may_be_pending = true;
  for (size_t i = 0; !may_be_pending && i < thread_count; i++) threads[i]->process->may_have_signal = false;
  return NULL;
}

void signal_translate(const Thread *thread, siginfo_t *info) {
  bool from_child = info->si_signo == SIGCHLD && info->si_code > 0;
  if (from_child) info->si_utime = info->si_stime = 0;
  if (!from_child && info->si_code != SI_USER && info->si_code != SI_TKILL) return;
  pid_t id = id_to_virtual(info->si_pid);
  info->si_pid = id != 0 ? id : thread->process->id;
}

static uint64_t read_counter(void) { return clock_read(CLOCK_MONOTONIC); }

// Emulates an instruction that would reveal the real machine, or returns false. Such instructions trap with SIGSEGV. If
// the thread has blocked that signal, the kernel also removes its handler.
static bool emulate_instruction(Thread *thread) {
  uint32_t code = 0;
  registers_load(thread);
  if (!memory_read(thread, thread->registers.pc, &code, OPCODE_BYTES)) return false;
  if (!arch_emulate(&thread->registers, code, read_counter)) return false;
  registers_store(thread, &thread->registers);
  return true;
}

int signal_intercept(Thread *thread, int signal) {
  siginfo_t info;
  if (ptrace(PTRACE_GETSIGINFO, thread->tid, 0, &info) != 0) unsupported("it stops a process with a signal");
  if (signal == SIGSEGV && info.si_code == SI_KERNEL && emulate_instruction(thread)) return 0;
  signal_translate(thread, &info);
  ptrace(PTRACE_SETSIGINFO, thread->tid, 0, &info);
  return signal;
}

void signals_read_wait_mask(Thread *thread, Address address) {
  thread->has_wait_mask = address != 0 && memory_read(thread, address, &thread->wait_mask, sizeof thread->wait_mask);
  if (!thread->has_wait_mask) return;
  // The mask for the wait may unblock a signal that is already pending.
  uint64_t mask = 0;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  if ((mask & ~thread->wait_mask) != 0) signals_expect(thread->process);
}

// Replaces the current call with sigsuspend, because only the kernel can restore the original mask after the signal
// handler has run.
void signals_interrupt_with_mask(Thread *thread) {
  Address mask = vdso_share(thread, &thread->wait_mask, sizeof thread->wait_mask);
  call_replace(thread, SYS_rt_sigsuspend, (const uint64_t[6]){mask, sizeof thread->wait_mask});
}

// Whether a process is the one with this thread or process id or, if the id is negative, is in that process group.
static bool is_named(const Process *process, pid_t id) {
  if (id < 0) return id != INT32_MIN && getpgid(process->pid) == id_to_real(-id);
  const Thread *thread = id_find_thread(id);
  return thread != NULL && thread->process == process;
}

void signals_watch_owner(pid_t owner) {
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i]->state != GONE && is_named(threads[i]->process, owner))
      has_file_owners = threads[i]->process->owns_file = true;
}

static bool is_target(const Thread *sender, const Process *process, pid_t target) {
  if (target == -1) return process != sender->process;
  return target == 0 ? getpgid(process->pid) == getpgid(sender->process->pid) : is_named(process, target);
}

// Like signal_send. The sender itself signals another process, so that si_pid names the sender.
static void send_from(Thread *sender, Process *process, pid_t tid, int signal) {
  if (process == sender->process || sender->state == GONE || signal == SIGKILL || signal == SIGSTOP) {
    signal_send(process, tid, &(siginfo_t){.si_signo = signal, .si_code = tid == 0 ? SI_USER : SI_TKILL});
    return;
  }
  call_inject(sender, tid == 0 ? SYS_kill : SYS_tgkill,
              (const uint64_t[6]){process->pid, tid == 0 ? signal : tid, signal});
  signals_expect(process);
}

// Handles kill. The program can signal only its own processes.
void on_kill(Thread *thread) {
  pid_t target = (pid_t)argument(thread, 0);
  long result = -ESRCH;
  for (size_t i = 0; i < thread_count; i++) {
    Process *process = threads[i]->process;
    if (threads[i]->state == GONE || threads[i]->tid != process->pid || !is_target(thread, process, target)) continue;
    send_from(thread, process, 0, (int)argument(thread, 1));
    result = 0;
  }
  bool is_zombie = result != 0 && target > 0 && read_proc_state(id_to_real(target)) == 'Z';
  call_return(thread, is_zombie ? 0 : result);
}

static void kill_thread(Thread *sender, Thread *target, int signal) {
  if (target != NULL) send_from(sender, target->process, target->tid, signal);
  call_return(sender, target != NULL ? 0 : -ESRCH);
}

void on_tkill(Thread *thread) {
  kill_thread(thread, id_find_thread((pid_t)argument(thread, 0)), (int)argument(thread, 1));
}

void on_tgkill(Thread *thread) {
  Thread *target = id_find_thread((pid_t)argument(thread, 1));
  bool is_in_process = target != NULL && target->process->id == (pid_t)argument(thread, 0);
  kill_thread(thread, is_in_process ? target : NULL, (int)argument(thread, 2));
}

// Waits for a signal. Once a signal is pending, the kernel executes the call, which then returns at once.
void on_pause(Thread *thread) {
  if (thread->wake == WAKE_NONE) thread_wait(thread, WAITS_FOR_TIME);
}

void on_sigsuspend(Thread *thread) {
  if (thread->wake == WAKE_NONE) signals_read_wait_mask(thread, argument(thread, 0));
  on_pause(thread);
}

void on_sigtimedwait(Thread *thread) {
  if (thread->wake == WAKE_NONE) {
    Time timeout = 0;
    if (argument(thread, 2) != 0) {
      if (!time_read(thread, argument(thread, 2), 1, &timeout)) return;
      thread->deadline = deadline_after(timeout);
    }
    memory_read(thread, argument(thread, 0), &thread->awaited_signals, sizeof thread->awaited_signals);
    signals_expect(thread->process);
    thread_wait(thread, WAITS_FOR_TIME);
    return;
  }
  const struct timespec no_time = {0};
  long result = call_with(thread, 2, vdso_share(thread, &no_time, sizeof no_time));
  siginfo_t info;
  if (result > 0 && memory_read(thread, argument(thread, 1), &info, sizeof info)) {
    signal_translate(thread, &info);
    memory_write(thread, argument(thread, 1), &info, sizeof info);
  }
  call_return(thread, result == -EAGAIN && thread->wake == WAKE_SIGNAL ? -EINTR : result);
}
