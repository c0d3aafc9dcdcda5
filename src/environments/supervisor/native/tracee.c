// Access to the registers, the memory and the current system call of a stopped thread.
#include "supervisor.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <unistd.h>

enum { SYSCALL_INSTRUCTION_BYTES = 2, PAGE_BYTES = 4096 };

uint64_t argument(const Thread *thread, int index) {
  const struct user_regs_struct *r = &thread->registers;
  const uint64_t arguments[] = {r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9};
  return arguments[index];
}

long call_number(const Thread *thread) { return (long)thread->registers.orig_rax; }

void registers_load(Thread *thread) { ptrace(PTRACE_GETREGS, thread->tid, 0, &thread->registers); }

void registers_store(const Thread *thread, const struct user_regs_struct *registers) {
  ptrace(PTRACE_SETREGS, thread->tid, 0, registers);
}

void call_return(Thread *thread, long result) {
  struct user_regs_struct registers = thread->registers;
  registers.orig_rax = -1;
  registers.rax = result;
  registers_store(thread, &registers);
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

bool memory_read(const Thread *thread, Address address, void *bytes, size_t length) {
  struct iovec local = {bytes, length};
  struct iovec remote = {(void *)address, length};
  return process_vm_readv(thread->tid, &local, 1, &remote, 1, 0) == (ssize_t)length;
}

bool memory_write(const Thread *thread, Address address, const void *bytes, size_t length) {
  struct iovec local = {(void *)bytes, length};
  struct iovec remote = {(void *)address, length};
  return process_vm_writev(thread->tid, &local, 1, &remote, 1, 0) == (ssize_t)length;
}

bool memory_read_string(const Thread *thread, Address address, char *text, size_t size) {
  // Read page by page, because the page after the string may not be mapped.
  for (size_t done = 0; done < size - 1;) {
    size_t length = PAGE_BYTES - (address + done) % PAGE_BYTES;
    if (length > size - 1 - done) length = size - 1 - done;
    if (!memory_read(thread, address + done, text + done, length)) return false;
    if (memchr(text + done, '\0', length) != NULL) return true;
    done += length;
  }
  text[size - 1] = '\0';
  return true;
}

void read_proc_file(pid_t tid, const char *name, char *text, size_t size) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/task/%d/%s", tid, tid, name);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  ssize_t length = file < 0 ? 0 : read(file, text, size - 1);
  text[length > 0 ? length : 0] = '\0';
  if (file >= 0) close(file);
}

int read_proc_state(pid_t tid) {
  char stat[256];
  read_proc_file(tid, "stat", stat, sizeof stat);
  const char *name_end = strrchr(stat, ')');
  return name_end == NULL ? 0 : name_end[2];
}
