// A replacement for the kernel's vDSO, through which programs read the virtual clocks without a stop.
//
// It has two parts, which the supervisor and all processes share: a minimal ELF library that exports a few functions,
// and the data. Programs make system calls for the functions that it lacks.
#include "base.h"

#include <elf.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define CODE_OFFSET (MIN_PAGE_BYTES - VDSO_CLOCKS_OFFSET)
#define LIBRARY "linux-vdso.so.1"
#define VERSION_INDEX 2

// Includes the null symbol.
enum { SYMBOL_COUNT = 5 };

typedef struct {
  char empty[1];
  char clock_gettime[sizeof VDSO_CLOCK_GETTIME];
  char gettimeofday[sizeof VDSO_GETTIMEOFDAY];
  char third[sizeof VDSO_THIRD];
  char getcpu[sizeof VDSO_GETCPU];
  char library[sizeof LIBRARY];
  char version[sizeof VDSO_VERSION];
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
  char code[VDSO_CLOCKS_OFFSET];
  Clocks clocks;
  _Alignas(16) char scratch[MIN_PAGE_BYTES / 2];
} Image;

#define FUNCTION(name, offset)                                                                                         \
  {offsetof(Strings, name), ELF64_ST_INFO(STB_GLOBAL, STT_FUNC), STV_DEFAULT, 1, CODE_OFFSET + (offset), 0}

static const Library library = {
    .header = {.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
               .e_type = ET_DYN,
               .e_machine = ARCH_ELF_MACHINE,
               .e_version = EV_CURRENT,
               .e_phoff = offsetof(Library, segments),
               .e_ehsize = sizeof(Elf64_Ehdr),
               .e_phentsize = sizeof(Elf64_Phdr),
               .e_phnum = 2},
    .segments = {{.p_type = PT_LOAD,
                  .p_flags = PF_R | PF_X,
                  .p_filesz = MIN_PAGE_BYTES,
                  .p_memsz = MIN_PAGE_BYTES,
                  .p_align = MIN_PAGE_BYTES},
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
                FUNCTION(gettimeofday, VDSO_GETTIMEOFDAY_OFFSET),
                FUNCTION(third, VDSO_THIRD_OFFSET),
                FUNCTION(getcpu, VDSO_GETCPU_OFFSET)},
    // One bucket, whose chain links the symbols 1 to 4.
    .hash = {1, SYMBOL_COUNT, 1, STN_UNDEF, 2, 3, 4, STN_UNDEF},
    .version = {.vd_version = VER_DEF_CURRENT,
                .vd_ndx = VERSION_INDEX,
                .vd_cnt = 1,
                .vd_hash = VDSO_VERSION_HASH,
                .vd_aux = sizeof(Elf64_Verdef)},
    .version_name = {.vda_name = offsetof(Strings, version)},
    .symbol_versions = {VER_NDX_LOCAL, VERSION_INDEX, VERSION_INDEX, VERSION_INDEX, VERSION_INDEX},
    .strings = {"", VDSO_CLOCK_GETTIME, VDSO_GETTIMEOFDAY, VDSO_THIRD, VDSO_GETCPU, LIBRARY, VDSO_VERSION},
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
