/**
 * Benchmarks of one server's API under many clients: reads, writes, lists, watches and their memory
 * use. One process generates the load and measures. It shares the machine with three servers
 * started by {@code ./trireme up}.
 */
package io.trireme.benchmarks.api;
