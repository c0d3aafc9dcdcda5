// Names the code that a thread executes, from the symbol tables of its ELF file.
#include "tracing.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { NAME_BYTES = 160 };

static bool read_at(int file, uint64_t offset, void *bytes, size_t length) {
  return pread(file, bytes, length, (off_t)offset) == (ssize_t)length;
}

// Returns an empty section if the index is out of range.
static Elf64_Shdr read_section(int file, const Elf64_Ehdr *header, size_t index) {
  Elf64_Shdr section = {0};
  if (index < header->e_shnum) read_at(file, header->e_shoff + index * sizeof section, &section, sizeof section);
  return section;
}

// Finds the function at an offset in the file. Leaves `name` unchanged if there is none.
static void find_function(int file, uint64_t offset, char name[NAME_BYTES]) {
  Elf64_Ehdr header;
  if (!read_at(file, 0, &header, sizeof header) || memcmp(header.e_ident, ELFMAG, SELFMAG) != 0) return;
  Address address = 0;
  for (size_t i = 0; i < header.e_shnum; i++) {
    Elf64_Shdr code = read_section(file, &header, i);
    if ((code.sh_flags & SHF_EXECINSTR) && offset - code.sh_offset < code.sh_size)
      address = code.sh_addr + offset - code.sh_offset;
  }
  for (size_t i = 0; i < header.e_shnum; i++) {
    Elf64_Shdr table = read_section(file, &header, i);
    if (table.sh_type != SHT_SYMTAB && table.sh_type != SHT_DYNSYM) continue;
    Elf64_Sym symbol;
    for (size_t at = 0; at < table.sh_size && read_at(file, table.sh_offset + at, &symbol, sizeof symbol);
         at += sizeof symbol) {
      if (ELF64_ST_TYPE(symbol.st_info) != STT_FUNC || address - symbol.st_value >= symbol.st_size) continue;
      read_at(file, read_section(file, &header, table.sh_link).sh_offset + symbol.st_name, name, NAME_BYTES - 1);
      return;
    }
  }
}

const char *symbols_describe(const Thread *thread, Address address) {
  static char text[2 * NAME_BYTES];
  Region region;
  if (!region_find(thread, address, &region) || region.path[0] != '/') return "generated code";
  uint64_t offset = address - region.start + region.offset;
  char name[NAME_BYTES] = {0};
  snprintf(name, sizeof name, "the code at offset %#lx", offset);
  int file = open(region.path, O_RDONLY | O_CLOEXEC);
  if (file >= 0) {
    find_function(file, offset, name);
    close(file);
  }
  snprintf(text, sizeof text, "%s of %.100s", name, basename(region.path));
  return text;
}
