package io.trireme.node.kubelet.image;

import io.trireme.node.cri.v1.Cri;

import java.util.Optional;

/**
 * The result of a pull.
 *
 * @param peer a node that sent the image, or whose copy this node had already
 */
public record PulledImage(Cri.Image image, Optional<String> peer) {}
