/**
 * The API {@code metrics.k8s.io/v1beta1} and its APIService. Requests arrive through the API
 * server's aggregation layer, on their own threads, already authenticated and authorized. Nothing
 * here waits for a kubelet, and discovery is a constant.
 */
package io.trireme.metrics.api;
