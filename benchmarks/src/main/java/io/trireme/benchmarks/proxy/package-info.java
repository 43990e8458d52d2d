/** The speed of the service proxy, beside kube-proxy. It runs in a network namespace of its own. */
package io.trireme.benchmarks.proxy;
