/** The threads and timers that the kubelet's loops are made of. */
package io.trireme.node.kubelet.task;
