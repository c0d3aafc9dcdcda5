// The adapter runs one server of a 6.5840 solution as a node program. It is compiled as part of the student's module,
// so it may use only the language of Go 1.15. overlay.ts selects the files, replaces the import prefix "lab/", and
// generates the declarations that depend on the solution.
package main

import (
	"bufio"
	cryptorand "crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"sync"

	"lab/labrpc"
)

// Maelstrom's error codes.
const (
	indeterminate      = 0
	unavailable        = 11
	keyDoesNotExist    = 20
	preconditionFailed = 22
	conflict           = 30
)

type field struct {
	name  string
	value interface{}
}

// body is an outgoing message. Its fields keep their order.
type body []field

// message is an incoming message. A struct for its body would match names in any case, and so confuse a student's
// field Type with "type".
type message struct {
	Src  string
	Body map[string]json.RawMessage
}

func (m message) read(name string, target interface{}) {
	must(json.Unmarshal(m.Body[name], target))
}

func (m message) text(name string) (value string) {
	m.read(name, &value)
	return value
}

func (m message) number(name string) (value int) {
	m.read(name, &value)
	return value
}

func (m message) reply(fields body) {
	send(m.Src, append(fields, field{"in_reply_to", m.Body["msg_id"]}))
}

func failure(code int, text string) body {
	return body{{"type", "error"}, {"code", code}, {"text", text}}
}

var (
	nodes []string
	me    int
	// started is closed once the solution's constructor has returned.
	started = make(chan struct{})
	sendMu  sync.Mutex
)

func main() {
	// The course's tests seed the generator too, which Go does by itself only since 1.20.
	rand.Seed(randomSeed())
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(make([]byte, 1<<16), 1<<25)
	for lines.Scan() {
		var m message
		must(json.Unmarshal(lines.Bytes(), &m))
		go handle(m)
	}
	must(lines.Err())
}

func randomSeed() (seed int64) {
	must(binary.Read(cryptorand.Reader, binary.BigEndian, &seed))
	return seed
}

func handle(m message) {
	isRPC := m.Body[payloadField] != nil
	switch {
	case isRPC && m.Body["in_reply_to"] != nil:
		completeCall(m)
	case isRPC:
		<-started
		serveCall(m)
	case m.text("type") == "init":
		initialize(m)
	default:
		<-started
		serveRequest(m)
	}
}

func initialize(m message) {
	m.read("node_ids", &nodes)
	var peers []*labrpc.ClientEnd
	for index, node := range nodes {
		node := node
		if node == m.text("node_id") {
			me = index
		}
		peers = append(peers, &labrpc.ClientEnd{HarnessCall: func(method string, args, reply interface{}) bool {
			return call(node, method, args, reply, randomMilliseconds(500, 2500))
		}})
	}
	restoreState()
	startServer(peers)
	// Make may have set the same seed on every node. That is harmless in the course, where they share one generator.
	rand.Seed(randomSeed())
	close(started)
	m.reply(body{{"type", "init_ok"}})
}

// option returns the value of an argument such as maxraftstate=1000, or 0.
func option(name string) int {
	for _, arg := range os.Args {
		if value, err := strconv.Atoi(strings.TrimPrefix(arg, name+"=")); err == nil {
			return value
		}
	}
	return 0
}

func send(dest string, fields body) {
	parts := make([]string, len(fields))
	for index, one := range fields {
		value, err := json.Marshal(one.value)
		must(err)
		parts[index] = `"` + one.name + `":` + string(value)
	}
	sendMu.Lock()
	defer sendMu.Unlock()
	saveState()
	fmt.Fprintf(labrpc.HarnessOutput, `{"src":%q,"dest":%q,"body":{%s}}`+"\n", nodes[me], dest, strings.Join(parts, ","))
}

func logf(format string, values ...interface{}) {
	fmt.Fprintf(os.Stderr, format+"\n", values...)
}

// fail ends the node because of a mistake that the course's tests reject too.
func fail(format string, values ...interface{}) {
	logf("\nfatal error: "+format, values...)
	os.Exit(1)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
