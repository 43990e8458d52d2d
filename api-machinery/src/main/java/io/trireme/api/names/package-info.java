/**
 * Validation of names, label keys and label values, with Kubernetes' messages. Pure: no thread or
 * state. Each kind chooses the rule for its names.
 */
package io.trireme.api.names;
