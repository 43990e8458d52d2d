/**
 * The load generator's client for the Kubernetes API: protobuf over HTTP/2, with bodies that are
 * encoded once, because it shares the cores with the servers.
 */
package io.trireme.benchmarks.api;
