#!/usr/bin/env bash
# Crashes small programs, and saves each one's output as NAME.txt, with its exit code in the first line. It needs g++,
# glog, Go, Rust, a JDK, Python, Node.js and Redis.
set -u
saved=$(cd "$(dirname "$0")" && pwd) work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit

record() {
  timeout 20 "${@:2}" >output 2>&1
  { echo $? && sed "s|$work|/src|g" output; } >"$saved/$1.txt"
}

cat >kv.cpp <<'END'
#include <cassert>
#include <glog/logging.h>
int main(int count, char **words) {
  std::string name = words[1];
  google::InitGoogleLogging(words[0]);
  FLAGS_logtostderr = true;
  if (name.find("handled") != std::string::npos) google::InstallFailureSignalHandler();
  assert(name != "c-assert");
  if (name == "cpp-exception") throw std::runtime_error("snapshot missing");
  if (name.find("glog-check") == 0) CHECK_EQ(count, 7) << "the log has a hole";
  if (name == "glog-fatal") LOG(FATAL) << "disk stall detected";
  int *entry = new int(1);
  delete entry;
  if (name == "glibc-double-free") delete entry;
  return name == "asan" ? *entry : *(volatile int *)0;
}
END
g++ -g -o kv kv.cpp -lglog && g++ -g -fsanitize=address -o kv-asan kv.cpp -lglog
for name in c-assert c-segfault cpp-exception glibc-double-free glog-{check,check-handled,fatal,segfault-handled}; do
  record "$name" ./kv "$name"
done
record asan ./kv-asan asan

mkdir -p go/pkg/mod/raft@v1.0.0
printf 'module raft\ngo 1.18\n' >go/pkg/mod/raft@v1.0.0/go.mod
printf 'package raft\nvar term *int\nfunc Start() { go func() { *term++ }() }\n' >go/pkg/mod/raft@v1.0.0/log.go
printf 'module kv\ngo 1.18\nrequire raft v1.0.0\nreplace raft => ./pkg/mod/raft@v1.0.0\n' >go/go.mod
cat >go/kv.go <<'END'
package main
import ("os"; "raft")
func main() {
  if os.Args[1] == "panic" { panic("the log has a hole") }
  raft.Start()
  select {}
}
END
(cd go && go build -o kv .)
for name in panic nil-in-module; do record "go-$name" go/kv "$name"; done

echo 'fn main() { std::thread::spawn(|| panic!("the log has a hole")).join().unwrap() }' >kv.rs
rustc -o kv-rust kv.rs && record rust-joined-panic env -u RUST_BACKTRACE ./kv-rust

cat >Kv.java <<'END'
class Kv {
  static String leader;
  public static void main(String[] words) {
    assert words[0].equals("null") : "the log has a hole";
    leader.length();
  }
}
END
javac Kv.java && for name in assert null; do record "java-$name" env -u JAVA_TOOL_OPTIONS java -ea Kv "$name"; done

echo 'assert 1 == 2' >kv.py && record python-assert /usr/bin/python3 kv.py
echo '{}["term"]' >kv.py && record python-error /usr/bin/python3 kv.py
echo 'import ctypes; ctypes.string_at(0)' >kv.py && record python-segfault /usr/bin/python3 -X faulthandler kv.py
echo 'require("assert")(false, "the log has a hole")' >kv.js && record node-assert node kv.js
echo 'throw new Error("no quorum")' >kv.js && record node-error node kv.js

printf '#include <assert.h>\nint RedisModule_OnLoad(void *context) { assert(!context); }\n' >module.c
cc -shared -fPIC -o module.so module.c
redis=(redis-server --port 0 --unixsocket socket --enable-debug-command yes)
record redis-module-assert "${redis[@]}" --loadmodule ./module.so
for name in assert segfault; do
  (sleep 1 && redis-cli -s socket debug "$name") &
  record "redis-$name" "${redis[@]}"
done
# Leave out the statistics, which describe the machine.
sed -i '/^[a-z_0-9]*:.*\r$/d' "$saved"/redis-*.txt
