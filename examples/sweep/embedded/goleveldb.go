// The server for goleveldb, which syncs each write: PROGRAM FOLDER HOST PORT
package main

import (
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/util"
)

var null = []byte("null")

func call(db *leveldb.DB, r *http.Request) ([]byte, error) {
	key := []byte(r.URL.Path[1:])
	switch r.Method {
	case "GET":
		value, err := db.Get(key, nil)
		if err == leveldb.ErrNotFound {
			return null, nil
		}
		return value, err
	case "PUT":
		value, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		return null, db.Put(key, value, &opt.WriteOptions{Sync: true})
	default:
		return null, db.CompactRange(util.Range{})
	}
}

func main() {
	db, err := leveldb.OpenFile(os.Args[1]+"/db", nil)
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if body, err := call(db, r); err != nil {
			log.Println(r.Method, r.URL.Path, err)
			http.Error(w, err.Error(), 500)
		} else {
			w.Write(body)
		}
	})
	term := make(chan os.Signal, 1)
	signal.Notify(term, syscall.SIGTERM)
	go func() { log.Fatal(http.ListenAndServe(os.Args[2]+":"+os.Args[3], nil)) }()
	<-term
	if err := db.Close(); err != nil {
		log.Fatal(err)
	}
}
