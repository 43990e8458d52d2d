/**
 * Static pods: their manifests in a directory, and their mirror pods in the API. Reading manifests
 * needs no API server. The pod workers run static pods like all others.
 */
package io.trireme.node.kubelet.staticpod;
