/**
 * Encodes labels into metric names, for a registry that supports only names. Pure and thread-safe:
 * the same name and labels, in the same order, always produce the same text. Recording and
 * exporting metrics is up to the caller.
 */
package io.trireme.client.metrics;
