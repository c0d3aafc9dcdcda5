// Preempts a thread that waits for another thread in a loop without system calls.
//
// The watchdog interrupts a busy thread at a moment that depends on real time. The thread is then single-stepped. If
// its registers and the top of its stack recur, it is in a cycle, and the number of iterations makes no
// difference. Stopping it at a chosen point of the cycle is therefore deterministic. Any other thread continues
// undisturbed.
//
// A counter that the loop increments in memory without loading it, such as a lock's statistics, goes unnoticed. Its
// value depends on real time, so a program that later uses it does not repeat.
#include "tracing.h"

#include <elf.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

enum { MAX_PERIOD = 1 << 15 };

typedef struct {
  Address instruction;
  uint64_t digest;
} State;

static State cycle[MAX_PERIOD];

// Also loads the thread's registers.
static State read_state(Thread *thread) {
  struct {
    Registers registers;
    VectorRegisters vectors;
    char stack[1024];
  } all;
  memset(&all, 0, sizeof all);
  arch_read_registers(thread->tid, &all.registers);
  thread->registers = all.registers;
  ptrace(PTRACE_GETREGSET, thread->tid, NT_FPREGSET, &(struct iovec){&all.vectors, sizeof all.vectors});
  memory_read(thread, all.registers.sp - RED_ZONE_BYTES, all.stack, sizeof all.stack);
  arch_clear_volatile_flags(&all.registers);
  return (State){all.registers.pc, digest_bytes(&all, sizeof all)};
}

// Executes one instruction. Returns false if the thread cannot be stepped. If it has stopped for another reason,
// `status` is set to its wait status.
static bool step(Thread *thread, State *state, int *status) {
  uint32_t code = 0;
  if (!memory_read(thread, state->instruction, &code, OPCODE_BYTES)) return false;
  Registers registers = thread->registers;
  Step plan = arch_plan_step(&registers, code);
  if (plan.kind == STEP_IMPOSSIBLE) return false;
  if (plan.kind == STEP_STORE) {
    if (!memory_write(thread, plan.address, plan.bytes, plan.length)) return false;
    registers_store(thread, &registers);
  } else {
    ptrace(PTRACE_SINGLESTEP, thread->tid, 0, 0);
    int stop = thread_await(thread);
    if (thread->state == GONE || stop >> 8 != SIGTRAP) {
      *status = stop;
      return false;
    }
  }
  *state = read_state(thread);
  return true;
}

// Compares two rotations of the cycle. The digests only break ties, because the stack may contain stale bytes.
static bool precedes(size_t one, size_t other, size_t period) {
  for (size_t i = 0; i < period; i++) {
    Address left = cycle[(one + i) % period].instruction;
    Address right = cycle[(other + i) % period].instruction;
    if (left != right) return left < right;
  }
  return cycle[one].digest < cycle[other].digest;
}

static bool stop_in_cycle(Thread *thread, size_t max_period, int *status) {
  State state = read_state(thread);
  size_t period = 0;
  do {
    if (period == max_period || period == MAX_PERIOD) return false;
    cycle[period++] = state;
    if (!step(thread, &state, status)) return false;
  } while (state.digest != cycle[0].digest);
  thread->spin_period = period;
  size_t origin = 0;
  for (size_t i = 1; i < period; i++)
    if (precedes(i, origin, period)) origin = i;
  // Spread successive stops over the cycle by the golden ratio, because the thread may hold a lock in a part of it.
  size_t offset = (uint32_t)(thread->spins * 0x9e3779b9) * period >> 32;
  size_t steps = period + (origin + offset) % period;
  for (size_t i = 1; i <= steps; i++)
    if (!step(thread, &state, status) || state.digest != cycle[i % period].digest) return false;
  return true;
}

bool spin_stop(Thread *thread, int *status) {
  *status = 0;
  registers_load(thread);
  // The thread was in a system call, which the kernel may be about to restart.
  if (call_number(thread) >= 0) return false;
  // The kernel would remove the program's handler of SIGTRAP if a step found that signal blocked.
  uint64_t mask = 0;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &(uint64_t){mask & ~(1ULL << (SIGTRAP - 1))});
  bool is_in_cycle = stop_in_cycle(thread, thread->spin_period + watchdog_step_budget(), status);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
  return is_in_cycle;
}
