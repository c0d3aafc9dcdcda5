// The persister's contents are written to a file before each message that the node sends. No other node can tell this
// from writing them at once. Two files take turns, so that a kill during a write leaves the previous state.

package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
)

// header follows the checksum of a file. Raft's state and the snapshot follow it.
type header struct{ Sequence, Incarnation, StateSize, SnapshotSize uint32 }

var (
	// incarnation counts from 0.
	incarnation               int
	files                     [2]*os.File
	saved                     header
	savedState, savedSnapshot []byte
)

func restoreState() {
	if !hasPersistence {
		return
	}
	for index := range files {
		name := fmt.Sprintf("persister-%d", index)
		file, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o644)
		must(err)
		files[index] = file
		data, err := os.ReadFile(name)
		must(err)
		loadIfNewer(data)
	}
	persister.HarnessRestore(append([]byte(nil), savedState...), append([]byte(nil), savedSnapshot...))
	writeFile()
}

func loadIfNewer(data []byte) {
	var found header
	start := 4 + binary.Size(found)
	if len(data) < start {
		return
	}
	must(binary.Read(bytes.NewReader(data[4:]), binary.BigEndian, &found))
	middle := start + int(found.StateSize)
	end := middle + int(found.SnapshotSize)
	if found.Sequence > saved.Sequence && end <= len(data) && crc32.ChecksumIEEE(data[4:end]) == binary.BigEndian.Uint32(data) {
		saved, savedState, savedSnapshot = found, data[start:middle:middle], data[middle:end]
		incarnation = int(found.Incarnation) + 1
	}
}

// saveState must be called with sendMu held.
func saveState() {
	state, snapshot := persister.HarnessContents()
	if hasPersistence && !(bytes.Equal(state, savedState) && bytes.Equal(snapshot, savedSnapshot)) {
		savedState, savedSnapshot = append(savedState[:0], state...), append(savedSnapshot[:0], snapshot...)
		writeFile()
	}
}

func writeFile() {
	saved = header{saved.Sequence + 1, uint32(incarnation), uint32(len(savedState)), uint32(len(savedSnapshot))}
	buffer := bytes.NewBuffer(make([]byte, 4))
	must(binary.Write(buffer, binary.BigEndian, saved))
	data := append(append(buffer.Bytes(), savedState...), savedSnapshot...)
	binary.BigEndian.PutUint32(data, crc32.ChecksumIEEE(data[4:]))
	_, err := files[saved.Sequence%2].WriteAt(data, 0)
	must(err)
}
