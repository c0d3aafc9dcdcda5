// The types and constants of x86-64. See arch.h.
#ifndef X86_64_H
#define X86_64_H

#include <stdint.h>
#include <sys/user.h>

// The layout of struct user_regs_struct.
typedef struct {
  uint64_t r15, r14, r13, r12, frame_pointer, rbx, r11, r10, r9, r8;
  union {
    uint64_t rax;
    long result;
  };
  uint64_t rcx, rdx, rsi, rdi;
  long call;
  uint64_t pc, cs, flags, sp, segments[7];
} Registers;

typedef struct user_fpregs_struct VectorRegisters;

#define ARCH_NAME "x86-64"
#define ARCH_AUDIT AUDIT_ARCH_X86_64
#define ARCH_ELF_MACHINE EM_X86_64

#define SYSCALL_INSTRUCTION 0x050fU
#define BREAKPOINT_INSTRUCTION 0xccU // int3

enum {
  SYSCALL_INSTRUCTION_BYTES = 2,
  MIN_INSTRUCTION_BYTES = 1, // Also the length of a breakpoint.
  BREAKPOINT_PC_OFFSET = 1,  // The distance from a breakpoint to the pc of its trap.
  OPCODE_BYTES = 3,
  RED_ZONE_BYTES = 128,
  CLONE_CHILD_TID_ARGUMENT = 3,
  DWARF_FRAME_POINTER = 6,
  DWARF_STACK_POINTER = 7,
  DWARF_RETURN_ADDRESS = 16,
};

// The call that the C library makes for mkdir.
#define MKDIR_CALL SYS_mkdir

#define VDSO_CLOCK_GETTIME "__vdso_clock_gettime"
#define VDSO_GETTIMEOFDAY "__vdso_gettimeofday"
#define VDSO_THIRD "__vdso_time"
#define VDSO_GETCPU "__vdso_getcpu"
#define VDSO_VERSION "LINUX_2.6"
#define VDSO_VERSION_HASH 0x3ae75f6

#endif
