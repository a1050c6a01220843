// SPDX-License-Identifier: Apache-2.0

package main

import "sync"

// queue passes work to one goroutine. It never blocks the library's goroutine, for which the consumer
// may itself be waiting. Its items refer to entries that the log in memory holds anyway.
type queue[T any] struct {
	mutex   sync.Mutex
	waiting []T
	wake    chan struct{}
}

func newQueue[T any]() *queue[T] { return &queue[T]{wake: make(chan struct{}, 1)} }

func (q *queue[T]) push(next T) {
	q.mutex.Lock()
	q.waiting = append(q.waiting, next)
	q.mutex.Unlock()
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

func (q *queue[T]) takeAll() (all []T) {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	all, q.waiting = q.waiting, nil
	return all
}
