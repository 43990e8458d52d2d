/**
 * The built-in admission plugins, which mutate or reject an object after decoding and defaulting
 * and before validation. Each plugin is one class with one method. {@link
 * io.trireme.apiserver.registry.admission.AdmissionChain} runs them in Kubernetes' order. They hold
 * no state and read other objects through {@link io.trireme.apiserver.ObjectReader}.
 */
package io.trireme.apiserver.registry.admission;
