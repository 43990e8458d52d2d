/**
 * The workload under which {@code build/train} records a server's method profiles, and the warm-up
 * of a restarted server.
 */
package io.trireme.deploy.training;
