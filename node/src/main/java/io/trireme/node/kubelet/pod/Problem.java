package io.trireme.node.kubelet.pod;

/** A reason in CamelCase and a message, as a status or an Event shows them. */
public record Problem(String reason, String message) {}
