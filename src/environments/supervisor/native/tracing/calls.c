// Completes, interrupts or replaces the current system call of a stopped thread.
#include "tracing.h"

#include <errno.h>
#include <sys/ptrace.h>

enum { SYSCALL_INSTRUCTION_BYTES = 2 };

void call_return(Thread *thread, long result) {
  struct user_regs_struct registers = thread->registers;
  thread->error = result < 0 ? (int)-result : 0;
  registers.orig_rax = -1;
  registers.rax = result;
  registers_store(thread, &registers);
}

void call_rewind(Thread *thread) {
  thread->registers.rip -= SYSCALL_INSTRUCTION_BYTES;
  call_return(thread, call_number(thread));
}

void call_return_bytes(Thread *thread, long result, Address address, const void *bytes, size_t length) {
  call_return(thread, memory_write(thread, address, bytes, length) ? result : -EFAULT);
}

void call_interrupt(Thread *thread) {
  // The kernel turns this internal error into EINTR or a restart when it delivers the signal.
  enum { ERESTARTSYS = 512 };
  struct user_regs_struct registers = thread->registers;
  call_return(thread, 0);
  if (!call_finish(thread)) return;
  registers.rax = -ERESTARTSYS;
  registers_store(thread, &registers);
}

bool call_finish(Thread *thread) {
  ptrace(PTRACE_SYSCALL, thread->tid, 0, 0);
  thread_await(thread);
  if (thread->state == GONE) return false;
  registers_load(thread);
  return true;
}

bool call_succeeds(Thread *thread) { return call_finish(thread) && (long)thread->registers.rax >= 0; }

long call_inject(Thread *thread, long number, const uint64_t arguments[6]) {
  // Block signals, so that no signal handler runs during the injected call.
  uint64_t mask = 0;
  const uint64_t all = UINT64_MAX;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof all, &all);

  const struct user_regs_struct original = thread->registers;
  struct user_regs_struct changed = original;
  changed.orig_rax = number;
  changed.rdi = arguments[0];
  changed.rsi = arguments[1];
  changed.rdx = arguments[2];
  changed.r10 = arguments[3];
  changed.r8 = arguments[4];
  changed.r9 = arguments[5];
  registers_store(thread, &changed);
  if (!call_finish(thread)) return -ESRCH;
  long result = (long)thread->registers.rax;

  // Enter the original call again.
  changed = original;
  changed.rax = original.orig_rax;
  changed.rip -= SYSCALL_INSTRUCTION_BYTES;
  registers_store(thread, &changed);
  ptrace(PTRACE_CONT, thread->tid, 0, 0);
  thread_await(thread);
  thread->registers = original;
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
  return result;
}

long call_with(Thread *thread, int index, uint64_t value) {
  uint64_t arguments[6];
  for (int i = 0; i < 6; i++) arguments[i] = i == index ? value : argument(thread, i);
  return call_inject(thread, call_number(thread), arguments);
}
