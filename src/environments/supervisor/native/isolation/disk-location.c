// Which files are on a server's simulated disk: those in its working directory, or in the volumes of its image.
#include "isolation.h"

#include <string.h>
#include <unistd.h>

static bool is_tracked;

void disk_enable(void) { is_tracked = true; }

bool disk_is_enabled(void) { return is_tracked; }

bool disk_relative_path(const char *link, char path[PATH_MAX]) {
  static char root[PATH_MAX];
  if (root[0] == '\0' && getcwd(root, sizeof root) == NULL) fail("getcwd");
  ssize_t length = readlink(link, path, PATH_MAX - 2);
  path[length < 0 ? 0 : length] = '\0';
  if (root_is_enabled() && !root_is_on_disk(path)) return false;
  ssize_t prefix = root_is_enabled() ? 0 : (ssize_t)strlen(root);
  if (length < prefix || memcmp(path, root, prefix) != 0 || (length > prefix && path[prefix] != '/')) return false;
  memmove(path + 1, path + prefix, length - prefix);
  path[0] = '.';
  path[1 + length - prefix] = '\0';
  return true;
}

bool disk_contains(const char *link) {
  char path[PATH_MAX];
  return is_tracked && disk_relative_path(link, path);
}
