// SPDX-License-Identifier: Apache-2.0

// Command peer is a server or a client made of Go's net/http, grpc-go or etcd's client library.
package main

import (
	"flag"
	"fmt"
	"log"
	"time"
)

var (
	address  = flag.String("address", "", "host:port; for etcd, several with commas")
	cert     = flag.String("cert", "", "the certificate, which turns TLS on")
	key      = flag.String("key", "", "a server's key")
	idle     = flag.Duration("idle", 0, "a server closes a connection that is idle for this long")
	age      = flag.Duration("age", 0, "a server ends a connection of this age")
	streams  = flag.Uint("streams", 0, "a server's limit of concurrent streams")
	delay    = flag.Duration("delay", 2*time.Millisecond, "before a server responds")
	interval = flag.Duration("interval", 10*time.Millisecond, "between a client's requests")
)

func main() {
	flag.Parse()
	roles := map[string]func() error{
		"http-server": serveHTTP, "grpc-server": serveGRPC, "grpc-client": callGRPC, "etcd-client": callEtcd,
		"watch-stub": serveWatches,
	}
	role, ok := roles[flag.Arg(0)]
	if !ok {
		role = func() error { return fmt.Errorf("unknown role %q", flag.Arg(0)) }
	}
	if err := role(); err != nil {
		log.Fatal(err)
	}
}
