/**
 * The speed of the scheduler's and the Node authorizer's decisions on one thread, without sockets.
 */
package io.trireme.benchmarks.decisions;
