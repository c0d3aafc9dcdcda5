// Each node of the key-value service also runs a few of the student's clerks, which execute the clients' requests.

package main

import (
	"sync/atomic"
	"time"
)

const clerksPerNode = 3

type caller func(node, method string, args, reply interface{}) bool

type clerk struct {
	execute func(request message) body
	// calls counts the RPCs of the current operation.
	calls int32
}

var idleClerks = make(chan *clerk, clerksPerNode)

// startClerks gives each clerk of a run its own position in the order of creation, and its own creation time. The
// course runs all clerks in one process, so solutions may take ids from a global counter or from the clock.
func startClerks() {
	for skipped := 0; skipped < (incarnation*len(nodes)+me)*clerksPerNode; skipped++ {
		makeClerk(new(clerk).call)
	}
	for count := 0; count < clerksPerNode; count++ {
		time.Sleep(time.Millisecond)
		one := new(clerk)
		one.execute = makeClerk(one.call)
		idleClerks <- one
	}
}

// call delays retries, because most clerks retry without waiting for as long as there is no leader.
func (c *clerk) call(node, method string, args, reply interface{}) bool {
	succeeded := call(node, method, args, reply, randomMilliseconds(200, 1200))
	rounds := int(atomic.AddInt32(&c.calls, 1)-1) / len(nodes)
	if rounds > 4 {
		rounds = 4
	}
	time.Sleep(randomMilliseconds(0, 50*rounds))
	return succeeded
}

func serveRequest(m message) {
	timer := time.NewTimer(500 * time.Millisecond)
	defer timer.Stop()
	select {
	case one := <-idleClerks:
		atomic.StoreInt32(&one.calls, 0)
		m.reply(one.execute(m))
		idleClerks <- one
	case <-timer.C:
		m.reply(failure(unavailable, "earlier Clerk calls have not returned"))
	}
}

func maxRaftState() int {
	if limit := option("maxraftstate"); hasSnapshots && limit > 0 {
		return limit
	}
	return -1
}
