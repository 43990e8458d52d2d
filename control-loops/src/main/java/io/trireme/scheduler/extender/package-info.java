/**
 * Scheduler extenders over HTTP, with the wire format of {@code k8s.io/kube-scheduler/extender/v1}.
 * Calls block the caller, and are bounded in time and in the size of the response.
 */
package io.trireme.scheduler.extender;
