/**
 * The result of a chaos run, and its three reports: one HTML page, JSON and JUnit XML.
 *
 * <p>The records are immutable. Times within a scenario are durations since its start, taken from a
 * monotonic clock. Only {@code Report} does I/O. Every text of a result may come from a cluster or
 * from a user's command, so each format escapes it and masks credentials in it.
 */
package io.trireme.chaos.report;
