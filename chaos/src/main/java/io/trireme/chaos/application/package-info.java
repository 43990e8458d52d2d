/**
 * A real application for a cluster to keep serving: web servers behind a Service, and a client in a
 * pod. The client records its requests in its log, so the measurement continues while the API is
 * down. The scenario's thread makes all calls; {@code ClientLog} is pure.
 */
package io.trireme.chaos.application;
