/**
 * The pod workers' one entry to device plugins and DRA drivers, and the pod resources API, which
 * reports on both. It keeps no state of its own.
 */
package io.trireme.node.kubelet.device;
