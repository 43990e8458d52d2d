/** A long run with pod churn on real nodes, which looks for leaks in servers and agents. */
package io.trireme.benchmarks.soak;
