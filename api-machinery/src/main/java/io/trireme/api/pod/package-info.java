/**
 * Pure helpers over typed pods and nodes, shared by the controllers, the scheduler and the kubelet
 * so that they agree. This is the only package of the module that uses fabric8's models.
 */
package io.trireme.api.pod;
