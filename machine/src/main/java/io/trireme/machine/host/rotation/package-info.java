/** The part of a CA rotation that a sandboxed server cannot do: the admin kubeconfig. */
package io.trireme.machine.host.rotation;
