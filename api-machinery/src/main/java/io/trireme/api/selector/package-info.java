/**
 * Label and field selectors: parsing from query parameters or objects, printing and matching. Pure.
 * Errors have Kubernetes' messages.
 */
package io.trireme.api.selector;
