// This file is added to labrpc, which is initialized before the packages of the solution.

package labrpc

import (
	"os"
	"syscall"
)

// HarnessOutput is the original standard output. The solution's own prints go to standard error.
var HarnessOutput = func() *os.File {
	original, err := syscall.Dup(1)
	if err == nil {
		// Dup takes the lowest free descriptor. Dup2 does not exist on every platform.
		syscall.Close(1)
		_, err = syscall.Dup(2)
	}
	if err != nil {
		panic(err)
	}
	return os.NewFile(uintptr(original), "messages")
}()
