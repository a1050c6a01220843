// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/binary"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const headerTimeout = 10 * time.Second

// sharedPort gives each group its own connections on one port. A connection begins with its group.
type sharedPort struct {
	listener net.Listener
	layers   sync.Map // from a group to its *groupLayer
}

// groupLayer is the library's StreamLayer for one group.
type groupLayer struct {
	port     *sharedPort
	group    uint32
	accepted chan net.Conn
}

func listen(address string) (*sharedPort, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	port := &sharedPort{listener: listener}
	go port.accept()
	return port, nil
}

func (p *sharedPort) layer(group uint32) raft.StreamLayer {
	layer := &groupLayer{p, group, make(chan net.Conn)}
	p.layers.Store(group, layer)
	return layer
}

func (p *sharedPort) accept() {
	for {
		if connection, err := p.listener.Accept(); err == nil {
			go p.pass(connection)
		} else { // out of descriptors until somebody closes one
			time.Sleep(10 * time.Millisecond)
		}
	}
}

// pass closes a connection to a group that has not started here.
func (p *sharedPort) pass(connection net.Conn) {
	var group uint32
	connection.SetReadDeadline(time.Now().Add(headerTimeout))
	err := binary.Read(connection, binary.LittleEndian, &group)
	layer, isStarted := p.layers.Load(group)
	if err != nil || !isStarted {
		connection.Close()
		return
	}
	connection.SetReadDeadline(time.Time{})
	layer.(*groupLayer).accepted <- connection
}

func (l *groupLayer) Accept() (net.Conn, error) { return <-l.accepted, nil }
func (l *groupLayer) Addr() net.Addr            { return l.port.listener.Addr() }

// Close is never called, since a group ends with the process.
func (l *groupLayer) Close() error { return nil }

func (l *groupLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	connection, err := net.DialTimeout("tcp", string(address), timeout)
	if err != nil {
		return nil, err
	}
	if err := binary.Write(connection, binary.LittleEndian, l.group); err != nil {
		connection.Close()
		return nil, err
	}
	return connection, nil
}
