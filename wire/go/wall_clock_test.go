// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"io"
	"strings"
	"sync"
	"testing"
	"time"
)

//go:noinline
func waitOnPurpose(lock *sync.Mutex) {
	lock.Lock()
	defer lock.Unlock()
}

func TestWallClockProfileShowsAGoroutineThatWaits(t *testing.T) {
	var lock sync.Mutex
	lock.Lock()
	defer lock.Unlock()
	go waitOnPurpose(&lock)
	var profile bytes.Buffer
	// A busy machine may take no sample in a short profile.
	for length := 50 * time.Millisecond; profile.Len() == 0; length *= 2 {
		request, end := io.Pipe()
		time.AfterFunc(length, func() { end.Close() })
		serveWallClock(struct {
			io.Reader
			io.Writer
		}{request, &profile})
	}
	if text := profile.String(); !strings.Contains(text, "wire.waitOnPurpose;") || strings.Contains(text, "sampleGoroutines") {
		t.Errorf("profile:\n%s", text)
	}
}
