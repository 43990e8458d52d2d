/**
 * Admission webhooks: calls the webhooks of ValidatingWebhookConfigurations and
 * MutatingWebhookConfigurations for writes. The request's thread waits for them. Validating
 * webhooks are called in parallel.
 */
package io.trireme.apiserver.registry.webhooks;
