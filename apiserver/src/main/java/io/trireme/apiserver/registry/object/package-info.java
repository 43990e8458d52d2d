/**
 * Types shared by the registry: a served resource ({@link
 * io.trireme.apiserver.registry.object.Resource}), a stored object and its metadata, conditional
 * store writes with their extra transaction operations, and Kubernetes' error messages.
 */
package io.trireme.apiserver.registry.object;
