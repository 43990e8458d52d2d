/**
 * The scheduler's integration into a server: its configuration file, its metrics, and the route and
 * the text of {@code trireme explain}. The decisions are made in {@code io.trireme.scheduler}.
 */
package io.trireme.server.scheduling;
