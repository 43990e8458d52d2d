/** Creates the parts of the kubelet, connects them and closes them. Only the agent uses it. */
package io.trireme.node.kubelet.wiring;
