/**
 * One worker per pod. Its virtual thread observes the runtime, computes the status, plans and acts,
 * and then waits for a change. Steps that can take long (pulls, hooks, stops, probes, status
 * writes) run on threads of their own and wake the worker, so a deletion is never kept waiting.
 */
package io.trireme.node.kubelet.worker;
