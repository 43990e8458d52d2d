package io.trireme.node.kubelet.logs;

/** An output stream of a container. */
public enum LogStream {
    STDOUT,
    STDERR
}
