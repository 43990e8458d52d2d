/**
 * The metrics server: the latest CPU and memory usage of nodes and pods, served as {@code
 * metrics.k8s.io/v1beta1}. Every server runs one, and they share nothing but the APIService.
 */
package io.trireme.metrics;
