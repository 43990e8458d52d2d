/**
 * Trireme beside stock Kubernetes, under the same loads from the same client. Both control planes
 * run at once and one of them has load at a time. {@code Results}, {@code Row} and {@code Sample}
 * are pure. The main thread drives everything; responses arrive on the clients' event loops.
 */
package io.trireme.benchmarks.kubernetes;
