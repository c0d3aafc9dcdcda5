// The processor interface for arm64. The encodings are from the Arm Architecture Reference Manual, chapter C4.
#include "arch.h"

#ifdef __aarch64__

#include <elf.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#ifndef PR_PAC_SET_ENABLED_KEYS
#define PR_PAC_SET_ENABLED_KEYS 60
#endif
#ifndef AT_HWCAP3
#define AT_HWCAP3 29
#endif

_Static_assert(offsetof(Registers, first_argument) == sizeof(struct user_regs_struct), "the kernel's layout");
_Static_assert((int)SYS_access > (int)LAST_KNOWN_CALL, "absent calls must be unreachable");

// In an instruction, this number means sp for an address, and otherwise the zero register.
enum { REGISTER_31 = 31, CALL_REGISTER = 8 };

void arch_read_result(pid_t tid, Registers *registers) {
  struct iovec general = {registers, sizeof(struct user_regs_struct)};
  ptrace(PTRACE_GETREGSET, tid, NT_PRSTATUS, &general);
  ptrace(PTRACE_GETREGSET, tid, NT_ARM_SYSTEM_CALL, &(struct iovec){&registers->call, sizeof registers->call});
  registers->is_native = general.iov_len == sizeof(struct user_regs_struct);
}

void arch_read_registers(pid_t tid, Registers *registers) {
  arch_read_result(tid, registers);
  registers->first_argument = registers->x[0];
}

void arch_write_registers(pid_t tid, const Registers *registers) {
  ptrace(PTRACE_SETREGSET, tid, NT_ARM_SYSTEM_CALL, &(struct iovec){(void *)&registers->call, sizeof registers->call});
  ptrace(PTRACE_SETREGSET, tid, NT_PRSTATUS, &(struct iovec){(void *)registers, sizeof(struct user_regs_struct)});
}

bool arch_is_native(const Registers *registers) { return registers->is_native; }

uint64_t arch_argument(const Registers *registers, int index) {
  return index == 0 ? registers->first_argument : registers->x[index];
}

void arch_set_arguments(Registers *registers, const uint64_t arguments[6]) {
  memcpy(registers->x, arguments, 6 * sizeof *arguments);
  registers->first_argument = arguments[0];
}

void arch_prepare_call(Registers *registers, long number) {
  registers->call = NO_CALL;
  registers->x[0] = registers->first_argument;
  registers->x[CALL_REGISTER] = number;
}

uint64_t arch_link_register(const Registers *registers) { return registers->link; }

// Exec draws new keys for pointer authentication, which would put random bits into the return addresses on the stack.
// With the four address keys disabled, its instructions leave pointers unchanged.
const SetupCall arch_setup_calls[] = {{SYS_prctl, {PR_SET_TSC, PR_TSC_SIGSEGV}},
                                      {SYS_prctl, {PR_PAC_SET_ENABLED_KEYS, 0xf, 0}}};

const char *arch_find_limitation(void) {
  if (prctl(PR_SET_TSC, PR_TSC_ENABLE, 0, 0, 0) == 0) return NULL;
  return "Linux before 6.12 lets a program on arm64 read the real cycle counter";
}

// The random number instructions cannot be trapped, so the program must not learn of them: neither from AT_HWCAP2, nor
// from the identification registers, which also differ between the cores of one machine. With SVE, the size of a signal
// frame depends on when the kernel has switched threads. The later extensions are all optional, and hidden with these.
uint64_t arch_hide_features(uint64_t type, uint64_t value) {
  const uint32_t identification = 1U << 11;
  const uint32_t sve = 1U << 22;
  const uint32_t pointer_authentication = 3U << 30;
  if (type == AT_HWCAP) return (uint32_t)value & ~(identification | sve | pointer_authentication);
  return type == AT_HWCAP2 || type == AT_HWCAP3 ? 0 : value;
}

// Returns the number of the register in the five bits of an instruction that start at `bit`.
static unsigned operand(uint32_t code, int bit) { return code >> bit & 31; }

static void finish_instruction(Registers *registers, unsigned target, uint64_t value) {
  const uint64_t branch_type = 3 << 10;
  if (target != REGISTER_31) registers->x[target] = value;
  registers->pstate &= ~branch_type;
  registers->pc += MIN_INSTRUCTION_BYTES;
}

bool arch_emulate(Registers *registers, uint32_t code, uint64_t (*read_counter)(void)) {
  const uint32_t mrs_cntfrq = 0xd53be000;
  const uint32_t mrs_cntvct = 0xd53be040;
  const uint32_t mrs_cntvctss = 0xd53be0c0;
  uint32_t operation = code - operand(code, 0);
  if (operation != mrs_cntfrq && operation != mrs_cntvct && operation != mrs_cntvctss) return false;
  finish_instruction(registers, operand(code, 0), operation == mrs_cntfrq ? 1000000000 : read_counter());
  return true;
}

// Each step clears the exclusive monitor, so a stepped store-exclusive always fails, and its retries would look like a
// busy-wait loop. No other thread has run since the load-exclusive, so the store is emulated as a success.
Step arch_plan_step(Registers *registers, uint32_t code) {
  // svc would enter the kernel, and brk would be mistaken for a step.
  if (code >> 24 == SYSCALL_INSTRUCTION >> 24) return (Step){.kind = STEP_IMPOSSIBLE};
  bool is_single = (code & 0x3fe00000) == 0x08000000; // stxr and stlxr, of any size
  bool is_pair = (code & 0xbfe00000) == 0x88200000;   // stxp and stlxp
  if (!is_single && !is_pair) return (Step){.kind = STEP_EXECUTE};
  unsigned base = operand(code, 5);
  Step step = {.kind = STEP_STORE, .address = base == REGISTER_31 ? registers->sp : registers->x[base]};
  size_t size = (size_t)1 << (code >> 30);
  const unsigned sources[] = {operand(code, 0), operand(code, 10)};
  for (int i = 0; i <= is_pair; i++, step.length += size)
    if (sources[i] != REGISTER_31) memcpy(step.bytes + step.length, &registers->x[sources[i]], size);
  finish_instruction(registers, operand(code, 16), 0);
  return step;
}

void arch_clear_volatile_flags(Registers *registers) {
  const uint64_t condition_flags = 0xf0000000;
  registers->pstate &= condition_flags;
}

// clang-format off
__asm__(".pushsection .rodata\n"
        ".globl vdso_code, vdso_code_end\n"
        ".balign 4\n"
        // int clock_gettime(clockid_t clock, struct timespec *time)
        "vdso_code:\n"
        "0:adr x2, 0b + " EXPAND(VDSO_CLOCKS_OFFSET) "\n"
        "  cmp w0, #7\n"             // clocks after CLOCK_BOOTTIME
        "  b.gt 3f\n"
        "  ldr w3, [x2, #16]\n"      // reads_left
        "  subs w3, w3, #1\n"
        "  str w3, [x2, #16]\n"
        "  b.mi 3f\n"
        "  ldp x4, x5, [x2]\n"       // monotonic, wall_offset
        "  ldp x6, x3, [x2, #24]\n"  // read_time, cpu
        "  add x4, x4, x6\n"
        "  add x3, x3, x6\n"
        "  str x4, [x2]\n"
        "  str x3, [x2, #32]\n"
        "  tbnz w0, #31, 2f\n"       // negative clocks count CPU time,
        "  lsr w6, w0, #1\n"
        "  cmp w6, #1\n"             // and so do clocks 2 and 3
        "  b.eq 2f\n"
        "  cmp w0, #0\n"             // CLOCK_REALTIME
        "  ccmp w0, #5, #4, ne\n"    // or CLOCK_REALTIME_COARSE
        "  csel x5, x5, xzr, eq\n"
        "  add x3, x4, x5\n"
        "2:mov x4, #0xca00\n"        // 1000000000
        "  movk x4, #0x3b9a, lsl #16\n"
        "  udiv x5, x3, x4\n"
        "  msub x3, x5, x4, x3\n"
        "  stp x5, x3, [x1]\n"
        "  mov x0, #0\n"
        "  ret\n"
        "3:mov x8, #" EXPAND(SYS_clock_gettime) "\n"
        "  svc #0\n"
        "  ret\n"

        // int gettimeofday(struct timeval *time, struct timezone *ignored)
        ".org 0b + " EXPAND(VDSO_GETTIMEOFDAY_OFFSET) "\n"
        "  cbz x0, 4f\n"
        "  mov x1, x0\n"
        "  mov x0, #0\n"
        "  mov x9, x30\n"
        "  bl 0b\n"
        "  mov x30, x9\n"
        "  ldr x3, [x1, #8]\n"
        "  mov x4, #1000\n"
        "  udiv x3, x3, x4\n"
        "  str x3, [x1, #8]\n"
        "4:ret\n"

        // int clock_getres(clockid_t clock, struct timespec *resolution)
        ".org 0b + " EXPAND(VDSO_THIRD_OFFSET) "\n"
        "  mov x8, #" EXPAND(SYS_clock_getres) "\n"
        "  svc #0\n"
        "  ret\n"

        // int getcpu(unsigned *cpu, unsigned *node)
        ".org 0b + " EXPAND(VDSO_GETCPU_OFFSET) "\n"
        "  mov x8, #" EXPAND(SYS_getcpu) "\n"
        "  svc #0\n"
        "  ret\n"
        "vdso_code_end:\n"
        ".popsection\n");
// clang-format on

#endif
