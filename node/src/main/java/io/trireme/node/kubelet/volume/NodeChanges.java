package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.informer.EventHandler;
import io.trireme.common.loop.Wakeup;

/** A handler that wakes a loop whenever the Node appears or changes. */
public record NodeChanges(Wakeup loop) implements EventHandler<Node> {
    @Override
    public void added(Node node) {
        loop.signal();
    }

    @Override
    public void updated(Node before, Node after) {
        loop.signal();
    }

    @Override
    public void deleted(Node node) {}
}
