/**
 * The controllers' downtime in a real cluster when their leader crashes, shuts down or stops
 * responding.
 */
package io.trireme.benchmarks.takeover;
