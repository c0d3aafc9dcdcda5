// A replacement for the kernel's vDSO, through which programs read the virtual clocks without a stop.
//
// It has two pages, which the supervisor and all processes share: a minimal ELF library that exports three functions,
// and the data. Programs make system calls for the functions that it lacks.
#include "base.h"

#include <elf.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#define CODE_OFFSET 2048
#define CLOCK_GETTIME "__vdso_clock_gettime"
#define GETTIMEOFDAY "__vdso_gettimeofday"
#define TIME "__vdso_time"
#define LIBRARY "linux-vdso.so.1"
#define VERSION "LINUX_2.6"
#define VERSION_HASH 0x3ae75f6
#define VERSION_INDEX 2

// The offsets of the functions in the code.
#define GETTIMEOFDAY_OFFSET 128
#define TIME_OFFSET 192

// Includes the null symbol.
enum { SYMBOL_COUNT = 4 };

typedef struct {
  char empty[1];
  char clock_gettime[sizeof CLOCK_GETTIME];
  char gettimeofday[sizeof GETTIMEOFDAY];
  char time[sizeof TIME];
  char library[sizeof LIBRARY];
  char version[sizeof VERSION];
} Strings;

typedef struct {
  Elf64_Ehdr header;
  Elf64_Phdr segments[2];
  Elf64_Dyn dynamic[10];
  Elf64_Sym symbols[SYMBOL_COUNT];
  uint32_t hash[3 + SYMBOL_COUNT];
  Elf64_Verdef version;
  Elf64_Verdaux version_name;
  Elf64_Versym symbol_versions[SYMBOL_COUNT];
  Strings strings;
} Library;

typedef struct {
  union {
    Library library;
    char library_space[CODE_OFFSET];
  };
  char code[PAGE_BYTES - CODE_OFFSET];
  Clocks clocks;
  _Alignas(16) char scratch[PAGE_BYTES / 2];
} Image;

#define QUOTE(text) #text
#define EXPAND(macro) QUOTE(macro)

// clang-format off
__asm__(".pushsection .rodata\n"
        // int clock_gettime(clockid_t clock, struct timespec *time), which does the same as clock_read
        "vdso_code:\n"
        "  lea vdso_code + " EXPAND(PAGE_BYTES - CODE_OFFSET) "(%rip), %r8\n" // &clocks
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
        ".org vdso_code + " EXPAND(GETTIMEOFDAY_OFFSET) "\n"
        "  mov %rdi, %rsi\n"
        "  xor %eax, %eax\n"
        "  test %rsi, %rsi\n"
        "  jz 4f\n"
        "  xor %edi, %edi\n"
        "  call vdso_code\n"
        "  mov 8(%rsi), %rax\n"
        "  xor %edx, %edx\n"
        "  mov $1000, %ecx\n"
        "  div %rcx\n"
        "  mov %rax, 8(%rsi)\n"
        "  xor %eax, %eax\n"
        "4:ret\n"

        // time_t time(time_t *result)
        ".org vdso_code + " EXPAND(TIME_OFFSET) "\n"
        "  push %rdi\n"
        "  sub $16, %rsp\n"
        "  mov %rsp, %rsi\n"
        "  xor %edi, %edi\n"
        "  call vdso_code\n"
        "  mov (%rsp), %rax\n"
        "  add $16, %rsp\n"
        "  pop %rdi\n"
        "  test %rdi, %rdi\n"
        "  jz 5f\n"
        "  mov %rax, (%rdi)\n"
        "5:ret\n"
        "vdso_code_end:\n"
        ".popsection\n");
// clang-format on
extern const char vdso_code[] __attribute__((visibility("hidden")));
extern const char vdso_code_end[] __attribute__((visibility("hidden")));

#define FUNCTION(name, offset)                                                                                         \
  { offsetof(Strings, name), ELF64_ST_INFO(STB_GLOBAL, STT_FUNC), STV_DEFAULT, 1, CODE_OFFSET + (offset), 0 }

static const Library library = {
    .header = {.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
               .e_type = ET_DYN,
               .e_machine = EM_X86_64,
               .e_version = EV_CURRENT,
               .e_phoff = offsetof(Library, segments),
               .e_ehsize = sizeof(Elf64_Ehdr),
               .e_phentsize = sizeof(Elf64_Phdr),
               .e_phnum = 2},
    .segments = {{.p_type = PT_LOAD,
                  .p_flags = PF_R | PF_X,
                  .p_filesz = PAGE_BYTES,
                  .p_memsz = PAGE_BYTES,
                  .p_align = PAGE_BYTES},
                 {.p_type = PT_DYNAMIC,
                  .p_flags = PF_R,
                  .p_offset = offsetof(Library, dynamic),
                  .p_vaddr = offsetof(Library, dynamic),
                  .p_filesz = sizeof library.dynamic,
                  .p_memsz = sizeof library.dynamic,
                  .p_align = sizeof(Address)}},
    .dynamic = {{DT_HASH, {offsetof(Library, hash)}},
                {DT_SYMTAB, {offsetof(Library, symbols)}},
                {DT_SYMENT, {sizeof(Elf64_Sym)}},
                {DT_STRTAB, {offsetof(Library, strings)}},
                {DT_STRSZ, {sizeof library.strings}},
                {DT_SONAME, {offsetof(Strings, library)}},
                {DT_VERDEF, {offsetof(Library, version)}},
                {DT_VERDEFNUM, {1}},
                {DT_VERSYM, {offsetof(Library, symbol_versions)}},
                {DT_NULL, {0}}},
    .symbols = {{0},
                FUNCTION(clock_gettime, 0),
                FUNCTION(gettimeofday, GETTIMEOFDAY_OFFSET),
                FUNCTION(time, TIME_OFFSET)},
    // One bucket, whose chain links the symbols 1, 2 and 3.
    .hash = {1, SYMBOL_COUNT, 1, STN_UNDEF, 2, 3, STN_UNDEF},
    .version = {.vd_version = VER_DEF_CURRENT,
                .vd_ndx = VERSION_INDEX,
                .vd_cnt = 1,
                .vd_hash = VERSION_HASH,
                .vd_aux = sizeof(Elf64_Verdef)},
    .version_name = {.vda_name = offsetof(Strings, version)},
    .symbol_versions = {VER_NDX_LOCAL, VERSION_INDEX, VERSION_INDEX, VERSION_INDEX},
    .strings = {"", CLOCK_GETTIME, GETTIMEOFDAY, TIME, LIBRARY, VERSION},
};

static int file;
static Image *image;

Clocks *vdso_create(void) {
  file = memfd_create("vdso", MFD_CLOEXEC);
  if (file < 0 || ftruncate(file, sizeof *image) != 0) return NULL;
  image = mmap(NULL, sizeof *image, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (image == MAP_FAILED) return NULL;
  image->library = library;
  memcpy(image->code, vdso_code, (uintptr_t)vdso_code_end - (uintptr_t)vdso_code);
  return &image->clocks;
}

int vdso_file(void) { return file; }

size_t vdso_bytes(void) { return sizeof *image; }

Address vdso_scratch(const Thread *thread) { return thread->process->vdso + offsetof(Image, scratch); }

Address vdso_share(const Thread *thread, const void *bytes, size_t length) {
  memcpy(image->scratch, bytes, length);
  return vdso_scratch(thread);
}
