// Layer 0: everything that depends on the processor. Each architecture has a source file with the functions below, and
// a header with its constants and these types:
//
// - Registers has the fields `pc`, `sp` and `frame_pointer`. `call` is the number of the current system call, and
//   NO_CALL makes the kernel skip it. `result` may share its register with an argument or the call's number.
// - VectorRegisters holds the floating-point registers.
#ifndef ARCH_H
#define ARCH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#if defined(__x86_64__)
#include "x86-64.h"
#elif defined(__aarch64__)
#include "arm64.h"
#else
#error "The supervisor needs x86-64 or arm64."
#endif

// The real page size is a multiple of this. Kernels for arm64 also use 16 KiB and 64 KiB.
#define MIN_PAGE_BYTES 4096

// Registers and system calls.

enum {
  NO_CALL = -1,
  // System calls with a higher number than epoll_pwait2 fail with ENOSYS, as on an older kernel.
  LAST_KNOWN_CALL = 441,
  // The tables of calls also have entries for the calls that this architecture lacks.
  CALL_TABLE_SIZE = 480,
};

void arch_read_registers(pid_t tid, Registers *registers);
// Updates the registers at the end of a system call. The call's arguments stay available.
void arch_read_result(pid_t tid, Registers *registers);
void arch_write_registers(pid_t tid, const Registers *registers);
// False for a 32-bit program.
bool arch_is_native(const Registers *registers);
uint64_t arch_argument(const Registers *registers, int index);
void arch_set_arguments(Registers *registers, const uint64_t arguments[6]);
// Skips the current system call, and sets the number for the next SYSCALL_INSTRUCTION. The arguments stay.
void arch_prepare_call(Registers *registers, long number);
// The return address of a function that has not saved it on the stack, or 0.
uint64_t arch_link_register(const Registers *registers);

// Instructions that reveal the real machine.

typedef struct {
  long number;
  uint64_t arguments[6];
} SetupCall;

// The calls that a process makes after exec, so that those instructions trap or have no effect. They may fail.
extern const SetupCall arch_setup_calls[2];
// Returns the reason why a setup call would fail, which completes "A seed may not repeat, because ...", or null.
const char *arch_find_limitation(void);
// Returns the value that the program sees for an entry of its auxiliary vector.
uint64_t arch_hide_features(uint64_t type, uint64_t value);
// Emulates an instruction that has trapped with SIGSEGV, or returns false. `code` holds its first OPCODE_BYTES. The
// cycle counter runs at 1 GHz.
bool arch_emulate(Registers *registers, uint32_t code, uint64_t (*read_counter)(void));

// Single-stepping.

typedef struct {
  enum { STEP_EXECUTE, STEP_IMPOSSIBLE, STEP_STORE } kind;
  // For STEP_STORE, the caller writes these bytes and the updated registers instead of executing the instruction.
  uint64_t address;
  size_t length;
  char bytes[16];
} Step;

Step arch_plan_step(Registers *registers, uint32_t code);
// Clears the flags that may differ between two iterations of a busy-wait loop.
void arch_clear_volatile_flags(Registers *registers);

// The code of the vDSO, which has four functions. The first is clock_gettime, which does the same as clock_read. The
// last is getcpu, which some programs call for every allocation.

#define VDSO_GETTIMEOFDAY_OFFSET 128
#define VDSO_THIRD_OFFSET 192
#define VDSO_GETCPU_OFFSET 256
#define VDSO_CLOCKS_OFFSET 2048

#define QUOTE(text) #text
#define EXPAND(macro) QUOTE(macro)

extern const char vdso_code[] __attribute__((visibility("hidden")));
extern const char vdso_code_end[] __attribute__((visibility("hidden")));

#endif
