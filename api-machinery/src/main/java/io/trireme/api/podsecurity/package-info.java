/**
 * The Pod Security Standards (KEP-2579): the checks of the baseline and restricted levels for each
 * Kubernetes version, and the namespace labels that select a level. Pure; the API server's
 * admission calls it.
 */
package io.trireme.api.podsecurity;
