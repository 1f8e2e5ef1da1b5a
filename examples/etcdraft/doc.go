// Package etcdraft compares the spec raft with go.etcd.io/raft, the Raft library of etcd. TestDrive takes the
// steps of the spec on servers of the library.
package etcdraft
