// Package cluster groups the packages that run modules in several processes and on several machines. It has no code.
//
// Start with package node, the server. A node's conductor replicates the metadata (meta) with Raft, and its supervisor
// starts the workers, which run the task threads of package engine. Programs reach a module through package client, and
// the CLI reaches a node through package api.
package cluster
