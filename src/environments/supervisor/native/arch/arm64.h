// The types and constants of arm64. See arch.h, and x86-64.h for the meaning of the constants.
#ifndef ARM64_H
#define ARM64_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/user.h>

// Starts with the layout of struct user_regs_struct.
typedef struct {
  union {
    uint64_t x[31];
    struct {
      long result;
      uint64_t others[28], frame_pointer, link;
    };
  };
  uint64_t sp, pc, pstate;
  uint64_t first_argument; // A call's result overwrites it in x0, and ptrace does not show the kernel's copy.
  int call;
  bool is_native;
} Registers;

typedef struct user_fpsimd_struct VectorRegisters;

#define ARCH_NAME "arm64"
#define ARCH_AUDIT AUDIT_ARCH_AARCH64
#define ARCH_ELF_MACHINE EM_AARCH64

#define SYSCALL_INSTRUCTION 0xd4000001U    // svc #0
#define BREAKPOINT_INSTRUCTION 0xd4200000U // brk #0

enum {
  SYSCALL_INSTRUCTION_BYTES = 4,
  MIN_INSTRUCTION_BYTES = 4,
  BREAKPOINT_PC_OFFSET = 0,
  OPCODE_BYTES = 4,
  RED_ZONE_BYTES = 0,
  CLONE_CHILD_TID_ARGUMENT = 4,
  DWARF_FRAME_POINTER = 29,
  DWARF_STACK_POINTER = 31,
  DWARF_RETURN_ADDRESS = 30,
};

// The calls that arm64 lacks, because it has a more general one, such as openat. Their numbers here are above
// LAST_KNOWN_CALL, so no handler ever sees them. They must not be injected.
// clang-format off
enum {
  SYS_access = 450, SYS_alarm, SYS_chmod, SYS_chown, SYS_creat, SYS_dup2, SYS_epoll_wait, SYS_futimesat, SYS_getpgrp,
  SYS_lchown, SYS_link, SYS_lstat, SYS_mkdir, SYS_open, SYS_pause, SYS_poll, SYS_readlink, SYS_rename, SYS_rmdir,
  SYS_select, SYS_signalfd, SYS_stat, SYS_symlink, SYS_time, SYS_unlink, SYS_utime, SYS_utimes, SYS_vfork,
};
// clang-format on

#define MKDIR_CALL SYS_mkdirat

#define VDSO_CLOCK_GETTIME "__kernel_clock_gettime"
#define VDSO_GETTIMEOFDAY "__kernel_gettimeofday"
#define VDSO_THIRD "__kernel_clock_getres"
// Linux has no such function on arm64, so programs still make the system call.
#define VDSO_GETCPU "__kernel_getcpu"
#define VDSO_VERSION "LINUX_2.6.39"
#define VDSO_VERSION_HASH 0x75fcb89

#endif
