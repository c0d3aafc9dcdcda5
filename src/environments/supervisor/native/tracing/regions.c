// The regions of a process's memory.
#include "tracing.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

static bool find(const Thread *thread, Address start, Address end, bool only_shared, Region *region) {
  char line[PATH_MAX + 128];
  snprintf(line, sizeof line, "/proc/%d/maps", thread->tid);
  FILE *maps = fopen(line, "re");
  if (maps == NULL) return false;
  bool found = false;
  // A line is "START-END rwxs OFFSET MAJOR:MINOR INODE PATH".
  while (!found && fgets(line, sizeof line, maps) != NULL) {
    char *rest = line;
    region->start = strtoull(rest, &rest, 16);
    region->end = strtoull(rest + 1, &rest, 16);
    if (region->start >= end) break;
    found = region->end > start && (!only_shared || rest[strlen(" rwx")] == 's');
    if (!found) continue;
    region->is_writable = rest[strlen(" r")] == 'w';
    region->offset = strtoull(rest + strlen(" rwxs"), &rest, 16);
    unsigned long device_major = strtoul(rest, &rest, 16);
    region->device = makedev(device_major, strtoul(rest + 1, &rest, 16));
    region->inode = strtoull(rest, &rest, 10);
    rest += strspn(rest, " ");
    snprintf(region->path, sizeof region->path, "%.*s", (int)strcspn(rest, "\n"), rest);
  }
  fclose(maps);
  return found;
}

bool region_find_shared(const Thread *thread, Address start, Address end, Region *region) {
  return find(thread, start, end, true, region);
}

bool region_find(const Thread *thread, Address address, Region *region) {
  return find(thread, address, address + 1, false, region);
}
