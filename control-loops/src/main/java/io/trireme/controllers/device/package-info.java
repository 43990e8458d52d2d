/**
 * The objects of dynamic resource allocation (KEP-4381), for the controllers and the scheduler.
 *
 * <p>Specs and statuses are JSON trees. fabric8's models read a driver's opaque parameters as
 * Kubernetes objects, so one user's claim could be altered on its way or stop an informer.
 */
package io.trireme.controllers.device;
