// RPCs with the semantics of labrpc: values are copied through labgob, each handler runs in its own goroutine and at
// most once, and a call without a reply returns false after a while.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lab/labgob"
)

// payloadField is the field that the recipient decodes. Reports hide it, and show the result of describe instead.
const payloadField = "harness/payload"

type payload struct {
	Method string `json:",omitempty"`
	Gob    []byte
}

// idsPerIncarnation keeps a restarted node from matching an old reply to a new call.
const idsPerIncarnation = 1000000000

var (
	services  = map[string]reflect.Value{}
	callCount int64
	// openCalls maps message ids to the channels of their replies.
	openCalls sync.Map
	// lastCaller is the node that sent the latest request.
	lastCaller atomic.Value
)

func addService(receiver interface{}) {
	value := reflect.ValueOf(receiver)
	services[reflect.Indirect(value).Type().Name()] = value
}

func call(node, method string, args, reply interface{}, timeout time.Duration) bool {
	id := incarnation*idsPerIncarnation + int(atomic.AddInt64(&callCount, 1))
	answer := make(chan []byte, 1)
	openCalls.Store(id, answer)
	defer openCalls.Delete(id)
	var encoded bytes.Buffer
	must(labgob.NewEncoder(&encoded).Encode(args))
	_, name := splitMethod(method)
	send(node, append(describe(name, args), field{"msg_id", id}, field{payloadField, payload{method, encoded.Bytes()}}))
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case data := <-answer:
		must(labgob.NewDecoder(bytes.NewReader(data)).Decode(reply))
		return true
	case <-timer.C:
		return false
	}
}

func completeCall(m message) {
	if answer, isOpen := openCalls.LoadAndDelete(m.number("in_reply_to")); isOpen {
		var reply payload
		m.read(payloadField, &reply)
		answer.(chan []byte) <- reply.Gob
	}
}

// serveCall ignores errors of labgob, as labrpc does.
func serveCall(m message) {
	lastCaller.Store(m.Src)
	var request payload
	m.read(payloadField, &request)
	service, name := splitMethod(request.Method)
	var handler reflect.Value
	if receiver, exists := services[service]; exists {
		handler = receiver.MethodByName(name)
	}
	if !handler.IsValid() || handler.Type().NumIn() != 2 || handler.Type().In(1).Kind() != reflect.Ptr {
		fail("%s called %s, which is not an RPC handler", m.Src, request.Method)
	}
	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	labgob.NewDecoder(bytes.NewReader(request.Gob)).Decode(args.Interface())
	handler.Call([]reflect.Value{args.Elem(), reply})
	var encoded bytes.Buffer
	labgob.NewEncoder(&encoded).Encode(reply.Interface())
	m.reply(append(describe(name+"Reply", reply.Interface()), field{payloadField, payload{Gob: encoded.Bytes()}}))
}

func splitMethod(method string) (service, name string) {
	dot := strings.LastIndex(method, ".")
	return strings.TrimSuffix(method[:dot+1], "."), method[dot+1:]
}

var senderTerm = regexp.MustCompile(`(?i)^(cur|curr|current|leader|candidate|follower|voter|reply|my)?_?term$`)

// describe returns the readable fields of a message. The sender's term is renamed to "term", where harness looks for it.
func describe(kind string, value interface{}) body {
	fields := appendFields(body{{"type", kind}}, reflect.ValueOf(value))
	term := 0
	for index, one := range fields {
		if one.name == "Term" || (term == 0 && senderTerm.MatchString(one.name)) {
			term = index
		}
	}
	if term > 0 {
		fields[term].name = "term"
	}
	return fields
}

func appendFields(fields body, value reflect.Value) body {
	for value.Kind() == reflect.Ptr {
		value = value.Elem()
	}
	for index := 0; value.Kind() == reflect.Struct && index < value.NumField(); index++ {
		declared, one := value.Type().Field(index), value.Field(index)
		switch {
		case !one.CanInterface():
		case declared.Anonymous && reflect.Indirect(one).Kind() == reflect.Struct:
			fields = appendFields(fields, one)
		case one.Kind() == reflect.Slice && one.Type().Elem().Kind() == reflect.Uint8:
			fields = append(fields, field{declared.Name, fmt.Sprintf("%d bytes", one.Len())})
		case one.Kind() == reflect.Slice && one.Len() == 0:
			fields = append(fields, field{declared.Name, []int{}})
		default:
			if text, err := json.Marshal(one.Interface()); err == nil {
				fields = append(fields, field{declared.Name, json.RawMessage(text)})
			}
		}
	}
	return fields
}

// The adapter has its own generator, so that one call more or less does not change the solution's election timeouts.
var (
	delays   = rand.New(rand.NewSource(randomSeed()))
	delaysMu sync.Mutex
)

func randomMilliseconds(min, max int) time.Duration {
	delaysMu.Lock()
	defer delaysMu.Unlock()
	return time.Duration(min+delays.Intn(max-min+1)) * time.Millisecond
}
