// Sequences of futex calls, on private memory and on shared memory that is mapped twice.
#include "fuzzer.h"

#include <linux/futex.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static uint32_t private_words[2];
// Two private words, two addresses of one shared word, and a misaligned address.
static uint32_t *words[5];
static int usual_word;
static int usual_flag;

static int draw_word(void) { return below(3) > 0 ? usual_word : below(COUNT(words)); }

static int draw_flag(void) { return below(8) > 0 ? usual_flag : usual_flag ^ FUTEX_PRIVATE_FLAG; }

static void wait_long(void) {
  static const struct timespec far = {4000000000, 0};
  int word = draw_word(), operation = PICK(FUTEX_WAIT, FUTEX_WAIT_BITSET) | draw_flag();
  long value = *words[word] + (below(8) == 0), mask = PICK(-1, -1, 1, 2, 3, 0), timeout = PICK(0, (long)&far);
  printf("word %d, operation %d, value %ld, mask %ld, timeout %d: ", word, operation, value, mask, timeout != 0);
  start_call("futex", SYS_futex, (long[6]){(long)words[word], operation, value, timeout, 0, mask});
}

static void wait_briefly(void) {
  int word = draw_word(), value = below(2), is_null = below(10) == 0;
  int operation = PICK(FUTEX_WAIT, FUTEX_WAIT_BITSET) | PICK(0, 0, FUTEX_CLOCK_REALTIME) | draw_flag();
  struct timespec time = {0, PICK(0, 1000, 1000, -1, 1000000000)};
  show(syscall(SYS_futex, is_null ? NULL : words[word], operation, value, &time, 0, -1),
       "futex(word %d, %d, %d, %ld ns)", is_null ? -1 : word, operation, value, time.tv_nsec);
}

static void wake(void) {
  int word = draw_word(), other = below(COUNT(words)), count = PICK(0, 1, 1, 2, 99, -1), more = PICK(0, 1, 99);
  int command = PICK(FUTEX_WAKE, FUTEX_WAKE, FUTEX_WAKE_BITSET, FUTEX_REQUEUE, FUTEX_CMP_REQUEUE, FUTEX_WAKE_OP);
  int operation = command | draw_flag();
  int last =
      command == FUTEX_WAKE_OP ? FUTEX_OP(PICK(0, 1, 2, 3, 4, 10), below(3), below(6), PICK(0, 1, -1)) : below(3);
  show(syscall(SYS_futex, words[word], operation, count, (long)more, words[other], last),
       "futex(word %d, %d, %d, %d, word %d, %#x)", word, operation, count, more, other, last);
  show(*words[other], "  value");
}

static void wake_from_child(void) {
  int word = draw_word(), operation = FUTEX_WAKE | draw_flag(), status = 0;
  if (fork() == 0) _exit(syscall(SYS_futex, words[word], operation, 1));
  wait(&status);
  show(WEXITSTATUS(status), "futex(word %d, %d, 1) in a child", word, operation);
}

void run_futexes(void) {
  if (words[0] == NULL) {
    words[0] = &private_words[0];
    words[1] = &private_words[1];
    words[2] = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    words[3] = mremap(words[2], 0, 4096, MREMAP_MAYMOVE);
    words[4] = (uint32_t *)((char *)private_words + 1);
  }
  *words[0] = *words[1] = *words[2] = 0;
  usual_word = below(4);
  usual_flag = PICK(0, FUTEX_PRIVATE_FLAG);
  for (int calls = 4 + below(12); calls > 0; calls--) {
    int choice = below(40), word = draw_word();
    if (choice < 14)
      wait_long();
    else if (choice < 18)
      wait_briefly();
    else if (choice < 34)
      wake();
    else if (choice < 37)
      show(*words[word] = below(2), "word %d", word);
    else if (choice < 39)
      interrupt_calls(true);
    else
      wake_from_child();
    if (count_blocked_calls() > 0) settle();
  }
}
