/** The counts behind Prometheus histograms. */
package io.trireme.common.metrics;
