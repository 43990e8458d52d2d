/** The translation of a pod's spec into the runtime's configurations. Everything here is pure. */
package io.trireme.node.kubelet.config;
