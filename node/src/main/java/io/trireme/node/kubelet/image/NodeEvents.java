package io.trireme.node.kubelet.image;

/** The destination of Events about the Node. */
public interface NodeEvents {
    void inform(String reason, String message);

    void warn(String reason, String message);
}
