// The processor interface for x86-64.
#include "arch.h"

#ifdef __x86_64__

#include <asm/prctl.h>
#include <cpuid.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

_Static_assert(sizeof(Registers) == sizeof(struct user_regs_struct), "the kernel's layout");

void arch_read_registers(pid_t tid, Registers *registers) { ptrace(PTRACE_GETREGS, tid, 0, registers); }

void arch_read_result(pid_t tid, Registers *registers) { arch_read_registers(tid, registers); }

void arch_write_registers(pid_t tid, const Registers *registers) { ptrace(PTRACE_SETREGS, tid, 0, registers); }

bool arch_is_native(const Registers *registers) {
  enum { CODE_SEGMENT_64 = 0x33 };
  return registers->cs == CODE_SEGMENT_64;
}

uint64_t arch_argument(const Registers *registers, int index) {
  const Registers *r = registers;
  const uint64_t arguments[] = {r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9};
  return arguments[index];
}

void arch_set_arguments(Registers *registers, const uint64_t arguments[6]) {
  registers->rdi = arguments[0];
  registers->rsi = arguments[1];
  registers->rdx = arguments[2];
  registers->r10 = arguments[3];
  registers->r8 = arguments[4];
  registers->r9 = arguments[5];
}

void arch_prepare_call(Registers *registers, long number) {
  registers->call = NO_CALL;
  registers->rax = number;
}

uint64_t arch_link_register(const Registers *registers) {
  (void)registers;
  return 0;
}

// Makes rdtsc and cpuid trap. cpuid then hides the current core and the instructions that cannot be trapped, such as
// rdrand.
const SetupCall arch_setup_calls[] = {{SYS_prctl, {PR_SET_TSC, PR_TSC_SIGSEGV}}, {SYS_arch_prctl, {ARCH_SET_CPUID, 0}}};

const char *arch_find_limitation(void) {
  return syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) == 0 ? NULL : "the CPU cannot hide its random number generator";
}

uint64_t arch_hide_features(uint64_t type, uint64_t value) {
  (void)type;
  return value;
}

typedef struct {
  uint32_t leaf, subleaf;
  uint32_t eax, ebx, ecx, edx;
} Cpuid;

enum { LEAF_FEATURES = 1, LEAF_EXTENDED_FEATURES = 7, LEAF_TOPOLOGY = 0xb, LEAF_TOPOLOGY_V2 = 0x1f };
#define LEAF_AMD_TOPOLOGY 0x8000001e

static void hide_features(Cpuid *result) {
  const uint32_t apic_id = 0xff000000;
  const uint32_t transactional_memory = 1 << 4 | 1 << 11;
  const uint32_t rdpid = 1 << 22;
  if (result->leaf == LEAF_FEATURES) {
    result->ebx &= ~apic_id;
    result->ecx &= ~bit_RDRND;
  }
  if (result->leaf == LEAF_EXTENDED_FEATURES && result->subleaf == 0) {
    result->ebx &= ~(bit_RDSEED | transactional_memory);
    result->ecx &= ~rdpid;
  }
  if (result->leaf == LEAF_TOPOLOGY || result->leaf == LEAF_TOPOLOGY_V2) result->edx = 0;
  if (result->leaf == LEAF_AMD_TOPOLOGY) result->eax = result->ebx = result->ecx = 0;
}

// Executes cpuid and caches the results, because cpuid is slow in a virtual machine and the C library calls it many
// times.
static Cpuid query(uint32_t leaf, uint32_t subleaf) {
  enum { CACHE_SIZE = 128 };
  static Cpuid cache[CACHE_SIZE];
  static size_t count;
  for (size_t i = 0; i < count; i++)
    if (cache[i].leaf == leaf && cache[i].subleaf == subleaf) return cache[i];
  Cpuid result = {.leaf = leaf, .subleaf = subleaf};
  __cpuid_count(leaf, subleaf, result.eax, result.ebx, result.ecx, result.edx);
  hide_features(&result);
  if (count < CACHE_SIZE) cache[count++] = result;
  return result;
}

bool arch_emulate(Registers *registers, uint32_t code, uint64_t (*read_counter)(void)) {
  enum { CPUID = 0xa20f, RDTSC = 0x310f, RDTSCP = 0xf9010f };
  if ((uint16_t)code == CPUID) {
    Cpuid result = query(registers->rax, registers->rcx);
    registers->rax = result.eax;
    registers->rbx = result.ebx;
    registers->rcx = result.ecx;
    registers->rdx = result.edx;
  } else if ((uint16_t)code == RDTSC || code == RDTSCP) {
    uint64_t ticks = read_counter();
    registers->rax = (uint32_t)ticks;
    registers->rdx = ticks >> 32;
    if (code == RDTSCP) registers->rcx = 0;
  } else {
    return false;
  }
  registers->pc += code == RDTSCP ? 3 : 2;
  return true;
}

// syscall and pushf would copy the trap flag, and int3 would be mistaken for a step.
Step arch_plan_step(Registers *registers, uint32_t code) {
  enum { PUSHF = 0x9c };
  (void)registers;
  bool is_impossible =
      (uint16_t)code == SYSCALL_INSTRUCTION || (uint8_t)code == PUSHF || (uint8_t)code == BREAKPOINT_INSTRUCTION;
  return (Step){.kind = is_impossible ? STEP_IMPOSSIBLE : STEP_EXECUTE};
}

// The trap and resume flags, and the parity and adjust flags, which change with every increment of a counter.
void arch_clear_volatile_flags(Registers *registers) {
  registers->flags &= ~(uint64_t)(1 << 8 | 1 << 16 | 1 << 2 | 1 << 4);
}

// clang-format off
__asm__(".pushsection .rodata\n"
        ".globl vdso_code, vdso_code_end\n"
        // int clock_gettime(clockid_t clock, struct timespec *time)
        "vdso_code:\n"
        "0:lea 0b + " EXPAND(VDSO_CLOCKS_OFFSET) "(%rip), %r8\n"              // &clocks
        "  cmp $7, %edi\n"                                                    // clocks after CLOCK_BOOTTIME
        "  jg 3f\n"
        "  decl 16(%r8)\n"                                                    // reads_left
        "  js 3f\n"
        "  mov 24(%r8), %rax\n"                                               // read_time
        "  add %rax, (%r8)\n"                                                 // monotonic
        "  add 32(%r8), %rax\n"                                               // cpu
        "  mov %rax, 32(%r8)\n"
        "  mov %edi, %ecx\n"
        "  sar $1, %ecx\n"                                                    // negative clocks count CPU time,
        "  js 2f\n"
        "  cmp $1, %ecx\n"                                                    // and so do clocks 2 and 3
        "  je 2f\n"
        "  mov (%r8), %rax\n"
        "  cmp $0, %edi\n"                                                    // CLOCK_REALTIME
        "  je 1f\n"
        "  cmp $5, %edi\n"                                                    // CLOCK_REALTIME_COARSE
        "  jne 2f\n"
        "1:add 8(%r8), %rax\n"                                                // wall_offset
        "2:xor %edx, %edx\n"
        "  mov $1000000000, %ecx\n"
        "  div %rcx\n"
        "  mov %rax, (%rsi)\n"
        "  mov %rdx, 8(%rsi)\n"
        "  xor %eax, %eax\n"
        "  ret\n"
        "3:mov $" EXPAND(SYS_clock_gettime) ", %eax\n"
        "  syscall\n"
        "  ret\n"

        // int gettimeofday(struct timeval *time, struct timezone *ignored)
        ".org 0b + " EXPAND(VDSO_GETTIMEOFDAY_OFFSET) "\n"
        "  mov %rdi, %rsi\n"
        "  xor %eax, %eax\n"
        "  test %rsi, %rsi\n"
        "  jz 4f\n"
        "  xor %edi, %edi\n"
        "  call 0b\n"
        "  mov 8(%rsi), %rax\n"
        "  xor %edx, %edx\n"
        "  mov $1000, %ecx\n"
        "  div %rcx\n"
        "  mov %rax, 8(%rsi)\n"
        "  xor %eax, %eax\n"
        "4:ret\n"

        // time_t time(time_t *result)
        ".org 0b + " EXPAND(VDSO_THIRD_OFFSET) "\n"
        "  push %rdi\n"
        "  sub $16, %rsp\n"
        "  mov %rsp, %rsi\n"
        "  xor %edi, %edi\n"
        "  call 0b\n"
        "  mov (%rsp), %rax\n"
        "  add $16, %rsp\n"
        "  pop %rdi\n"
        "  test %rdi, %rdi\n"
        "  jz 5f\n"
        "  mov %rax, (%rdi)\n"
        "5:ret\n"

        // int getcpu(unsigned *cpu, unsigned *node), with the same result as on_getcpu
        ".org 0b + " EXPAND(VDSO_GETCPU_OFFSET) "\n"
        "  xor %eax, %eax\n"
        "  test %rdi, %rdi\n"
        "  jz 6f\n"
        "  mov %eax, (%rdi)\n"
        "6:test %rsi, %rsi\n"
        "  jz 7f\n"
        "  mov %eax, (%rsi)\n"
        "7:ret\n"
        "vdso_code_end:\n"
        ".popsection\n");
// clang-format on

#endif
