// The server for engines in C++: PROGRAM FOLDER HOST PORT
#include <arpa/inet.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <shared_mutex>
#include <stdexcept>
#include <string>
#include <thread>

using std::string;

// The engine defines these functions. They run in several threads, and throw on any error.
void start(const string &folder);
string get(const string &key);  // "null" for a missing key
void put(const string &key, const string &value);
void compact();
void stop();  // runs alone, after SIGTERM

static std::shared_mutex calls;

static void serve(int socket) {
  FILE *in = fdopen(socket, "r");
  char line[1024], method[8], key[256];
  while (fgets(line, sizeof line, in) && sscanf(line, "%7s /%255s", method, key) == 2) {
    size_t length = 0;
    while (fgets(line, sizeof line, in) && line[0] != '\r') sscanf(line, "content-length: %zu", &length);
    string value(length, 0), body = "null";
    if (fread(value.data(), 1, length, in) != length) break;
    int status = 200;
    try {
      std::shared_lock running(calls);
      if (!strcmp(method, "GET")) body = get(key);
      else if (!strcmp(method, "PUT")) put(key, value);
      else compact();
    } catch (const std::exception &error) {
      status = 500, body = error.what();
      fprintf(stderr, "%s %s: %s\n", method, key, error.what());
    }
    dprintf(socket, "HTTP/1.1 %d \r\ncontent-length: %zu\r\n\r\n%s", status, body.size(), body.c_str());
  }
  fclose(in);
}

int main(int, char **argv) try {
  signal(SIGPIPE, SIG_IGN);
  // Every thread inherits this mask, so that only sigwait receives the signal.
  sigset_t term;
  sigemptyset(&term);
  sigaddset(&term, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &term, nullptr);
  start(argv[1]);
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in address{AF_INET, htons(atoi(argv[3])), {inet_addr(argv[2])}};
  if (bind(listener, (sockaddr *)&address, sizeof address) || listen(listener, 64))
    throw std::runtime_error("cannot listen");
  std::thread([listener] {
    for (;;) std::thread(serve, accept(listener, nullptr, nullptr)).detach();
  }).detach();
  int received;
  sigwait(&term, &received);
  calls.lock();
  stop();
  _exit(0);
} catch (const std::exception &error) {
  fprintf(stderr, "%s\n", error.what());
  _exit(1);
}
