/**
 * Formatting and parsing of text as Go does it. Clients match Kubernetes' messages exactly, and
 * those messages format values with Go's verbs. Pure, and independent of other packages.
 */
package io.trireme.api.text;
