package io.trireme.node.kubelet.image;

import io.trireme.node.cri.v1.Cri;

import java.util.Optional;

/**
 * The result of a pull.
 *
 * @param peer the node that sent the image, if one did
 */
public record PulledImage(Cri.Image image, Optional<String> peer) {}
