/**
 * The recovery from a lost quorum, which makes one server a cluster of one, in place
 * (docs/decisions/history.md). It runs in the command's process while the server is stopped, and
 * never changes or deletes the old data. {@code Founding} keeps a server without data from founding
 * its cluster again.
 */
package io.trireme.operations.recovery;
