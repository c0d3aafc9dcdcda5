// The last few calls and paths that failed, which often explain why a server has died.
#include "base.h"

#include <stdio.h>
#include <string.h>

enum { MAX_ITEMS = 4, ITEM_BYTES = 160 };

// The latest item comes last.
static struct {
  char items[MAX_ITEMS][ITEM_BYTES];
  size_t count;
} lists[RECENT_KINDS];

static void remove_item(RecentKind kind, size_t index) {
  lists[kind].count--;
  memmove(lists[kind].items + index, lists[kind].items + index + 1, (lists[kind].count - index) * ITEM_BYTES);
}

void recent_add(RecentKind kind, const char *text) {
  for (size_t i = lists[kind].count; i-- > 0;)
    if (strncmp(lists[kind].items[i], text, ITEM_BYTES - 1) == 0) remove_item(kind, i);
  if (kind == RECENT_MISSING) recent_forget_file(text);
  if (lists[kind].count == MAX_ITEMS) remove_item(kind, 0);
  snprintf(lists[kind].items[lists[kind].count++], ITEM_BYTES, "%s", text);
}

void recent_forget_file(const char *path) {
  for (size_t i = lists[RECENT_MISSING].count; i-- > 0;)
    if (strcmp(basename(lists[RECENT_MISSING].items[i]), basename(path)) == 0) remove_item(RECENT_MISSING, i);
}

const char *recent_item(RecentKind kind, size_t index) {
  return index < lists[kind].count ? lists[kind].items[index] : NULL;
}
