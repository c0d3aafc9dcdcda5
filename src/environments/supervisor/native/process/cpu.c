// The instructions that reveal the real machine. rdtsc follows the virtual clock. cpuid hides the current core and the
// instructions that cannot be trapped, such as rdrand.
//
// Both instructions trap with SIGSEGV. If a thread has blocked that signal, the kernel also removes its handler.
#include "process.h"

#include <cpuid.h>
#include <string.h>
#include <time.h>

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
  static Cpuid cache[128];
  static size_t count;
  for (size_t i = 0; i < count; i++)
    if (cache[i].leaf == leaf && cache[i].subleaf == subleaf) return cache[i];
  Cpuid result = {.leaf = leaf, .subleaf = subleaf};
  __cpuid_count(leaf, subleaf, result.eax, result.ebx, result.ecx, result.edx);
  hide_features(&result);
  if (count < COUNT(cache)) cache[count++] = result;
  return result;
}

bool cpu_emulate(Thread *thread) {
  static const unsigned char cpuid[] = {0x0f, 0xa2};
  static const unsigned char rdtsc[] = {0x0f, 0x31};
  static const unsigned char rdtscp[] = {0x0f, 0x01, 0xf9};
  struct user_regs_struct *registers = &thread->registers;
  unsigned char code[sizeof rdtscp];
  registers_load(thread);
  if (!memory_read(thread, registers->rip, code, sizeof code)) return false;
  bool is_rdtscp = memcmp(code, rdtscp, sizeof rdtscp) == 0;

  if (memcmp(code, cpuid, sizeof cpuid) == 0) {
    Cpuid result = query(registers->rax, registers->rcx);
    registers->rax = result.eax;
    registers->rbx = result.ebx;
    registers->rcx = result.ecx;
    registers->rdx = result.edx;
    registers->rip += sizeof cpuid;
  } else if (is_rdtscp || memcmp(code, rdtsc, sizeof rdtsc) == 0) {
    uint64_t ticks = clock_read(CLOCK_MONOTONIC);
    registers->rax = (uint32_t)ticks;
    registers->rdx = ticks >> 32;
    if (is_rdtscp) registers->rcx = 0;
    registers->rip += is_rdtscp ? sizeof rdtscp : sizeof rdtsc;
  } else {
    return false;
  }
  registers_store(thread, registers);
  return true;
}
